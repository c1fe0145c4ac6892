using System.Globalization;

namespace MiniKube.Node.Kubelet.Volumes.Claims;

/// <summary>Finds what a volume of a pod stands for. A claim leads to the PersistentVolume that is bound to it.</summary>
/// <param name="node">The node, as far as it is known.</param>
public sealed class ClaimResolver(IStorageObjects objects, Func<KubeNode?> node)
{
    private const string GroupAnnotation = "pv.beta.kubernetes.io/gid";

    /// <exception cref="VolumeException">The claim or its volume cannot be used; the message is Kubernetes' own.</exception>
    /// <exception cref="ObjectUnavailableException">The API server did not answer.</exception>
    public async Task<ResolvedVolume> ResolveAsync(Pod pod, Volume volume, CancellationToken cancellationToken)
    {
        if (PodClaim.Of(pod, volume) is not { } used) return CheckMode(pod, new ResolvedVolume(volume));
        var persistent = await FindBoundVolumeAsync(pod, used, cancellationToken);
        // The rest of the object is of no use for mounting, and the record of the volume contains this.
        var kept = persistent.Annotations.Where(a => a.Key is VolumeAnnotations.ProvisionedBy or GroupAnnotation).ToDictionary();
        var source = persistent with { Metadata = new ObjectMeta { Name = persistent.Name, Annotations = kept }, Status = null };
        var resolved = CheckMode(pod, new ResolvedVolume(volume, source));
        if (node() is { } here && !persistent.IsReachableFrom(here))
            throw VolumeException.InStep("MountVolume.NodeAffinity check", persistent.Name, "no matching NodeSelectorTerms");
        return resolved;
    }

    /// <summary>The supplemental group that a PersistentVolume gives to the containers of its pods, if any.</summary>
    internal static long? GroupOf(ResolvedVolume volume) =>
        int.TryParse(volume.Persistent?.Annotations.GetValueOrDefault(GroupAnnotation), NumberStyles.None, CultureInfo.InvariantCulture,
            out var group) ? group : null;

    private async Task<PersistentVolume> FindBoundVolumeAsync(Pod pod, PodClaim used, CancellationToken cancellationToken)
    {
        try
        {
            var claim = await objects.FindAsync<PersistentVolumeClaim>(pod.Namespace, used.Name, cancellationToken)
                ?? throw new VolumeException($"failed to fetch PVC from API server: persistentvolumeclaims \"{used.Name}\" not found");
            CheckClaim(pod, used, claim);
            var name = claim.Spec!.VolumeName!;
            var persistent = await objects.FindAsync<PersistentVolume>(null, name, cancellationToken)
                ?? throw new VolumeException($"failed to fetch PV {name} from API server: persistentvolumes \"{name}\" not found");
            CheckVolume(persistent, claim);
            return persistent;
        }
        catch (VolumeException e)
        {
            throw new VolumeException($"error processing PVC {pod.Namespace}/{used.Name}: {e.Message}", e);
        }
    }

    private static void CheckClaim(Pod pod, PodClaim used, PersistentVolumeClaim claim)
    {
        if (!used.IsOwned(claim, pod))
            throw new VolumeException(
                $"PVC {claim.Namespace}/{claim.Name} was not created for pod {pod.Namespace}/{pod.Name} (pod is not owner)");
        // The finalizer keeps the claim for as long as a scheduled pod uses it.
        if (claim.IsBeingDeleted && claim.Metadata?.Finalizers?.Contains(ProtectionFinalizers.Claim) != true)
            throw new VolumeException("PVC is being deleted");
        if (claim.Status?.Phase != "Bound" || string.IsNullOrEmpty(claim.Spec?.VolumeName)) throw new VolumeException("PVC is not bound");
    }

    /// <summary>Users can set the volume name of a claim, but not the claim of a volume, which therefore decides.</summary>
    /// <exception cref="VolumeException">The volume is not bound to the claim.</exception>
    public static void CheckVolume(PersistentVolume volume, PersistentVolumeClaim claim)
    {
        if (volume.Spec?.ClaimRef is not { } owner)
            throw new VolumeException(
                $"found PV object {volume.Name} but it has a nil pv.Spec.ClaimRef indicating it is not yet bound to the claim");
        if (string.IsNullOrEmpty(owner.Uid) || owner.Uid != claim.Uid)
            throw new VolumeException(
                $"found PV object {volume.Name} but its pv.Spec.ClaimRef.UID {owner.Uid} does not point to claim.UID {claim.Uid}");
    }

    /// <summary>Given a folder as a device, the runtime allows every device that a container has created in it.</summary>
    private static ResolvedVolume CheckMode(Pod pod, ResolvedVolume volume)
    {
        var containers = pod.Spec.AllContainers().ToArray();
        if (volume.IsBlock && containers.Any(c => c.VolumeMounts?.Any(m => m.Name == volume.Name) == true))
            throw new VolumeException($"volume {volume.Name} has volumeMode Block, but is specified in volumeMounts");
        if (!volume.IsBlock && containers.Any(c => c.VolumeDevices?.Any(d => d.Name == volume.Name) == true))
            throw new VolumeException($"volume {volume.Name} has volumeMode Filesystem, but is specified in volumeDevices");
        return volume;
    }
}
