using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.PersistentVolumes;

/// <summary>What the binder writes about a claim, a volume or both, in this order. What is null stays as it is.</summary>
public sealed record BindingPlan
{
    public static readonly BindingPlan Nothing = new();

    /// <summary>The volume with another spec or other annotations.</summary>
    public PersistentVolume? Volume { get; init; }

    /// <summary>The volume with another status.</summary>
    public PersistentVolume? VolumeStatus { get; init; }

    /// <summary>The claim with another spec or other annotations.</summary>
    public PersistentVolumeClaim? Claim { get; init; }

    /// <summary>The claim with another status.</summary>
    public PersistentVolumeClaim? ClaimStatus { get; init; }

    /// <summary>An event about the claim, or about the volume if the plan is made for a volume.</summary>
    public BindingEvent? Event { get; init; }

    /// <summary>Binds a claim and a volume to each other, or completes that. The volume comes first: it can name only one claim, so two
    /// claims that choose the same volume conflict there.</summary>
    public static BindingPlan Bind(PersistentVolumeClaim claim, PersistentVolume volume) => new()
    {
        Volume = Reserve(volume, claim),
        VolumeStatus = volume.ChangePhase(VolumePhase.Bound),
        Claim = Complete(claim, volume),
        ClaimStatus = BoundStatus(claim, volume) is { } status ? claim with { Status = status } : null,
    };

    /// <summary>The capacity is copied only once, because afterwards it tells how far a resize has come.</summary>
    private static PersistentVolumeClaimStatus? BoundStatus(PersistentVolumeClaim claim, PersistentVolume volume)
    {
        var status = claim.Status ?? new PersistentVolumeClaimStatus();
        var modes = volume.Spec?.AccessModes;
        if (status.Phase == "Bound")
            return (status.AccessModes ?? []).SequenceEqual(modes ?? []) ? null : status with { AccessModes = modes };
        var beforeResize = volume.Annotations.GetValueOrDefault("volume.alpha.kubernetes.io/pre-resize-capacity", "");
        return status with
        {
            Phase = "Bound",
            AccessModes = modes,
            Capacity = Quantity.TryParse(beforeResize, out var size)
                ? new Dictionary<string, Quantity>(StringComparer.Ordinal) { ["storage"] = size }
                : volume.Spec?.Capacity,
            CurrentVolumeAttributesClassName = volume.Spec?.VolumeAttributesClassName,
        };
    }

    private static PersistentVolume? Reserve(PersistentVolume volume, PersistentVolumeClaim claim)
    {
        if (volume.Spec?.ClaimRef?.Uid == claim.Uid) return null;
        var reserved = volume with
        {
            Spec = volume.Spec! with
            {
                ClaimRef = ObjectReferences.To(claim),
            },
        };
        return volume.Spec.ClaimRef is null
            ? reserved with { Metadata = volume.Metadata.Annotate((VolumeAnnotations.BoundByController, "yes")) }
            : reserved;
    }

    private static PersistentVolumeClaim? Complete(PersistentVolumeClaim claim, PersistentVolume volume)
    {
        if (claim.IsFullyBound) return null;
        var completed = claim with { Metadata = claim.Metadata.Annotate((VolumeAnnotations.BindCompleted, "yes")) };
        return string.IsNullOrEmpty(claim.Spec?.VolumeName)
            ? completed with
            {
                Metadata = completed.Metadata.Annotate((VolumeAnnotations.BoundByController, "yes")),
                Spec = claim.Spec! with { VolumeName = volume.Name },
            }
            : completed;
    }
}

public sealed record BindingEvent(string Type, string Reason, string Message)
{
    public static BindingEvent Normal(string reason, string message) => new("Normal", reason, message);

    public static BindingEvent Warning(string reason, string message) => new("Warning", reason, message);
}

internal static class VolumePhase
{
    public const string Available = "Available";
    public const string Bound = "Bound";
    public const string Released = "Released";
    public const string Failed = "Failed";

    /// <summary>The volume in another phase, or null if it is in this phase already.</summary>
    /// <param name="message">Why it is in this phase, if that needs an explanation.</param>
    public static PersistentVolume? ChangePhase(this PersistentVolume volume, string phase, string? message = null) =>
        volume.Status?.Phase == phase ? null : volume with
        {
            Status = (volume.Status ?? new PersistentVolumeStatus()) with { Phase = phase, Message = message, Reason = null },
        };
}

internal static class MetadataAnnotations
{
    public static ObjectMeta Annotate(this ObjectMeta? metadata, params ReadOnlySpan<(string Key, string Value)> annotations)
    {
        var all = new Dictionary<string, string>(metadata?.Annotations ?? new Dictionary<string, string>(), StringComparer.Ordinal);
        foreach (var (key, value) in annotations) all[key] = value;
        return (metadata ?? new ObjectMeta()) with { Annotations = all };
    }
}
