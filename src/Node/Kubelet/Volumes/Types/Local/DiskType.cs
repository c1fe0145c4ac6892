using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Volumes.Claims;
using MiniKube.Node.Kubelet.Volumes.State;
using MiniKube.Node.Kubelet.Volumes.Types.HostPath;

namespace MiniKube.Node.Kubelet.Volumes.Types.Local;

/// <summary>A disk or partition of this node that pods use as a file system. It is formatted only if it has no signature of any kind.
/// </summary>
public sealed class DiskType(KubeletPaths paths) : IVolumeType
{
    /// <summary>The lock guards against a script left running by a killed kubelet. <c>blkid</c> exits with 2 both for a blank disk and for
    /// one that it cannot read. <c>fsck</c> sets bit 4 if errors remain.</summary>
    private const string Mount = """
        disk=$1 target=$2 type=$3 options=$4 access=$5
        exec 9<"$disk"; flock 9
        ! mountpoint -q "$target" || exit 0
        code=0; blkid --probe "$disk" >/dev/null || code=$?
        if [ $code = 2 ]; then
          head -c 1M "$disk" >/dev/null
          [ "$access" = rw ] || { echo "cannot mount unformatted disk $disk as it is read-only" >&2; exit 1; }
          case $type in ext?) "mkfs.$type" -q -m 0 "$disk" ;; *) "mkfs.$type" "$disk" ;; esac </dev/null >&2
        elif [ $code != 0 ]; then
          echo "blkid cannot tell what is on $disk (exit code $code)" >&2; exit 1
        elif [ "$access" = rw ] && command -v "fsck.$type" >/dev/null; then
          code=0; output=$("fsck.$type" -a "$disk" 2>&1) || code=$?
          [ $((code & 4)) = 0 ] || { echo "fsck found errors on $disk but could not correct them: $output" >&2; exit 1; }
        fi
        mount -t "$type" -o "$options" "$disk" "$target"
        """;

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
        return NodeScript.RunAsync(Mount, Path.GetFullPath(spec.Local!.Path), target, spec.Local.FsType is { Length: > 0 } t ? t : "ext4",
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
