using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Types.Storage;

namespace MiniKube.ControlPlane.ApiServer.Resources.Storage;

public static class VolumeAttributesClassResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<VolumeAttributesClass>(),
        Strategy = new VolumeAttributesClassStrategy(),
        Printer = new VolumeAttributesClassTable(),
    };
}

/// <summary>Driver and parameters of a volume attributes class are immutable.</summary>
public sealed class VolumeAttributesClassStrategy : TypedStrategy<VolumeAttributesClass>
{
    protected override void Validate(RequestContext c, VolumeAttributesClass obj, FieldErrors errors)
    {
        errors.IfSet(FieldPath.Of("driverName"), obj.DriverName.ToLowerInvariant(), NameRules.QualifiedName);
        if (obj.Parameters is null or { Count: 0 })
            errors.Required(FieldPath.Of("parameters"), "must contain at least one key/value pair");
    }

    protected override void ValidateUpdate(RequestContext c, VolumeAttributesClass obj, VolumeAttributesClass old, FieldErrors errors)
    {
        if (obj.DriverName != old.DriverName)
            errors.Forbidden(FieldPath.Of("driverName"), "updates to driverName are forbidden.");
        if (!JsonEquality.Same(old with { Parameters = obj.Parameters }, old))
            errors.Forbidden(FieldPath.Of("parameters"), "updates to parameters are forbidden.");
        Validate(c, obj, errors);
    }
}
