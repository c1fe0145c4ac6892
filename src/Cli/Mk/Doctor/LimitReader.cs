using System.Text;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Observation.Checkups;

namespace MiniKube.Cli.Mk.Doctor;

/// <summary>Asks the kubelets and the add-ons, through the API, which of MiniKube's limits they have reached.</summary>
internal static class LimitReader
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(5);

    private static readonly (AddonPods Addon, int MetricsPort)[] Addons = [(AddonPods.Dns, 9153), (AddonPods.Gateway, 10254)];

    public static async Task<IReadOnlyList<ReachedLimit>> ReadAsync(LocalCluster cluster, Facts facts, CancellationToken cancellationToken)
    {
        var nodes = facts.Api!.Nodes.Select(node => node.Name)
            .Where(node => facts.Processes.Any(p => p.Process.Name == $"kubelet-{node}" && p.IsHealthy)).ToList();
        var kubelets = nodes.Select(node => (Name: $"kubelet-{node}", Path: $"/api/v1/nodes/{node}"));
        var pods =
            from each in Addons
            from pod in facts.Api.Pods
            where each.Addon.Includes(pod) && pod.IsReady && nodes.Contains(pod.Spec?.NodeName ?? "")
            select (pod.Name, Path: $"/api/v1/namespaces/{pod.Namespace}/pods/{pod.Name}:{each.MetricsPort}");

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Limit);
        await using var client = cluster.Connect();
        var limits = await Task.WhenAll(kubelets.Concat(pods).Select(async component =>
            ReachedLimit.In(component.Name, await ReadMetricsAsync(client, component.Path, limit.Token))));
        cancellationToken.ThrowIfCancellationRequested();
        return [.. limits.SelectMany(ofComponent => ofComponent)];
    }

    private static async Task<string?> ReadMetricsAsync(KubeClient client, string path, CancellationToken cancellationToken)
    {
        try
        {
            var response = await client.Raw.SendAsync(HttpMethod.Get, $"{path}/proxy/metrics", default, null, null, cancellationToken);
            return Encoding.UTF8.GetString(response.EnsureSuccess().Body);
        }
        catch (Exception e) when (ObjectReader.IsFailure(e))
        {
            return null;
        }
    }
}
