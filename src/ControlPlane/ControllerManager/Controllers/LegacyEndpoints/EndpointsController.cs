using System.Collections.Concurrent;
using System.Globalization;
using MiniKube.ControlPlane.ControllerManager.Controllers.EndpointSlices;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.LegacyEndpoints;

/// <summary>Maintains the Endpoints objects of Services with a selector, for clients that do not use EndpointSlices.</summary>
public sealed class EndpointsController : KeyedController
{
    private readonly ILister<Service> _services;
    private readonly ILister<Endpoints> _endpoints;
    private readonly ILister<Pod> _pods;
    private readonly IEndpointGuard _guard;

    /// <summary>The resource version of each Service deletion that has not been reconciled yet, by key.</summary>
    private readonly ConcurrentDictionary<string, long> _deletions = new(StringComparer.Ordinal);

    internal EndpointsController(ControllerContext context, IEndpointGuard guard)
        : base(context, "endpoints-controller")
    {
        var services = Watch<Service>();
        var endpoints = Watch<Endpoints>();
        var pods = Watch<Pod>();
        services.AddIndex(ServiceSelection.BySelector, ServiceSelection.IndexKeys);
        endpoints.AddIndex(StaleEndpoints.ByPod, StaleEndpoints.PodUids);
        (_services, _endpoints, _pods, _guard) = (services.Lister, endpoints.Lister, pods.Lister, guard);
        services.AddDeleteEventHandler(s => _deletions[s.Key] = VersionOf(s));
        EnqueueOnChange(services);
        endpoints.AddHandler(EndpointsWritten, (_, now) => EndpointsWritten(now), e => Queue.Add(e.Key));
        Resync(endpoints, e => Queue.Add(e.Key));
        pods.AddHandler(EnqueueServices, PodUpdated, EnqueueServices);
    }

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        var deletedAt = _deletions.GetValueOrDefault(key);
        await SyncAsync(key, deletedAt, cancellationToken);
        _deletions.TryRemove(KeyValuePair.Create(key, deletedAt));
    }

    private static long VersionOf(IKubeObject o) => long.Parse(o.ResourceVersion, CultureInfo.InvariantCulture);

    private async Task SyncAsync(string key, long deletedAt, CancellationToken cancellationToken)
    {
        var existing = _endpoints.Get(key);
        if (_services.Get(key) is not { } service)
        {
            // The API server can fail to delete a user's Endpoints with their Service. Newer ones are meant for the next Service.
            if (existing is not null && (EndpointsPlan.IsGenerated(existing) || VersionOf(existing) < deletedAt))
                await DeleteAsync(existing, cancellationToken);
            return;
        }
        if (!ServicePods.IsManaged(service))
        {
            await RemoveStaleAsync(existing, cancellationToken);
            return;
        }
        var wanted = EndpointsPlan.For(service, ServiceSelection.PodsOf(service, _pods), existing);
        if (wanted is null || (existing is null && service.IsBeingDeleted)) return;
        var client = Client.Resource<Endpoints>();
        var write = existing is null ? client.CreateAsync(wanted, cancellationToken) : client.UpdateAsync(wanted, cancellationToken);
        await StaleEndpoints.RemoveIfRefusedAsync(write, () => RemoveStaleAsync(existing, cancellationToken), Report);

        void Report(string why)
        {
            if (existing is null)
                Events.Event(wanted, "Warning", "FailedToCreateEndpoint", $"Failed to create endpoint for service {key}: {why}");
            else Events.Event(wanted, "Warning", "FailedToUpdateEndpoint", $"Failed to update endpoint {key}: {why}");
        }
    }

    private async Task RemoveStaleAsync(Endpoints? existing, CancellationToken cancellationToken)
    {
        if (existing is not null && EndpointsPlan.IsGenerated(existing) && _guard.Correct(existing, _pods) is { } current)
            await Client.Resource<Endpoints>().UpdateAsync(current, cancellationToken);
    }

    private async Task DeleteAsync(Endpoints endpoints, CancellationToken cancellationToken)
    {
        try
        {
            await Client.Resource<Endpoints>().DeleteAsync(endpoints.Namespace, endpoints.Name,
                new DeleteOptions { Preconditions = new() { Uid = endpoints.Uid, ResourceVersion = endpoints.ResourceVersion } },
                cancellationToken);
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            // Already gone.
        }
    }

    /// <summary>Ignores addresses that a user has written, because the selector of the Service may be about to be removed.</summary>
    private void EndpointsWritten(Endpoints endpoints)
    {
        if (StaleEndpoints.Addresses(endpoints).All(a => a.TargetRef?.Kind == "Pod")) Queue.Add(endpoints.Key);
    }

    private void PodUpdated(Pod old, Pod now)
    {
        if (!ServicePods.Differ(old, now)) return;
        EnqueueServices(old);
        EnqueueServices(now);
    }

    private void EnqueueServices(Pod pod)
    {
        foreach (var endpoints in _endpoints.ByIndex(StaleEndpoints.ByPod, pod.Uid)) Queue.Add(endpoints.Key);
        foreach (var service in ServiceSelection.ServicesOf(pod, _services)) Queue.Add(service.Key);
    }
}
