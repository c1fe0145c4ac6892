using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.Scheduler.Plugins.Volumes;

/// <summary>How far the volume binder and the provisioners are with a plan that was written.</summary>
internal sealed class VolumeProgress(StorageSnapshot storage, VolumePlan plan)
{
    /// <summary>Whether all claims of the plan are bound.</summary>
    /// <exception cref="VolumeBindingException">They never will be.</exception>
    public bool IsComplete() => plan.Reserved.All(IsTaken) && plan.Provisioned.All(IsProvisioned);

    private bool IsTaken(PersistentVolume reserved)
    {
        var volume = storage.Volumes.Reported.GetValueOrDefault(reserved.Name)
            ?? throw new VolumeBindingException($"failed to check binding: persistentvolume \"{reserved.Name}\" not found");
        var claim = reserved.Spec!.ClaimRef!;
        if (Reported(claim.Namespace, claim.Name).IsFullyBound) return true;

        // A volume of the same version is not always one that is still to be written: it may have been reserved for the claim before.
        return volume.ResourceVersion == reserved.ResourceVersion || volume.Spec?.ClaimRef is { Uid: { Length: > 0 } }
            ? false
            : throw new VolumeBindingException($"ClaimRef got reset for pv \"{volume.Name}\"");
    }

    private bool IsProvisioned(PersistentVolumeClaim asked)
    {
        var claim = Reported(asked.Namespace, asked.Name);
        if (claim.ResourceVersion == asked.ResourceVersion) return false;

        // A provisioner that cannot create a volume for the node removes the annotation, so that another node is chosen.
        if (claim.Annotations.GetValueOrDefault(VolumeAnnotations.SelectedNode) != plan.Node.Name)
            throw new VolumeBindingException($"provisioning failed for PVC \"{claim.Name}\"");
        if (!claim.IsFullyBound || storage.Volumes.Reported.GetValueOrDefault(claim.Spec!.VolumeName!) is not { } volume) return false;
        return volume.IsReachableFrom(plan.Node)
            ? true
            : throw new VolumeBindingException($"pv \"{volume.Name}\" node affinity doesn't match node \"{plan.Node.Name}\"");
    }

    private PersistentVolumeClaim Reported(string? ns, string? name) => storage.Claims.Reported.GetValueOrDefault($"{ns}/{name}")
        ?? throw new VolumeBindingException($"failed to check binding: persistentvolumeclaim \"{name}\" not found");
}

/// <summary>The volumes of a pod cannot be bound. The message says why.</summary>
public sealed class VolumeBindingException(string message) : Exception(message);
