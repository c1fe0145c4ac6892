using MiniKube.Node.Kubelet.Volumes.Claims;
using MiniKube.Node.Kubelet.Volumes.Types.HostPath;

namespace MiniKube.Node.Kubelet.Volumes.Types.Local;

/// <summary>A local PersistentVolume that is backed by a directory or a raw block device of this node.</summary>
/// <param name="isScarce">Whether the disk of a folder has little space left.</param>
public sealed class LocalType(Func<string, bool> isScarce) : IVolumeType
{
    public const string TypeName = "kubernetes.io/local-volume";

    /// <summary>Completes the message with which a full volume is refused.</summary>
    public Func<string, string> Refuse { get; init; } = problem => problem;

    public string Name => TypeName;

    public bool Handles(ResolvedVolume volume) => volume.Persistent?.Spec?.Local is not null && !volume.IsDiskImage;

    public Task<MountedVolume> PublishAsync(VolumeContext context, CancellationToken cancellationToken)
    {
        var source = context.Source;
        var path = source.Persistent!.Spec!.Local!.Path;
        if (!source.IsBlock && !Path.Exists(path))
            throw VolumeException.InStep("MountVolume.NewMounter initialization", source.SpecName, $"path \"{path}\" does not exist");
        HostPathType.Check(path, source.IsBlock ? "BlockDevice" : "Directory");
        if (source.FolderLimit is { } limit && !context.MayBeInUse && isScarce(path)
            && DiskUsage.Of(path, cancellationToken).Bytes is var used && used > limit)
            throw new VolumeException(Refuse($"the volume is full: it contains {used} bytes, and its claim requests {limit}"));
        return Task.FromResult(Publish(context, path, cancellationToken));
    }

    internal static MountedVolume Publish(VolumeContext context, string path, CancellationToken cancellationToken)
    {
        var source = context.Source;
        if (context.FsGroup is { } group && !source.IsBlock && !source.IsReadOnly)
            VolumeOwnership.Apply(path, group,
                context.MayBeInUse ? "OnRootMismatch" : context.Pod.Spec?.SecurityContext?.FsGroupChangePolicy, cancellationToken);
        return new MountedVolume(path, source.IsReadOnly)
        {
            NeedsRelabel = !source.IsReadOnly,
            Meter = source is { IsBlock: false, FolderLimit: null } ? VolumeMeter.OfFileSystem(path) : null,
        };
    }
}
