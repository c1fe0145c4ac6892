using System.Net;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Machinery.Cluster.Addons;

/// <summary>Removes the addresses of our load balancers from the Services, once these are disabled.</summary>
public static class StaleAddresses
{
    private const string Finalizer = "service.kubernetes.io/load-balancer-cleanup";

    /// <summary>Also removes the finalizer, which would keep the Services from being deleted.</summary>
    /// <param name="pool">The networks of our load balancers. Another cloud's controller can have the same name as ours.</param>
    /// <exception cref="StatusException">A Service has changed meanwhile.</exception>
    public static async Task ClearServicesAsync(KubeClient client, IReadOnlyList<string> pool, CancellationToken cancellationToken)
    {
        var services = client.Resource<Service>();
        var nodes = (await client.Resource<Node>().ListAsync(null, null, cancellationToken).ConfigureAwait(false)).Items;
        foreach (var service in (await services.ListAsync(null, null, cancellationToken).ConfigureAwait(false)).Items)
        {
            if (service.Metadata is not { Finalizers: { } finalizers, ManagedFields: { } managers } || !finalizers.Contains(Finalizer)
                || managers.All(m => m.Manager != "cloud-controller-manager")
                || (service.Status?.LoadBalancer?.Ingress is [var first, ..] && !IsOurs(first.Ip))) continue;
            var cleared = await services.UpdateStatusAsync(service with { Status = new() }, cancellationToken: cancellationToken)
                .ConfigureAwait(false);
            var metadata = cleared.Metadata! with { Finalizers = [.. finalizers.Where(f => f != Finalizer)] };
            await services.UpdateAsync(cleared with { Metadata = metadata }, cancellationToken: cancellationToken).ConfigureAwait(false);
        }

        bool IsOurs(string? text) => IPAddress.TryParse(text, out var address)
            && (pool.Any(network => IPNetwork.Parse(network).Contains(address))
                || nodes.Any(n => n.InternalIPs.Concat(n.ExternalIPs).Contains(text)));
    }
}
