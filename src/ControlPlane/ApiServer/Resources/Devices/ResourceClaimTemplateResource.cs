using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.ControlPlane.ApiServer.Resources.Devices;

public static class ResourceClaimTemplateResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<ResourceClaimTemplate>(),
        Strategy = new ResourceClaimTemplateStrategy(),
        Printer = new ResourceClaimTemplateTable(),
    };
}

/// <summary>The spec of a template is immutable.</summary>
public sealed class ResourceClaimTemplateStrategy : ClaimStrategy<ResourceClaimTemplate>
{
    public override IReadOnlyList<GatedField> GatedFields { get; } =
    [
        new("DRADerivedAttributes", "spec.spec.devices.requests.*.exactly.derivedAttributes",
            "spec.spec.devices.requests.*.firstAvailable.*.derivedAttributes"),
    ];

    public override ValueTask<IAllocation?> BeginCreateAsync(RequestContext c, ApiObject obj, CancellationToken cancellationToken) =>
        DeviceClaimRules.AuthorizeAsync(
            c, DeviceClaimRules.AdminAccess(Spec.Child("spec"), obj.As<ResourceClaimTemplate>().Spec?.Spec?.Devices), cancellationToken);

    protected override ResourceClaimTemplate Default(ResourceClaimTemplate obj) =>
        DeviceClaimRules.Default(obj.Spec?.Spec) is var spec && ReferenceEquals(spec, obj.Spec?.Spec)
            ? obj
            : obj with { Spec = obj.Spec! with { Spec = spec } };

    protected override void Validate(RequestContext c, ResourceClaimTemplate obj, FieldErrors errors)
    {
        SelectorRules.Labels(obj.Spec?.Metadata?.Labels, Spec.Child("metadata").Child("labels"), errors);
        DeviceClaimRules.Check(Spec.Child("spec"), obj.Spec?.Spec?.Devices, errors);
    }

    protected override void ValidateUpdate(RequestContext c, ResourceClaimTemplate obj, ResourceClaimTemplate old, FieldErrors errors)
    {
        if (!JsonEquality.Same(obj.Spec, old.Spec)) Validate(c, obj, errors);
        base.ValidateUpdate(c, obj, old, errors);
    }

    protected override object? SpecOf(ResourceClaimTemplate obj) => obj.Spec;
}
