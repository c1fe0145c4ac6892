using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Volumes.Claims;
using MiniKube.Node.Kubelet.Volumes.State;

namespace MiniKube.Node.Kubelet.Volumes.Types;

/// <summary>What a volume type may know while it prepares one volume for one pod.</summary>
public sealed record VolumeContext(Pod Pod, ResolvedVolume Source, PodFacts Facts)
{
    /// <summary>The group that gets to use the volume, or null.</summary>
    public long? FsGroup => Pod.Spec?.SecurityContext?.FsGroup;

    public DateTimeOffset Now { get; init; }

    /// <summary>Whether the pod may have the volume already: this or an earlier kubelet has begun to set it up before.</summary>
    public bool MayBeInUse { get; init; }
}

/// <summary>One type of volume. Every step may be repeated, and undone whether it was made, half made or not made at all, because after
/// a failure or a restart nobody knows. <c>VolumeTypeSuite</c> in the tests checks that. <see cref="VolumeTypes"/> lists all types.</summary>
public interface IVolumeType
{
    /// <summary>The name in records and folders, such as <c>kubernetes.io/empty-dir</c>. It must never change.</summary>
    string Name { get; }

    bool Handles(ResolvedVolume volume);

    /// <summary>Whether the mount options of a PersistentVolume have an effect. If not, a volume that has some is refused.</summary>
    bool SupportsMountOptions => false;

    /// <summary>What pods of the node share when they use this volume; null if each pod has its own.</summary>
    string? DeviceOf(ResolvedVolume volume) => volume.Persistent is { } persistent ? $"{Name}/{persistent.Name}" : null;

    /// <summary>Prepares the device for all pods of the node, after it has been attached. Only called if there is one.</summary>
    /// <exception cref="VolumeException">It cannot be prepared.</exception>
    /// <exception cref="ObjectUnavailableException">A referenced object cannot be read now.</exception>
    Task StageAsync(VolumeContext context, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Gives the volume to the pod, and brings its content to what the API says now.</summary>
    /// <inheritdoc cref="StageAsync"/>
    Task<MountedVolume> PublishAsync(VolumeContext context, CancellationToken cancellationToken);

    /// <summary>Takes the volume from the pod and leaves nothing of it.</summary>
    /// <exception cref="VolumeException">It is still in use, or its driver does not answer.</exception>
    Task UnpublishAsync(VolumeRecord record, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Undoes <see cref="StageAsync"/>, when no pod uses the device any more.</summary>
    /// <inheritdoc cref="UnpublishAsync"/>
    Task UnstageAsync(VolumeRecord record, CancellationToken cancellationToken) => Task.CompletedTask;
}
