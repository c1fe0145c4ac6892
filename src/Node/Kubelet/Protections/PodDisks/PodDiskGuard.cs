using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Limits;
using MiniKube.Node.Kubelet.Eviction;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Volumes;

namespace MiniKube.Node.Kubelet.Protections.PodDisks;

/// <summary>Makes the kernel enforce a pod's limit for ephemeral storage: everything that the pod can write to, except for its logs, is on
/// a file system of its own. That is removed with the pod's folder.</summary>
/// <param name="findLayer">Returns the upper folder of a container's overlay, given its ID; null with another snapshotter.</param>
public sealed class PodDiskGuard(KubeletPaths paths, IEventRecorder events, Func<string, CancellationToken, Task<string?>> findLayer)
    : IPodGuard
{
    public static readonly Limit Size = new("pod-disk", 16 << 20, "bytes")
    {
        IsForTenants = true,
        Amount = "the pod's limit, plus an eighth and 16 MiB",
        Rule = "If all containers of a pod have a limit for ephemeral storage, their writable layers and emptyDir volumes are on a file "
            + "system of this size, with an inode for each 4 KiB. A pod that exceeds its limit is evicted, but a fast writer gets "
            + "ENOSPC first.",
        InKubernetes = "The limit is enforced only by eviction.",
    };

    public static readonly Limit Leftovers = new("disks-of-deleted-pods", 256, "disks")
    {
        IsForTenants = true,
        Rule = "The disks of a namespace's finished pods that are still open or mounted on a node. Above it, its new pods with limits "
            + "for ephemeral storage wait. They also wait until the disk of a pod that was deleted by force has been removed.",
        InKubernetes = "Pods have no disks of their own.",
    };

    private const string Resource = "ephemeral-storage";
    private const long SpareBytes = 16 << 20;

    /// <summary>A file on ext4 must be smaller than 16 TiB.</summary>
    private const long LargestLimit = 8L << 40;

    private readonly Lock _gate = new();
    private Task<string?>? _probe;

    /// <summary>If false, no new pod gets a disk. A pod that already has one keeps it.</summary>
    public bool MultiTenant { get; init; } = true;

    /// <summary>Returns the pods that are gone from the API server, but not yet from this node.</summary>
    public Func<IEnumerable<Pod>> RemovedPods { get; init; } = () => [];

    /// <summary>The pod's limit in bytes; null unless all containers have one. Ephemeral containers cannot have limits.
    /// Also null for a critical pod: it is never evicted, so it would be stuck with a full disk.</summary>
    public static long? LimitOf(Pod pod) =>
        !EvictionPlan.IsCritical(pod) && pod.Spec is { } spec && (spec.Containers ?? []).Concat(spec.InitContainers ?? [])
            .All(c => c.Resources?.Limits?.ContainsKey(Resource) == true)
            ? Amount.Units(PodResources.Limits(spec), Resource)
            : null;

    Task IPodGuard.PreSetUpVolumesAsync(Pod pod) => SetUpAsync(pod);

    /// <summary>Removes the layer of the previous instance, which may have filled the pod's disk.</summary>
    Task IPodGuard.PreConfigureContainerAsync(Pod pod, string container, string image, CancellationToken cancellationToken)
    {
        FolderRemoval.Remove(paths.Layer(pod.Uid, container));
        return Task.CompletedTask;
    }

    Task IPodGuard.PreStartContainerAsync(Pod pod, string container, string id, CancellationToken cancellationToken) =>
        MoveLayerAsync(pod, container, id, cancellationToken);

    /// <summary>New pods may be waiting for this, so it must not depend on a volume that cannot be unmounted.</summary>
    Task IPodGuard.PreTearDownVolumesAsync(string podUid) => DiskImage.DiscardAsync(paths.Pod(podUid), paths.PodDisk(podUid));

    /// <summary>Mounts the pod's disk, if it gets one. Must be called before anything is written to the pod's folder. Idempotent.</summary>
    /// <exception cref="VolumeException">It cannot be mounted now, and the pod must wait.</exception>
    public async Task SetUpAsync(Pod pod)
    {
        var (folder, disk) = (paths.Pod(pod.Uid), paths.PodDisk(pod.Uid));
        if (LimitOf(pod) is not { } limit || Posix.IsMountPoint(disk)) return;
        var isNew = !Directory.Exists(disk);
        if (isNew && !MultiTenant) return;
        // The pod has started without a disk, for example under an older kubelet.
        if (isNew && Directory.Exists(folder) && Directory.EnumerateFileSystemEntries(folder).Any()) return;
        try
        {
            if (isNew && await FindObstacleAsync() is { } obstacle) Warn(pod, $"the node cannot mount disk images: {obstacle}");
            else await MountAsync(pod, Math.Min(limit, Math.Min(LargestLimit, new DriveInfo(paths.Root).TotalSize)));
        }
        catch (IOException e)
        {
            var problem = $"cannot mount the pod's ephemeral storage: {e.Message}";
            var isLimit = e.Message.Contains("too many finished pods", StringComparison.Ordinal);
            throw new VolumeException(isLimit ? Leftovers.Refuse(problem) : problem, e);
        }
    }

    /// <summary>Moves the writable layer of a container that has not started yet to the pod's disk, if there is one.</summary>
    /// <exception cref="IOException">It cannot be moved, and the container must not start.</exception>
    /// <exception cref="VolumeException">The runtime did not answer, and the container must not start.</exception>
    public async Task MoveLayerAsync(Pod pod, string container, string id, CancellationToken cancellationToken)
    {
        if (!Directory.Exists(paths.PodDisk(pod.Uid))) return;
        if (await findLayer(id, cancellationToken) is { } upper)
            await NodeScript.RunAsync("move-layer.sh", Path.GetDirectoryName(upper)!, paths.Layer(pod.Uid, container));
        else Warn(pod, "the runtime does not use containerd's overlayfs snapshotter");
    }

    private async Task MountAsync(Pod pod, long limit)
    {
        // No quota counts these pods, so a tenant could get many disks by creating pods and deleting them by force.
        if (RemovedPods().FirstOrDefault(p => p.Namespace == pod.Namespace && DiskImage.Exists(paths.Pod(p.Uid))) is { } removed)
            throw new VolumeException(Leftovers.Refuse($"waiting for the deleted pod {removed.Name} to release its ephemeral storage"));
        // Inodes take a sixteenth. The rest lets the pod exceed its limit, so that it is evicted as in Kubernetes.
        var image = new DiskImage(paths.Pod(pod.Uid), limit + (limit / 8) + SpareBytes, pod.Namespace);
        if (DiskImage.Exists(image.Folder) && !await image.TryRepairAsync(paths.PodDisk(pod.Uid)))
            events.Event(pod, "Warning", "EphemeralStorageLost", "The pod's ephemeral storage was corrupt and is now empty");
        await image.MountEphemeralAsync(paths.PodDisk(pod.Uid));
    }

    /// <summary>Returns why the node cannot mount disk images, or null. Success is final, so that a tenant cannot escape its limit by
    /// making mounts fail. A failed probe is repeated.</summary>
    private Task<string?> FindObstacleAsync()
    {
        lock (_gate)
        {
            if (_probe is null or { IsFaulted: true } or { IsCompletedSuccessfully: true, Result: not null }) _probe = Task.Run(ProbeAsync);
            return _probe;
        }
    }

    /// <summary>The image is in memory, so that a full disk does not look like a node without loop devices.</summary>
    private async Task<string?> ProbeAsync()
    {
        // After a restart of the kubelet, tenants are already running and could disturb the probe.
        if (Posix.MountsBelow(paths.Pods).Any(IsPodDisk)) return null;
        Directory.CreateDirectory(paths.DiskProbe);
        try
        {
            Posix.MountMemory(paths.DiskProbe, 0, KubeletPaths.PrivateFolder, 0);
            await new DiskImage(paths.DiskProbe, SpareBytes, "probe").MountEphemeralAsync(Path.Combine(paths.DiskProbe, "disk"));
            return null;
        }
        catch (IOException e)
        {
            return e.Message;
        }
        finally
        {
            VolumeFolders.Unmount(paths.DiskProbe);
        }
    }

    private bool IsPodDisk(string path) => Path.GetRelativePath(paths.Pods, path).Split('/') is [var uid, _] && path == paths.PodDisk(uid);

    private void Warn(Pod pod, string reason) =>
        events.Event(pod, "Warning", "StorageLimitNotEnforced", $"The {Resource} limit is enforced only by eviction: {reason}");
}
