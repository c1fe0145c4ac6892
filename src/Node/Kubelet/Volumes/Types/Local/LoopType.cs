using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using MiniKube.Node.Kubelet.Resources;
using MiniKube.Node.Kubelet.Volumes.Claims;
using MiniKube.Node.Kubelet.Volumes.State;
using MiniKube.Node.Kubelet.Volumes.Types.HostPath;

namespace MiniKube.Node.Kubelet.Volumes.Types.Local;

/// <summary>A local volume whose size the kernel enforces: an ext4 file system in a sparse file in the volume's folder. Pods get its
/// subfolder <c>data</c>, because some databases refuse a folder that contains <c>lost+found</c>.</summary>
public sealed class LoopType(KubeletPaths paths) : IVolumeType
{
    private const long MinimumBytes = 1 << 20;

    /// <summary>The image is renamed only after formatting, so an existing one is never reformatted. The lock guards against a script left
    /// running by a killed kubelet. mount(8) reuses the image's loop device, and the kernel frees it with the last mount.
    /// A node in a container has to create the device files.
    /// <para>A pod can keep a deleted volume open, and no quota counts its space. So the image is mounted through a link that is named
    /// after the namespace and the node's folder for volumes. The namespace gets no further mounts there until
    /// the space is free.</para></summary>
    private const string Mount = """
        set -e
        cd "$1"; size=$2 target=$3 link=used-by-$4-$(dirname "$1" | md5sum | cut -c 1-8).img
        exec 9<.; flock 9
        if [ ! -e disk.img ]; then
          rm -f disk.new; truncate -s "$size" disk.new; chmod 600 disk.new
          output=$(mkfs.ext4 -q -m 0 -E lazy_journal_init disk.new 2>&1) || { echo "$output" >&2; exit 1; }
          mv disk.new disk.img; sync .
        fi
        if [ "$(stat -c %d "$target")" = "$(stat -c %d "$target/..")" ]; then # not mounted
          if grep -qsF "/$link (deleted)" /sys/block/loop*/loop/backing_file; then
            echo "a deleted volume of this namespace is still in use" >&2; exit 1
          fi
          [ -e "$link" ] || ln disk.img "$link"
          [ -e /dev/loop-control ] || mknod -m 600 /dev/loop-control c 10 237 || true
          free=$(losetup --find); free=${free%% *}
          [ -e "$free" ] || mknod -m 600 "$free" b 7 "${free#/dev/loop}"
          mount -t ext4 -o loop,nodev,nosuid "$link" "$target"
        fi
        umask 0; mkdir -p "$target/data"
        """;

    public string Name => "mk.dev/loop";

    public bool Handles(ResolvedVolume volume) => volume.IsDiskImage;

    public async Task StageAsync(VolumeContext context, CancellationToken cancellationToken)
    {
        var spec = context.Source.Persistent!.Spec!;
        var target = paths.LoopStaging(context.Source.SpecName);
        var size = Math.Max(MinimumBytes, Amount.Units(spec.Capacity, "storage") ?? 0).ToString(CultureInfo.InvariantCulture);
        KubeletPaths.MakePrivate(Path.GetDirectoryName(target)!);
        Directory.CreateDirectory(target);
        var start = new ProcessStartInfo("sh", ["-c", Mount, "mount", spec.Local!.Path, size, target, context.Pod.Namespace])
        {
            RedirectStandardError = true,
        };
        try
        {
            // Not cancelled, or the script could mount the volume after it has been unstaged.
            using var process = Process.Start(start)!;
            var error = await process.StandardError.ReadToEndAsync(CancellationToken.None);
            await process.WaitForExitAsync(CancellationToken.None);
            if (process.ExitCode != 0) throw new VolumeException($"cannot mount the volume on a loop device: {error.Trim()}");
        }
        catch (Win32Exception e)
        {
            throw new VolumeException(e.Message, e);
        }
    }

    public Task<MountedVolume> PublishAsync(VolumeContext context, CancellationToken cancellationToken) => Task.FromResult(
        LocalType.Publish(context, HostPathType.Check(Path.Combine(paths.LoopStaging(context.Source.SpecName), "data"), "Directory")));

    public Task UnstageAsync(VolumeRecord record, CancellationToken cancellationToken)
    {
        var target = paths.LoopStaging(record.Source.SpecName);
        VolumeFolders.Unmount(target);
        if (Directory.Exists(target)) Directory.Delete(target);
        return Task.CompletedTask;
    }
}
