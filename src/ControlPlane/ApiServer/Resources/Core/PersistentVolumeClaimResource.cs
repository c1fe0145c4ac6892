using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Resources.Core;

public static class PersistentVolumeClaimResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<PersistentVolumeClaim>(),
        Strategy = new PersistentVolumeClaimStrategy(),
        Printer = new PersistentVolumeClaimTable(),
    };
}

/// <summary>A bound persistent volume claim can only be expanded.</summary>
public sealed class PersistentVolumeClaimStrategy : DefaultingStrategy<PersistentVolumeClaim>
{
    public override IEnumerable<string> Warn(RequestContext c, ApiObject obj)
    {
        PersistentVolumeClaim claim = obj.As<PersistentVolumeClaim>();
        return ClaimRules.Warnings(claim.Annotations).Concat(ClaimRules.Warnings(claim.Spec, "spec"));
    }

    public override IEnumerable<FieldError> ValidateSubresourceUpdate(RequestContext c, string subresource, ApiObject obj, ApiObject old) =>
        ClaimRules.CheckStatus(obj.As<PersistentVolumeClaim>().Status, FieldPath.Of("status"))
            .Concat(CheckClassAnnotation(obj.As<PersistentVolumeClaim>(), old.As<PersistentVolumeClaim>()));

    public override IReadOnlyList<GatedField> GatedFields { get; } = [new("CSIVolumeHealth", "status.healthStatus")];

    public override void DropDisabledFields(RequestContext c, ApiObject obj, ApiObject? old)
    {
        base.DropDisabledFields(c, obj, old);
        PersistentVolumeClaim claim = obj.As<PersistentVolumeClaim>();
        if (claim.Spec is { } spec and not { DataSource: null, DataSourceRef: null })
            obj.Set(claim with { Spec = DataSources.InBothForms(DataSources.Supported(spec, old?.As<PersistentVolumeClaim>().Spec)) });
    }

    protected override PersistentVolumeClaim Default(PersistentVolumeClaim obj) => ClaimRules.WithPhase(obj);

    protected override void Validate(RequestContext c, PersistentVolumeClaim obj, FieldErrors errors) =>
        ClaimRules.Check(obj.Spec ?? new PersistentVolumeClaimSpec(), Spec, errors);

    protected override void ValidateUpdate(RequestContext c, PersistentVolumeClaim obj, PersistentVolumeClaim old, FieldErrors errors)
    {
        Validate(c, obj, errors);
        if (obj.Spec is not { } now || old.Spec is not { } was)
            return;
        errors.AddRange(CheckClassAnnotation(obj, old));
        PersistentVolumeClaimSpec allowed = DataSources.InBothForms(was);
        if (string.IsNullOrEmpty(was.VolumeName))
            allowed = allowed with { VolumeName = now.VolumeName };
        if (was.StorageClassName is null && (!HasAnnotation(old) || now.StorageClassName == old.StorageClass))
            allowed = allowed with { StorageClassName = now.StorageClassName };
        if (old.Status?.Phase == "Bound")
            allowed = allowed with
            {
                Resources = (was.Resources ?? new VolumeResourceRequirements()) with
                {
                    Requests = now.Resources?.Requests,
                },
                VolumeAttributesClassName = now.VolumeAttributesClassName
            };
        if (!JsonEquality.Same(now, allowed))
            errors.Forbidden(Spec,
                "spec is immutable after creation except resources.requests and volumeAttributesClassName for bound claims"
                + InternalValue.Difference(allowed, now));

        // A request that could not be fulfilled may be lowered again. Volumes do not shrink, so it must stay above the capacity.
        if (obj.RequestedStorage < old.RequestedStorage
            && obj.RequestedStorage <= (old.Status?.Capacity?.GetValueOrDefault("storage") ?? default(Quantity)))
            errors.Forbidden(Spec.Child("resources").Child("requests").Child("storage"), "field can not be less than status.capacity");
        errors.Same(FieldPath.Of("volumeMode"), now.VolumeMode, was.VolumeMode);
        if (old.Status?.CurrentVolumeAttributesClassName is not null && now.VolumeAttributesClassName is null or ""
            && now.VolumeAttributesClassName != was.VolumeAttributesClassName)
            errors.Forbidden(Spec.Child("volumeAttributesClassName"),
                $"update to {(now.VolumeAttributesClassName is null ? "nil" : "empty string")} is forbidden "
                + "when status.currentVolumeAttributesClassName is not nil");
    }

    /// <summary>A write to the status can change annotations too, and would otherwise bypass the quota of a class.</summary>
    private static FieldErrors CheckClassAnnotation(PersistentVolumeClaim obj, PersistentVolumeClaim old)
    {
        var errors = new FieldErrors();
        if (obj.StorageClass != old.StorageClass && (HasAnnotation(old) || HasAnnotation(obj)))
            errors.Invalid(FieldPath.Of("metadata", "annotations", VolumeAnnotations.StorageClassBeta), obj.StorageClass,
                FieldErrors.Immutable);
        return errors;
    }

    private static bool HasAnnotation(PersistentVolumeClaim claim) => claim.Annotations.ContainsKey(VolumeAnnotations.StorageClassBeta);
}
