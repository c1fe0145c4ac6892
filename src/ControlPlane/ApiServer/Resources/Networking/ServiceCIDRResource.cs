using MiniKube.ControlPlane.ApiServer.Resources.Validation;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Types.Networking;

namespace MiniKube.ControlPlane.ApiServer.Resources.Networking;

public static class ServiceCIDRResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<ServiceCIDR>(),
        Strategy = new ServiceCIDRStrategy(),
        Printer = new ServiceCIDRTable(),
        StatusKeepsMetadata = true,
    };
}

/// <summary>Ranges of service addresses.</summary>
public sealed class ServiceCIDRStrategy : TypedStrategy<ServiceCIDR>
{
    protected override void Validate(RequestContext c, ServiceCIDR obj, FieldErrors errors)
    {
        FieldPath at = Spec.Child("cidrs");
        IReadOnlyList<string> ranges = obj.Spec?.Cidrs ?? [];
        if (ranges.Count == 0)
            errors.Required(at, "at least one CIDR required");
        if (ranges.Count > 2)
            errors.Invalid(at, string.Join(",", ranges), "may only hold up to 2 values");
        for (int i = 0; i < ranges.Count; i++)
            errors.Rule(at.Index(i), ranges[i], NameRules.Cidr(ranges[i]));
    }

    protected override void ValidateUpdate(RequestContext c, ServiceCIDR obj, ServiceCIDR old, FieldErrors errors)
    {
        Validate(c, obj, errors);
        errors.SameJson(Spec, obj.Spec, old.Spec);
    }
}
