using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Resources.Validation;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.ControlPlane.ApiServer.Resources.Devices;

/// <summary>What resource claims and their templates have in common. The spec is immutable, so it is only validated again if an update
/// tries to change it.</summary>
public abstract class ClaimStrategy<T> : DefaultingStrategy<T>
    where T : class, IKubeObject
{
    public override IEnumerable<string> Warn(RequestContext c, ApiObject obj) => c.Verb == "create" ? [DeviceRules.NotAllocated] : [];

    protected abstract object? SpecOf(T obj);

    protected sealed override void ValidateUpdate(RequestContext c, T obj, T old, FieldErrors errors)
    {
        if (JsonEquality.Same(SpecOf(obj), SpecOf(old))) return;
        Validate(c, obj, errors);
        errors.SameJson(Spec, SpecOf(obj), SpecOf(old));
    }
}
