using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using MiniKube.ControlPlane.CloudControllerManager.Logging;
using MiniKube.ControlPlane.CloudControllerManager.Providers;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Tracing;

namespace MiniKube.ControlPlane.CloudControllerManager.Controllers.LoadBalancers;

/// <summary>Gives each Service of type LoadBalancer a load balancer of the cloud, keeps it up to date with the Service and the nodes, and
/// deletes it with the Service.</summary>
[SuppressMessage("Design", "CA1001", Justification = "SemaphoreSlim needs disposal only if its wait handle is used.")]
public sealed class ServiceController : KeyedController
{
    private static readonly RetryBackoff Backoff = new(TimeSpan.FromSeconds(5), TimeSpan.FromMinutes(5));

    private readonly ILoadBalancers _balancers;
    private readonly ServiceWriter _writer;
    private readonly ILister<Service> _services;
    private readonly ILister<Node> _nodes;
    private readonly ConcurrentDictionary<string, Ensured> _ensured = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, int> _failures = new(StringComparer.Ordinal);

    /// <summary>Limits concurrent calls to the cloud provider to <c>--concurrent-service-syncs</c>, because its address allocation may not
    /// be safe for concurrent use.</summary>
    private readonly SemaphoreSlim _cloudCalls;

    public ServiceController(ControllerContext context, ILoadBalancers balancers, int concurrentSyncs)
        : base(context, "service-controller", concurrentSyncs > 1 ? concurrentSyncs : ReconcileLoop.OnePerGroup)
    {
        _cloudCalls = new SemaphoreSlim(concurrentSyncs);
        (_balancers, _writer) = (balancers, new ServiceWriter(Client));
        var (services, nodes) = (Watch<Service>(), Watch<Node>());
        (_services, _nodes) = (services.Lister, nodes.Lister);
        services.AddHandler(s => Queue.Add(s.Key), ServiceChanged, s => ServiceChanged(s, null));
        nodes.AddHandler(
            n => NodeChanged(null, LoadBalancerPlan.Target(n)),
            (before, now) => NodeChanged(LoadBalancerPlan.Target(before), LoadBalancerPlan.Target(now)),
            n => NodeChanged(LoadBalancerPlan.Target(n), null));
    }

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        var service = _services.Get(key);
        try
        {
            await DeleteForgottenAsync(key, service, cancellationToken);
            if (service is not null && LoadBalancerPlan.Wants(service)) await EnsureAsync(service, cancellationToken);
            else if (service is not null && (LoadBalancerPlan.NeedsCleanup(service) || _ensured.ContainsKey(key)))
                await DeleteAsync(service, cancellationToken);
            _failures.TryRemove(key, out _);
        }
        catch (CloudException e)
        {
            var delay = Backoff.After(_failures.AddOrUpdate(key, 1, (_, n) => n + 1) - 1);
            Log.LoadBalancerFailed(key, e.Message, delay.TotalSeconds);
            Queue.AddAfter(key, delay);
            if (service is null) return;
            Events.Event(service, "Warning", "SyncLoadBalancerFailed", $"Error syncing load balancer: {e.Message}");
            await _writer.WriteFailureAsync(service, e.Message, Now, cancellationToken);
        }
    }

    private async Task EnsureAsync(Service service, CancellationToken cancellationToken)
    {
        if (service.Spec?.IpFamilies is ["IPv6"]) throw new CloudException("load balancers have IPv4 addresses, and the Service has none");
        var wanted = LoadBalancerPlan.For(service, _nodes.List());
        service = await _writer.AddFinalizerAsync(service, cancellationToken);
        var known = _ensured.GetValueOrDefault(service.Key);
        if (known?.Wanted.IsSame(wanted) != true) known = await ChangeAsync(service, known, wanted, cancellationToken);
        TraceStep.Current?.About("Service", service.Namespace, service.Name)
            .Say($"Gets a load balancer for Service {service.Name}: {string.Join(", ", known.Ingress.Select(i => i.Ip ?? i.Hostname))}.");
        await _writer.WriteAddressesAsync(service, known.Ingress, _failures.ContainsKey(service.Key), cancellationToken);
    }

    private async Task<Ensured> ChangeAsync(Service service, Ensured? known, LoadBalancer wanted, CancellationToken cancellationToken)
    {
        var onlyNodes = known?.Wanted.IsSameExceptNodes(wanted) == true;
        if (!onlyNodes) Events.Event(service, "Normal", "EnsuringLoadBalancer", "Ensuring load balancer");
        if (wanted.Nodes.Count == 0)
            Events.Event(service, "Warning", "UnAvailableLoadBalancer", "There are no available nodes for LoadBalancer");
        var ingress = await CallAsync("ensure", () => _balancers.EnsureAsync(wanted, cancellationToken), cancellationToken);
        var ensured = new Ensured(wanted, ingress);
        _ensured[service.Key] = ensured;
        if (!onlyNodes) Events.Event(service, "Normal", "EnsuredLoadBalancer", "Ensured load balancer");
        else if (wanted.Nodes.Count > 0) Events.Event(service, "Normal", "UpdatedLoadBalancer", "Updated load balancer with new hosts");
        return ensured;
    }

    private async Task DeleteAsync(Service service, CancellationToken cancellationToken)
    {
        Events.Event(service, "Normal", "DeletingLoadBalancer", "Deleting load balancer");
        // Nodes send the traffic for these addresses to the Service's pods, and another finalizer can keep the Service forever. So they
        // leave the status before another Service can get them.
        if (HasAddress(service)) await ClearStatusAsync();
        await ReleaseAsync(LoadBalancerPlan.For(service, []), cancellationToken);
        // The writes below can be refused. Their retries must not wake others, or two such Services would keep waking each other.
        var wasKnown = _ensured.TryRemove(service.Key, out _);
        if (wasKnown) EnqueueWaiting();
        // The Service may no longer count toward a quota, so a webhook that refuses to remove the condition must not delay the release.
        if (!HasAddress(service)) await ClearStatusAsync();
        if (await Client.Resource<Service>().TryRemoveFinalizerAsync(service, ServiceWriter.Finalizer, cancellationToken) is { } error)
            throw error;
        Events.Event(service, "Normal", "DeletedLoadBalancer", "Deleted load balancer");
        if (!wasKnown) EnqueueWaiting();

        Task ClearStatusAsync() => _writer.WriteAddressesAsync(service, [], _failures.ContainsKey(service.Key), cancellationToken);
    }

    /// <summary>Deletes the load balancer of a Service that disappeared although it had the finalizer.</summary>
    /// <param name="service">The Service that has the name now, or null.</param>
    private async Task DeleteForgottenAsync(string key, Service? service, CancellationToken cancellationToken)
    {
        if (_ensured.GetValueOrDefault(key) is not { } known || known.Wanted.Id == service?.Uid) return;
        await ReleaseAsync(known.Wanted, cancellationToken);
        _ensured.TryRemove(key, out _);
        EnqueueWaiting();
    }

    private Task ReleaseAsync(LoadBalancer balancer, CancellationToken cancellationToken) => CallAsync("delete", async () =>
    {
        await _balancers.DeleteAsync(balancer, cancellationToken);
        return true;
    }, cancellationToken);

    /// <summary>Adds the operation to an error message, and truncates the message because it can contain user input.</summary>
    private async Task<T> CallAsync<T>(string what, Func<Task<T>> call, CancellationToken cancellationToken)
    {
        await _cloudCalls.WaitAsync(cancellationToken);
        try
        {
            return await call();
        }
        catch (CloudException e)
        {
            throw new CloudException($"failed to {what} load balancer: {LongText.Shorten(e.Message, 512)}", e);
        }
        finally
        {
            _cloudCalls.Release();
        }
    }

    /// <summary>Services that have no load balancer may get what another one has released.</summary>
    private void EnqueueWaiting()
    {
        foreach (var key in _failures.Keys) Queue.Add(key);
    }

    /// <param name="now">Null if it was deleted.</param>
    private void ServiceChanged(Service before, Service? now)
    {
        if (now is null || LoadBalancerPlan.IsChanged(before, now)) Queue.Add(before.Key);
        // An address is not given to another Service while the cache still shows it in a status.
        if (HasAddress(before) && !HasAddress(now)) EnqueueWaiting();
    }

    private static bool HasAddress(Service? service) => service?.Status?.LoadBalancer?.Ingress is { Count: > 0 };

    private void NodeChanged(CloudNode? before, CloudNode? now)
    {
        if (before == now) return;
        foreach (var service in _services.List().Where(LoadBalancerPlan.Wants)) Queue.Add(service.Key);
    }

    /// <param name="Ingress">Where clients reach the load balancer.</param>
    private sealed record Ensured(LoadBalancer Wanted, IReadOnlyList<LoadBalancerIngress> Ingress);
}
