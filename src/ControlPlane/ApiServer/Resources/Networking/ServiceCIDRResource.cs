using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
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
            errors.Invalid(at, ranges, "may only hold up to 2 values");
        else if (AddressRules.RepeatFamily(ranges))
            errors.Invalid(at, ranges, "may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and 2001:db8::/64");
        for (int i = 0; i < ranges.Count; i++)
            errors.Rule(at.Index(i), ranges[i], AddressRules.CanonicalCidr(ranges[i]));
    }

    protected override void ValidateUpdate(RequestContext c, ServiceCIDR obj, ServiceCIDR old, FieldErrors errors)
    {
        IReadOnlyList<string> now = obj.Spec?.Cidrs ?? [];
        IReadOnlyList<string> was = old.Spec?.Cidrs ?? [];
        if (now.Count != was.Count)
            errors.Invalid(Spec.Child("cidrs"), obj.Spec?.Cidrs, FieldErrors.Immutable);
        for (int i = 0; now.Count == was.Count && i < now.Count; i++)
            errors.Same(Spec.Child("cidrs").Index(i), now[i], was[i]);
    }
}
