using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Resources;
using MiniKube.Node.Kubelet.Volumes.Claims;
using MiniKube.Node.Kubelet.Volumes.State;

namespace MiniKube.Node.Kubelet.Volumes.Types.EmptyDir;

/// <summary>A folder on the node's disk, in memory or in huge pages, that lives as long as the pod.</summary>
public sealed class EmptyDirType(KubeletPaths paths) : IVolumeType
{
    private const UnixFileMode Everyone = (UnixFileMode)0b111_111_111;

    public string Name => "kubernetes.io/empty-dir";

    public bool Handles(ResolvedVolume volume) => volume.Volume.EmptyDir is not null;

    // Containers may change the owner and the mode later, so they are only set on a folder that does not have its name yet.
    public Task<MountedVolume> PublishAsync(VolumeContext context, CancellationToken cancellationToken)
    {
        var source = context.Source.Volume.EmptyDir!;
        var folder = paths.EmptyDir(context.Pod.Uid, context.Source.Name);
        var mode = context.FsGroup is null ? Everyone : Everyone | UnixFileMode.SetGroup;
        switch (source.Medium)
        {
            case null or "" when !Directory.Exists(folder):
                var unfinished = folder + ".new";
                Directory.CreateDirectory(unfinished);
                if (context.FsGroup is { } group) Posix.ChangeOwner(unfinished, -1, group);
                File.SetUnixFileMode(unfinished, mode);
                Directory.Move(unfinished, folder);
                break;
            case "Memory" when !Posix.IsMountPoint(folder):
                Directory.CreateDirectory(folder);
                var size = MemorySize(context.Pod, source, context.Facts.Allocatable);
                Posix.MountMemory(folder, size, mode | UnixFileMode.StickyBit, context.FsGroup ?? 0); // as in Kubernetes
                break;
            case { } medium when medium.Split('-')[0] == "HugePages":
                var pageSize = PageSize(context.Pod, medium);
                Directory.CreateDirectory(folder);
                if (Posix.IsMountPoint(folder)) break;
                Posix.MountHugePages(folder, pageSize, Everyone, context.FsGroup ?? 0);
                File.SetUnixFileMode(folder, mode); // the mount option ignores the setgid bit
                break;
            case not (null or "" or "Memory"):
                throw new VolumeException($"unknown storage medium \"{source.Medium}\"");
        }
        // The volumes of a pod with a disk of its own are on that disk.
        var standard = paths.Volume(context.Pod.Uid, Name, context.Source.Name);
        if (standard != folder) StandardVolumePaths.LinkWithinPod(Path.GetDirectoryName(standard)!, Path.GetDirectoryName(folder)!);
        return Task.FromResult(new MountedVolume(folder) { NeedsRelabel = true });
    }

    public Task UnpublishAsync(VolumeRecord record, CancellationToken cancellationToken)
    {
        var folder = paths.EmptyDir(record.PodUid, record.Name);
        VolumeFolders.Remove(folder);
        VolumeFolders.Remove(folder + ".new");
        return Task.CompletedTask;
    }

    /// <summary>The least of the node's allocatable memory, the pod's memory limit and the volume's own; 0 if there is none.</summary>
    internal static long MemorySize(Pod pod, EmptyDirVolumeSource source, IReadOnlyDictionary<string, Quantity> allocatable)
    {
        long?[] limits =
        [
            Amount.Units(allocatable, "memory"), CgroupLimits.ForPod(pod).MemoryBytes, source.SizeLimit is { } own ? Amount.Units(own) : 0,
        ];
        return limits.Where(limit => limit > 0).Min() ?? 0;
    }

    /// <summary>The size that the medium names, or the only one that the pod requests.</summary>
    internal static long PageSize(Pod pod, string medium)
    {
        var sizes = HugePages.In(PodResources.Requests(pod)).Bytes.Keys;
        if (medium.Split('-', 2) is [_, var named]) sizes = sizes.Where(size => size == HugePages.SizeOf(named));
        return sizes.ToList() switch
        {
            [var size] => size,
            [] => throw new VolumeException(
                $"medium {medium}: hugePages storage requested, but there is no resource request for huge pages"),
            _ => throw new VolumeException($"medium: {medium} can't be used if container requests multiple huge page sizes"),
        };
    }
}
