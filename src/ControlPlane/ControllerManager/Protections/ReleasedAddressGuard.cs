using MiniKube.ControlPlane.ControllerManager.Controllers.EndpointSliceMirroring;
using MiniKube.ControlPlane.ControllerManager.Controllers.EndpointSlices;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;
using MiniKube.Machinery.Client.Informers;

namespace MiniKube.ControlPlane.ControllerManager.Protections;

/// <summary>Unlike Kubernetes, removes endpoints whose pod no longer has their address. The owner of a Service can stop the regular updates
/// of its endpoints, for example by removing the selector. Its traffic would then reach whichever pods get these addresses next, in any
/// namespace.</summary>
internal sealed class ReleasedAddressGuard : IEndpointGuard
{
    public IEnumerable<EndpointSlice> Correct(IEnumerable<EndpointSlice> slices, ILister<Pod> pods) => slices
        .Select(slice => StaleEndpoints.RemoveFrom(slice, e => e.Addresses.All(ip => IsCurrent(e.TargetRef, ip, pods))))
        .OfType<EndpointSlice>();

    public IEnumerable<EndpointSlice> CorrectMirrors(IEnumerable<EndpointSlice> slices, Endpoints? mirrored) =>
        MirrorPlan.WithoutOldAddresses(mirrored, slices);

    public Endpoints? Correct(Endpoints endpoints, ILister<Pod> pods)
    {
        if (StaleEndpoints.Addresses(endpoints).All(a => IsCurrent(a.TargetRef, a.Ip, pods))) return null;
        var subsets = endpoints.Subsets!
            .Select(s => s with { Addresses = Current(s.Addresses), NotReadyAddresses = Current(s.NotReadyAddresses) });
        return endpoints with { Subsets = [.. subsets.Where(s => s.Addresses?.Count + s.NotReadyAddresses?.Count > 0)] };

        EndpointAddress[] Current(IReadOnlyList<EndpointAddress>? all) => [.. (all ?? []).Where(a => IsCurrent(a.TargetRef, a.Ip, pods))];
    }

    private static bool IsCurrent(ObjectReference? target, string ip, ILister<Pod> pods) =>
        target is not { Kind: "Pod", Name: { } name, Uid: not null }
        || (pods.Get(target.Namespace, name) is { IsTerminal: false } pod && pod.Metadata?.Uid == target.Uid
            && IpFamily.All.Any(f => f.AddressOf(pod) is { } own && EndpointRules.Canonical(own) == EndpointRules.Canonical(ip)));
}
