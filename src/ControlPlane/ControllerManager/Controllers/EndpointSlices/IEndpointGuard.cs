using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;
using MiniKube.Machinery.Client.Informers;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.EndpointSlices;

/// <summary>Decides what becomes of endpoints that get no regular updates, because their Service has lost its selector or the updates are
/// refused. Each method returns the objects to write.</summary>
internal interface IEndpointGuard
{
    IEnumerable<EndpointSlice> Correct(IEnumerable<EndpointSlice> slices, ILister<Pod> pods);

    /// <param name="mirrored">The Endpoints object that the slices mirror, if it exists.</param>
    IEnumerable<EndpointSlice> CorrectMirrors(IEnumerable<EndpointSlice> slices, Endpoints? mirrored);

    /// <returns>Null if there is nothing to write.</returns>
    Endpoints? Correct(Endpoints endpoints, ILister<Pod> pods);
}

/// <summary>As in Kubernetes, they stay as they are.</summary>
internal sealed class NoEndpointGuard : IEndpointGuard
{
    public IEnumerable<EndpointSlice> Correct(IEnumerable<EndpointSlice> slices, ILister<Pod> pods) => [];

    public IEnumerable<EndpointSlice> CorrectMirrors(IEnumerable<EndpointSlice> slices, Endpoints? mirrored) => [];

    public Endpoints? Correct(Endpoints endpoints, ILister<Pod> pods) => null;
}
