using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.ControlPlane.ApiServer.Resources.Devices;

/// <summary>What resource claims and their templates have in common. The spec is immutable.</summary>
public abstract class ClaimStrategy<T> : DefaultingStrategy<T>
    where T : class, IKubeObject
{
    protected abstract object? SpecOf(T obj);

    protected override void ValidateUpdate(RequestContext c, T obj, T old, FieldErrors errors)
    {
        if (obj is ResourceClaim)
            errors.Unchanged(Spec, SpecOf(obj), SpecOf(old));
        else
            errors.SameJson(Spec, SpecOf(obj), SpecOf(old));
    }
}
