namespace MiniKube.Node.Kubelet.Volumes.Claims;

/// <summary>Finds what a volume of a pod stands for. A claim leads to the PersistentVolume that is bound to it.</summary>
/// <param name="node">The node, as far as it is known.</param>
public sealed class ClaimResolver(IStorageObjects objects, Func<KubeNode?> node)
{
    /// <exception cref="VolumeException">The claim or its volume cannot be used; the message is Kubernetes' own.</exception>
    /// <exception cref="ObjectUnavailableException">The API server did not answer.</exception>
    public async Task<ResolvedVolume> ResolveAsync(Pod pod, Volume volume, CancellationToken cancellationToken)
    {
        if (PodClaim.Of(pod, volume) is not { } used) return CheckMode(pod, new ResolvedVolume(volume));
        var name = used.Name;
        try
        {
            var claim = await objects.FindAsync<PersistentVolumeClaim>(pod.Namespace, name, cancellationToken)
                ?? throw new VolumeException($"persistentvolumeclaim \"{name}\" not found");
            CheckClaim(pod, used, claim);
            var persistent = await objects.FindAsync<PersistentVolume>(null, claim.Spec!.VolumeName!, cancellationToken)
                ?? throw new VolumeException($"persistentvolume \"{claim.Spec.VolumeName}\" not found");
            CheckVolume(persistent, claim, node());
            // The rest of the object is of no use for mounting, and the record of the volume contains this.
            var origin = persistent.Annotations.Where(a => a.Key == VolumeAnnotations.ProvisionedBy).ToDictionary();
            var source = persistent with { Metadata = new ObjectMeta { Name = persistent.Name, Annotations = origin }, Status = null };
            return CheckMode(pod, new ResolvedVolume(volume, source));
        }
        catch (VolumeException e)
        {
            throw new VolumeException($"error processing PVC {pod.Namespace}/{name}: {e.Message}", e);
        }
    }

    private static void CheckClaim(Pod pod, PodClaim used, PersistentVolumeClaim claim)
    {
        if (!used.IsOwned(claim, pod))
            throw new VolumeException(
                $"PVC {claim.Namespace}/{claim.Name} was not created for pod {pod.Namespace}/{pod.Name} (pod is not owner)");
        if (claim.IsBeingDeleted) throw new VolumeException("PVC is being deleted");
        if (claim.Status?.Phase != "Bound" || string.IsNullOrEmpty(claim.Spec?.VolumeName)) throw new VolumeException("PVC is not bound");
    }

    /// <summary>Users can set the volume name of a claim, but not the claim of a volume, which therefore decides.</summary>
    /// <exception cref="VolumeException">The volume is bound to another claim, or cannot be reached from the node.</exception>
    public static void CheckVolume(PersistentVolume volume, PersistentVolumeClaim claim, KubeNode? node)
    {
        if (volume.Spec?.ClaimRef?.Uid is not { Length: > 0 } owner || owner != claim.Uid)
            throw new VolumeException($"PV {volume.Name} is not bound to the claim: its claimRef.UID is \"{volume.Spec?.ClaimRef?.Uid}\", "
                + $"the claim's UID is \"{claim.Uid}\"");
        if (node is not null && !volume.IsReachableFrom(node))
            throw new VolumeException("no matching NodeSelectorTerms");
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
