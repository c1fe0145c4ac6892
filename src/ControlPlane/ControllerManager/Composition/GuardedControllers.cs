using MiniKube.ControlPlane.ControllerManager.Controllers.EndpointSliceMirroring;
using MiniKube.ControlPlane.ControllerManager.Controllers.EndpointSlices;
using MiniKube.ControlPlane.ControllerManager.Controllers.GarbageCollection;
using MiniKube.ControlPlane.ControllerManager.Controllers.Jobs;
using MiniKube.ControlPlane.ControllerManager.Controllers.LegacyEndpoints;
using MiniKube.ControlPlane.ControllerManager.Controllers.Monitoring;
using MiniKube.ControlPlane.ControllerManager.Controllers.Namespaces;
using MiniKube.ControlPlane.ControllerManager.Controllers.ResourceQuotas;
using MiniKube.ControlPlane.ControllerManager.Protections;
using MiniKube.ControlPlane.ControllerManager.Protections.GarbageCollection;
using MiniKube.ControlPlane.ControllerManager.Protections.Monitoring;
using MiniKube.Machinery.Controllers;

namespace MiniKube.ControlPlane.ControllerManager.Composition;

/// <summary>Creates the controllers that have a protection of their own, with or without it. What all controllers share is in
/// <see cref="ControllerFlags.Policy"/>.</summary>
internal sealed class GuardedControllers(bool protections)
{
    private IEndpointGuard EndpointGuard => protections ? new ReleasedAddressGuard() : new NoEndpointGuard();

    public GarbageCollector Collector(ControllerContext context)
    {
        if (!protections) return new GarbageCollector(context, new NoMonitorGuard(), collector => new NoCollectorGuard(collector));
        var groups = new AggregatedGroups(context.Time, context.Logs.CreateLogger(GarbageCollector.Name));
        return new GarbageCollector(context, groups, collector => new CollectorGuard(collector, groups, context));
    }

    public ResourceQuotaController ResourceQuotas(ControllerContext context) => new(context,
        protections ? new AggregatedGroups(context.Time, context.Logs.CreateLogger(ResourceQuotaController.Name)) : new NoMonitorGuard());

    public NamespaceController Namespaces(ControllerContext context) =>
        new(context, protections ? new ContentLimits() : new NoContentLimits());

    public JobController Jobs(ControllerContext context, bool skipBackoff) => protections
        ? new(context, ObservedPodEnds.Watch(context), JobIndexLabels.Trust)
        : new(context, new PodEndTimes { AreLongAgo = skipBackoff }, pod => pod);

    public EndpointSliceController EndpointSlices(ControllerContext context, int maxPerSlice) => new(context, maxPerSlice, EndpointGuard);

    public EndpointSliceMirroringController MirroredSlices(ControllerContext context) => new(context, EndpointGuard);

    public EndpointsController Endpoints(ControllerContext context) => new(context, EndpointGuard);
}
