using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Volumes;
using MiniKube.Node.Kubelet.Volumes.Claims;
using MiniKube.Node.Kubelet.Volumes.State;
using MiniKube.Node.Kubelet.Volumes.Types;
using MiniKube.Node.Kubelet.Volumes.Types.HostPath;
using MiniKube.Node.Kubelet.Volumes.Types.Local;

namespace MiniKube.Node.Kubelet.Protections.PodDisks;

/// <summary>A local volume whose size the kernel enforces: an ext4 file system in a sparse file in the volume's folder. Pods get its
/// subfolder <c>data</c>, because some databases refuse a folder that contains <c>lost+found</c>.</summary>
public sealed class LoopType(KubeletPaths paths) : IVolumeType
{
    private const long MinimumBytes = 1 << 20;

    public string Name => "mk.dev/loop";

    public bool Handles(ResolvedVolume volume) => volume.IsDiskImage;

    public async Task StageAsync(VolumeContext context, CancellationToken cancellationToken)
    {
        var spec = context.Source.Persistent!.Spec!;
        var target = paths.LoopStaging(context.Source.SpecName);
        var size = Math.Max(MinimumBytes, Amount.Units(spec.Capacity, "storage") ?? 0);
        KubeletPaths.MakePrivate(Path.GetDirectoryName(target)!);
        try
        {
            await new DiskImage(spec.Local!.Path, size, context.Pod.Namespace).MountPersistentAsync(target);
        }
        catch (IOException e)
        {
            throw new VolumeException($"cannot mount the volume on a loop device: {e.Message}", e);
        }
    }

    public Task<MountedVolume> PublishAsync(VolumeContext context, CancellationToken cancellationToken) => Task.FromResult(
        LocalType.Publish(context, HostPathType.Check(Path.Combine(paths.LoopStaging(context.Source.SpecName), "data"), "Directory"),
            cancellationToken));

    public Task UnstageAsync(VolumeRecord record, CancellationToken cancellationToken)
    {
        VolumeFolders.RemoveMountPoint(paths.LoopStaging(record.Source.SpecName));
        return Task.CompletedTask;
    }
}
