using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Volumes.Claims;
using MiniKube.Node.Kubelet.Volumes.State;
using MiniKube.Node.Kubelet.Volumes.Types.HostPath;

namespace MiniKube.Node.Kubelet.Volumes.Types.Local;

/// <summary>A disk or partition of this node that pods use as a file system. It is formatted only if it has no signature of any kind.
/// </summary>
public sealed class DiskType(KubeletPaths paths) : IVolumeType
{
    public string Name => "mk.dev/disk";

    public bool SupportsMountOptions => true;

    public bool Handles(ResolvedVolume volume) =>
        !volume.IsBlock && volume.Persistent?.Spec?.Local is { } local && HostPathType.KindOf(local.Path) == InodeKind.BlockDevice;

    public Task StageAsync(VolumeContext context, CancellationToken cancellationToken)
    {
        var spec = context.Source.Persistent!.Spec!;
        var target = paths.DiskStaging(context.Source.SpecName);
        KubeletPaths.MakePrivate(Path.GetDirectoryName(target)!);
        Directory.CreateDirectory(target);
        return NodeScript.RunAsync("mount-disk.sh", Path.GetFullPath(spec.Local!.Path), target,
            spec.Local.FsType is { Length: > 0 } t ? t : "ext4",
            string.Join(',', ["defaults", .. spec.MountOptions ?? []]), context.Source.IsReadOnly ? "ro" : "rw");
    }

    public Task<MountedVolume> PublishAsync(VolumeContext context, CancellationToken cancellationToken) =>
        Task.FromResult(LocalType.Publish(context, paths.DiskStaging(context.Source.SpecName), cancellationToken));

    public Task UnstageAsync(VolumeRecord record, CancellationToken cancellationToken)
    {
        VolumeFolders.RemoveMountPoint(paths.DiskStaging(record.Source.SpecName));
        return Task.CompletedTask;
    }
}
