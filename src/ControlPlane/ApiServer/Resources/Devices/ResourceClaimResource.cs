using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.ControlPlane.ApiServer.Resources.Devices;

public static class ResourceClaimResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<ResourceClaim>(),
        Strategy = new ResourceClaimStrategy(),
        Printer = new ResourceClaimTable(),
        StatusKeepsMetadata = true,
    };
}

/// <summary>The spec of a claim is immutable, and so is an allocation until it is removed.</summary>
public sealed class ResourceClaimStrategy : ClaimStrategy<ResourceClaim>
{
    public override IReadOnlyList<GatedField> GatedFields { get; } =
    [
        new("DRADerivedAttributes", "spec.devices.requests.*.exactly.derivedAttributes",
            "spec.devices.requests.*.firstAvailable.*.derivedAttributes"),
        new("DRAOptionalNodeOperations", "status.allocation.devices.results.*.skipNodeOperations"),
    ];

    public override ValueTask<IAllocation?> BeginCreateAsync(RequestContext c, ApiObject obj, CancellationToken cancellationToken) =>
        DeviceClaimRules.AuthorizeAsync(c, DeviceClaimRules.AdminAccess(Spec, obj.As<ResourceClaim>().Spec?.Devices), cancellationToken);

    /// <summary>The namespace must allow administrative access in the status, unless it has already done so for this claim.</summary>
    public override ValueTask<IAllocation?> BeginSubresourceUpdateAsync(RequestContext c, ApiObject obj, ApiObject old,
        CancellationToken cancellationToken)
    {
        var stored = old.As<ResourceClaim>();
        return (DeviceClaimRules.AdminAccess(Spec, stored.Spec?.Devices) ?? AllocationRules.AdminAccess(stored.Status)) is null
            ? DeviceClaimRules.AuthorizeAsync(c, AllocationRules.AdminAccess(obj.As<ResourceClaim>().Status), cancellationToken)
            : default;
    }

    public override void PrepareForSubresourceUpdate(RequestContext c, string subresource, ApiObject obj, ApiObject old)
    {
        base.PrepareForSubresourceUpdate(c, subresource, obj, old);
        obj.Set(AllocationRules.WithoutDeallocated(obj.As<ResourceClaim>(), old.As<ResourceClaim>().Status));
    }

    public override IEnumerable<FieldError> ValidateSubresourceUpdate(RequestContext c, string subresource, ApiObject obj, ApiObject old)
    {
        FieldErrors errors = [.. SchemaValidator.ValidateStatus(obj.Document, c.Resource.Schema)];
        AllocationRules.Check(obj.As<ResourceClaim>(), old.As<ResourceClaim>().Status, errors);
        return errors;
    }

    protected override ResourceClaim Default(ResourceClaim obj) =>
        DeviceClaimRules.Default(obj.Spec) is var spec && ReferenceEquals(spec, obj.Spec) ? obj : obj with { Spec = spec };

    protected override void Validate(RequestContext c, ResourceClaim obj, FieldErrors errors) =>
        DeviceClaimRules.Check(Spec, obj.Spec?.Devices, errors);

    protected override object? SpecOf(ResourceClaim obj) => obj.Spec;
}
