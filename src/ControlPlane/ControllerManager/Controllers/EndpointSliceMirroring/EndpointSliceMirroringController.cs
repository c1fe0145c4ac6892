using MiniKube.ControlPlane.ControllerManager.Controllers.EndpointSlices;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.EndpointSliceMirroring;

/// <summary>Mirrors the Endpoints of Services without a selector, which users maintain, to EndpointSlices, which proxies read.</summary>
public sealed class EndpointSliceMirroringController : KeyedController
{
    private const string ByEndpoints = "endpoints";
    private readonly ILister<Endpoints> _endpoints;
    private readonly ILister<Service> _services;
    private readonly ILister<EndpointSlice> _slices;
    private readonly IEndpointGuard _guard;

    internal EndpointSliceMirroringController(ControllerContext context, IEndpointGuard guard)
        : base(context, "endpointslicemirroring-controller")
    {
        var (endpoints, services, slices) = (Watch<Endpoints>(), Watch<Service>(), Watch<EndpointSlice>());
        slices.AddIndex(ByEndpoints, s => IsMirror(s) ? [EndpointSliceController.KeyOfService(s)] : []);
        (_endpoints, _services, _slices, _guard) = (endpoints.Lister, services.Lister, slices.Lister, guard);
        EnqueueOnChange(endpoints);
        EnqueueOnChange(services);
        slices.AddHandler(Enqueue, (old, now) => { Enqueue(old); Enqueue(now); }, Enqueue);
    }

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        var (endpoints, service) = (_endpoints.Get(key), _services.Get(key));
        var plan = MirrorPlan.For(endpoints, service, _slices.ByIndex(ByEndpoints, key));
        if (MirrorPlan.IsMirrored(endpoints, service) && MirrorPlan.Skipped(endpoints!) is > 0 and var skipped)
            Events.Event(endpoints!, "Warning", "TooManyAddressesToMirror", $"A max of {MirrorPlan.MaxPerSubset} addresses can be "
                + $"mirrored to EndpointSlices per Endpoints subset. {skipped} addresses were skipped");
        var client = Client.Resource<EndpointSlice>();
        if (plan.Create.Count > 0)
        {
            var current = await EndpointSliceController.ListAsync(client, service!, MirrorPlan.ManagedBy, cancellationToken);
            plan = MirrorPlan.For(endpoints, service, current);
        }

        // Other pods can get the old addresses, so existing slices are updated and deleted even if a quota refuses new ones.
        var write = ForEachAsync([plan with { Update = [], Delete = [] }, plan with { Create = [] }],
            part => EndpointSliceController.WriteAsync(client, part, cancellationToken));
        await StaleEndpoints.RemoveIfRefusedAsync(write, () => ForEachAsync(
            _guard.CorrectMirrors(_slices.ByIndex(ByEndpoints, key), _endpoints.Get(key)),
            slice => client.UpdateAsync(slice, cancellationToken)));
    }

    private void Enqueue(EndpointSlice slice)
    {
        if (IsMirror(slice)) Queue.Add(EndpointSliceController.KeyOfService(slice));
    }

    private static bool IsMirror(EndpointSlice slice) =>
        slice.Labels.GetValueOrDefault(EndpointSlicePlan.ManagedByLabel) == MirrorPlan.ManagedBy;
}
