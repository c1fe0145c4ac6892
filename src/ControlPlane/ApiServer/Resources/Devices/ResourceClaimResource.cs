using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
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
    public override ValueTask<IAllocation?> BeginCreateAsync(RequestContext c, ApiObject obj, CancellationToken cancellationToken) =>
        DeviceClaimRules.AuthorizeAsync(c, DeviceClaimRules.AdminAccess(Spec, obj.As<ResourceClaim>().Spec?.Devices), cancellationToken);

    public override void PrepareForSubresourceUpdate(RequestContext c, string subresource, ApiObject obj, ApiObject old)
    {
        base.PrepareForSubresourceUpdate(c, subresource, obj, old);
        obj.Set(AllocationRules.WithoutDeallocated(obj.As<ResourceClaim>(), old.As<ResourceClaim>().Status));
    }

    public override IEnumerable<FieldError> ValidateSubresourceUpdate(RequestContext c, string subresource, ApiObject obj, ApiObject old)
    {
        FieldErrors errors = [.. SchemaValidator.ValidateStatus(obj.Document, c.Resource.Schema)];
        var claim = obj.As<ResourceClaim>();
        AllocationRules.Check(claim, old.As<ResourceClaim>().Status, errors);
        // The namespace has allowed it only if the spec asks for it.
        if (AllocationRules.AdminAccess(claim.Status) is { } path && DeviceClaimRules.AdminAccess(Spec, claim.Spec?.Devices) is null)
            errors.Forbidden(path, "admin access to devices requires a request for it");
        return errors;
    }

    protected override ResourceClaim Default(ResourceClaim obj) =>
        DeviceClaimRules.Default(obj.Spec) is var spec && ReferenceEquals(spec, obj.Spec) ? obj : obj with { Spec = spec };

    protected override void Validate(RequestContext c, ResourceClaim obj, FieldErrors errors) =>
        DeviceClaimRules.Check(Spec, obj.Spec?.Devices, errors);

    protected override object? SpecOf(ResourceClaim obj) => obj.Spec;
}
