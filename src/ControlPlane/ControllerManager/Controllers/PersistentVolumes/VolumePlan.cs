using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.PersistentVolumes;

/// <summary>Decides about a volume: which phase it is in, and what happens to it after its claim is deleted.</summary>
public static class VolumePlan
{
    /// <param name="claim">The claim that the volume names, with the same UID. Null if it does not exist.</param>
    public static BindingPlan For(PersistentVolume volume, PersistentVolumeClaim? claim)
    {
        if (string.IsNullOrEmpty(volume.Spec?.ClaimRef?.Uid)) return Phase(volume, VolumePhase.Available);
        if (claim is null) return Release(volume);
        if (string.IsNullOrEmpty(claim.Spec?.VolumeName)) return BindingPlan.Nothing;
        if (claim.Spec.VolumeName == volume.Name) return Phase(volume, VolumePhase.Bound);

        // The claim got another volume. One that was provisioned for it is not offered to others: a node could lure their pods with it.
        return volume.IsProvisioned ? Release(volume) : Unbind(volume);
    }

    private static BindingPlan Phase(PersistentVolume volume, string phase) => new() { VolumeStatus = volume.ChangePhase(phase) };

    /// <summary>A released volume keeps its claim reference, so that nobody else gets the data. What was provisioned, or belongs to a
    /// CSI driver, is deleted by a provisioner that watches for this phase; others have nobody who could delete or recycle them.</summary>
    private static BindingPlan Release(PersistentVolume volume) => volume.Spec?.PersistentVolumeReclaimPolicy switch
    {
        _ when volume.Status?.Phase == VolumePhase.Failed => BindingPlan.Nothing,
        "Delete" when !volume.IsProvisioned && volume.Spec.HostPath?.Path is { } path
            && !path.Contains("/tmp/", StringComparison.Ordinal) =>
            Fail(volume, "VolumeFailedDelete", $"host_path deleter only supports /tmp/.+ but received provided {path}"),
        "Delete" when !volume.IsProvisioned && volume.Spec.Csi is null => Fail(volume, "VolumeFailedDelete",
            $"error getting deleter volume plugin for volume \"{volume.Name}\": no deletable volume plugin matched"),
        "Recycle" => Fail(volume, "VolumeFailedRecycle", "No recycler plugin found for the volume!"),
        _ => Phase(volume, VolumePhase.Released),
    };

    private static BindingPlan Fail(PersistentVolume volume, string reason, string message) => volume.IsBeingDeleted
        ? Phase(volume, VolumePhase.Released)
        : new BindingPlan
        {
            VolumeStatus = volume.ChangePhase(VolumePhase.Failed, message),
            Event = BindingEvent.Warning(reason, message),
        };

    /// <summary>A reference that the binder wrote is removed. Of one that a user wrote, only the UID is removed.</summary>
    private static BindingPlan Unbind(PersistentVolume volume)
    {
        var annotations = volume.Annotations.Where(a => a.Key != VolumeAnnotations.BoundByController).ToDictionary(StringComparer.Ordinal);
        var byController = annotations.Count < volume.Annotations.Count;
        return new BindingPlan
        {
            Volume = volume with
            {
                Metadata = volume.Metadata! with { Annotations = annotations },
                Spec = volume.Spec! with
                {
                    ClaimRef = byController ? null : volume.Spec.ClaimRef! with { Uid = null, ResourceVersion = null },
                },
            },
            VolumeStatus = volume.ChangePhase(VolumePhase.Available),
        };
    }
}
