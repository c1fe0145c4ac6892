using System.Collections.Concurrent;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Controllers.Ownership;
using MiniKube.Machinery.Controllers.Pods;
using MiniKube.Machinery.Tracing;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.EndpointSlices;

/// <summary>Maintains the EndpointSlices of Services with a selector.</summary>
public sealed class EndpointSliceController : KeyedController
{
    private const string ByService = "service";
    private const string ByTopology = "topology";
    private readonly ILister<Service> _services;
    private readonly ILister<EndpointSlice> _slices;
    private readonly ILister<Pod> _pods;
    private readonly ILister<Node> _nodes;
    private readonly ICreationPolicy _creation;
    private readonly IEndpointGuard _guard;
    private readonly int _maxPerSlice;

    /// <summary>The Services whose topology-aware routing is in effect, with an address family.</summary>
    private readonly ConcurrentDictionary<string, string> _hinted = new(StringComparer.Ordinal);

    internal EndpointSliceController(ControllerContext context, int maxPerSlice, IEndpointGuard guard)
        : base(context, "endpointslice-controller")
    {
        var services = Watch<Service>();
        var slices = Watch<EndpointSlice>();
        var nodes = Watch<Node>();
        var pods = Watch<Pod>().IndexByNode();
        services.AddIndex(ServiceSelection.BySelector, ServiceSelection.IndexKeys);
        services.AddIndex(ByTopology, s => ZoneHints.IsWantedBy(s) ? [ByTopology] : []);
        slices.AddIndex(ByService, s => IsManaged(s) ? [KeyOfService(s)] : []);
        slices.AddIndex(StaleEndpoints.ByPod, StaleEndpoints.PodUids);
        (_services, _slices, _pods, _nodes) = (services.Lister, slices.Lister, pods.Lister, nodes.Lister);
        (_maxPerSlice, _guard) = (maxPerSlice, guard);
        // The delay is short, because the Service gets no new endpoints meanwhile.
        _creation = context.Policy.NewCreationPolicy(context.Time, longestDelay: TimeSpan.FromMinutes(1));
        services.AddHandler(deleted: _creation.Forget);
        services.AddHandler(deleted: s => _hinted.TryRemove(s.Key, out _));
        EnqueueOnChange(services);
        slices.AddHandler(Enqueue, (old, now) => { Enqueue(old); Enqueue(now); }, Enqueue);
        pods.AddHandler(EnqueueServices, PodUpdated, EnqueueServices);
        nodes.AddHandler(node => NodeChanged(null, node), NodeChanged, _ => EnqueueTopologyAware());
    }

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        // Slices of a deleted Service are garbage collected.
        if (_services.Get(key) is not { } service || !ServicePods.IsManaged(service))
        {
            await RemoveStaleAsync(key, cancellationToken);
            return;
        }
        var pods = WithoutPodsOfMissingNodes(service, ServiceSelection.PodsOf(service, _pods));
        var nodes = ZoneHints.IsWantedBy(service) ? _nodes.List() : null;
        var plan = EndpointSlicePlan.For(service, pods, ZoneOf, _slices.ByIndex(ByService, key), _maxPerSlice, nodes);
        var client = Client.Resource<EndpointSlice>();
        TraceStep.Current?.About("Service", service.Namespace, service.Name).Say(
            $"Collects the addresses of the pods of Service {service.Name}: {pods.Count(p => p.IsReady)} of {pods.Count} ready.");
        // Create no slices for a Service that is being deleted: the garbage collector may be waiting for them to be removed.
        if (service.IsBeingDeleted) plan = plan with { Create = [] };
        if (plan.Create.Count > 0)
        {
            var current = await ListAsync(client, service, EndpointSlicePlan.ManagedBy, cancellationToken);
            plan = EndpointSlicePlan.For(service, pods, ZoneOf, current, _maxPerSlice, nodes);
        }

        await StaleEndpoints.RemoveIfRefusedAsync(
            WriteWithBackoffAsync(service, plan, cancellationToken), () => RemoveStaleAsync(key, cancellationToken),
            why => WarnOfFailure(service, why));
        ReportTopology(service, plan);
    }

    private void WarnOfFailure(Service service, string why) =>
        Events.Event(service, "Warning", "FailedToUpdateEndpointSlices",
            $"Error updating Endpoint Slices for Service {service.Key}: {why}");

    /// <summary>A pod whose node does not exist gets no traffic, unless the Service publishes all addresses.</summary>
    private List<Pod> WithoutPodsOfMissingNodes(Service service, IEnumerable<Pod> selected)
    {
        if (service.Spec?.PublishNotReadyAddresses == true) return [.. selected];
        var pods = selected.ToLookup(p =>
            !p.IsTerminal && p.Status?.PodIP is { Length: > 0 } && _nodes.Get(null, p.Spec?.NodeName ?? "") is null);
        var skipped = pods[true].Select(p => $"skipping Pod {p.Name} for Service {service.Key}: Node {p.Spec?.NodeName} Not Found")
            .Order(StringComparer.Ordinal).ToList();
        if (skipped.Count > 0) WarnOfFailure(service, skipped is [var only] ? only : $"[{string.Join(", ", skipped)}]");
        return [.. pods[false]];
    }

    private void ReportTopology(Service service, EndpointSlicePlan plan)
    {
        if (plan.Topology.Count == 0 && _hinted.TryRemove(service.Key, out var hinted))
            Events.Event(service, "Warning", "TopologyAwareHintsDisabled",
                $"Topology Aware Hints has been disabled, addressType: {hinted}");
        foreach (var (family, hints) in plan.Topology)
        {
            if (hints.Problem is not null)
            {
                _hinted.TryRemove(service.Key, out _);
                Events.Event(service, "Warning", "TopologyAwareHintsDisabled", $"{hints.Problem}, addressType: {family}");
            }
            else if (_hinted.TryAdd(service.Key, family))
            {
                Events.Event(service, "Normal", "TopologyAwareHintsEnabled",
                    $"Topology Aware Hints has been enabled, addressType: {family}");
            }
        }
    }

    /// <summary>Asks the API server for the slices of a Service. Call it before creating one: names are generated, so a slice that the
    /// cache does not show yet would be created again.</summary>
    internal static async Task<IReadOnlyList<EndpointSlice>> ListAsync(ResourceClient<EndpointSlice> client, Service service,
        string managedBy, CancellationToken cancellationToken)
    {
        var labels = $"{EndpointSlicePlan.ServiceNameLabel}={service.Name},{EndpointSlicePlan.ManagedByLabel}={managedBy}";
        return (await client.ListAsync(service.Namespace, new ListOptions { LabelSelector = labels }, cancellationToken)).Items;
    }

    private Task RemoveStaleAsync(string key, CancellationToken cancellationToken) => ForEachAsync(
        _guard.Correct(_slices.ByIndex(ByService, key), _pods),
        slice => Client.Resource<EndpointSlice>().UpdateAsync(slice, cancellationToken));

    private async Task WriteWithBackoffAsync(Service service, EndpointSlicePlan plan, CancellationToken cancellationToken)
    {
        var client = Client.Resource<EndpointSlice>();
        if (plan.Create.Count > 0) _creation.RequireElapsed(service);
        foreach (var slice in plan.Create)
        {
            var stored = await client.CreateAsync(slice, cancellationToken);
            if (!stored.IsControlledBy(service) || !IsManaged(stored) || KeyOfService(stored) != service.Key)
                _creation.Failed(service, "admission changes the owner or the labels of new slices");
        }

        await WriteAsync(client, plan with { Create = [] }, cancellationToken);
    }

    internal static async Task WriteAsync(ResourceClient<EndpointSlice> client, EndpointSlicePlan plan, CancellationToken cancellationToken)
    {
        foreach (var slice in plan.Create) await client.CreateAsync(slice, cancellationToken);
        foreach (var slice in plan.Update) await client.UpdateAsync(slice, cancellationToken);
        foreach (var slice in plan.Delete) await DeleteAsync(client, slice, cancellationToken);
    }

    private static async Task DeleteAsync(ResourceClient<EndpointSlice> client, EndpointSlice slice, CancellationToken cancellationToken)
    {
        try
        {
            // A slice that waits for a finalizer is emptied, because other pods can get its addresses.
            if (!slice.IsBeingDeleted) await client.DeleteAsync(slice.Namespace, slice.Name, null, cancellationToken);
            else if (slice.Endpoints?.Count > 0) await client.UpdateAsync(slice with { Endpoints = [] }, cancellationToken);
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            // Already gone.
        }
    }

    private static bool IsManaged(EndpointSlice slice) =>
        slice.Labels.GetValueOrDefault(EndpointSlicePlan.ManagedByLabel) == EndpointSlicePlan.ManagedBy;

    private string? ZoneOf(string node) => ZoneOf(_nodes.Get(null, node));

    private static string? ZoneOf(Node? node) => node?.Labels.GetValueOrDefault(WellKnownLabels.Zone);

    private void NodeChanged(Node? old, Node now)
    {
        if (old is null || ZoneHints.CapacityOf(old) != ZoneHints.CapacityOf(now)) EnqueueTopologyAware();
        if (old is not null && ZoneOf(old) == ZoneOf(now)) return;
        foreach (var pod in _pods.OnNode(now.Name)) EnqueueServices(pod);
    }

    private void EnqueueTopologyAware()
    {
        foreach (var service in _services.ByIndex(ByTopology, ByTopology)) Queue.Add(service.Key);
    }

    private void Enqueue(EndpointSlice slice) => Queue.Add(KeyOfService(slice));

    private void PodUpdated(Pod old, Pod now)
    {
        if (!ServicePods.Differ(old, now)) return;
        EnqueueServices(old);
        EnqueueServices(now);
    }

    private void EnqueueServices(Pod pod)
    {
        foreach (var slice in _slices.ByIndex(StaleEndpoints.ByPod, pod.Uid)) Enqueue(slice);
        foreach (var service in ServiceSelection.ServicesOf(pod, _services)) Queue.Add(service.Key);
    }

    internal static string KeyOfService(EndpointSlice slice) =>
        $"{slice.Namespace}/{slice.Labels.GetValueOrDefault(EndpointSlicePlan.ServiceNameLabel)}";
}
