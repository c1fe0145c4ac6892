using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.ControlPlane.ApiServer.Resources.Devices;

public static class DeviceClassResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<DeviceClass>(),
        Strategy = new DeviceClassStrategy(),
        Printer = new DeviceClassTable(),
    };
}

/// <summary>Selectors have to compile. What was stored before is not checked again, so that it remains valid if a limit changes.</summary>
public sealed class DeviceClassStrategy : TypedStrategy<DeviceClass>
{
    public override bool TracksGeneration => true;

    protected override void Validate(RequestContext c, DeviceClass obj, FieldErrors errors) =>
        Validate(obj.Spec ?? new DeviceClassSpec(), new DeviceClassSpec(), errors);

    protected override void ValidateUpdate(RequestContext c, DeviceClass obj, DeviceClass old, FieldErrors errors) =>
        Validate(obj.Spec ?? new DeviceClassSpec(), old.Spec ?? new DeviceClassSpec(), errors);

    private static void Validate(DeviceClassSpec spec, DeviceClassSpec old, FieldErrors errors)
    {
        if (!JsonEquality.Same(new DeviceClassSpec { Selectors = spec.Selectors }, new DeviceClassSpec { Selectors = old.Selectors }))
            DeviceRules.Selectors(Spec.Child("selectors"), spec.Selectors, errors);
        if (!JsonEquality.Same(new DeviceClassSpec { Config = spec.Config }, new DeviceClassSpec { Config = old.Config }))
            errors.Each(Spec.Child("config"), spec.Config, DeviceRules.MostItems,
                (at, c) => DeviceRules.Configuration(at, c.Opaque, errors));
        if (spec.ExtendedResourceName is { } name
            && (!PodResources.IsExtended(name) || NameRules.QualifiedName($"requests.{name}") is not null))
            errors.Invalid(Spec.Child("extendedResourceName"), name, "must be a valid extended resource name");
    }
}
