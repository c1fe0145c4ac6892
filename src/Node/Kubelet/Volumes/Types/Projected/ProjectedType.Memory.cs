using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Volumes.Types.Projected;

// A deleted file takes space for as long as a process has it open, and no pod's cgroup is charged for what the kubelet has written.
// So each pod gets its own tmpfs, whose usage includes such files.
public sealed partial class ProjectedType
{
    /// <summary>The room for renewing tokens while other updates are refused.</summary>
    private const long TokenBytes = 1 << 20;

    private const long InodeBytes = 1024;

    /// <summary>How much the deleted pods of a namespace may leave in open files, and the least that one of them counts as.</summary>
    private const long MaxLeftoverBytes = 32 << 20, MinLeftoverBytes = 1 << 20;

    private readonly Lock _gate = new();

    /// <summary>The file systems whose volumes have all been removed. A pod may have passed open files to another one.</summary>
    private HashSet<string> Leftovers => field ??= [.. FileSystems().Where(IsEmpty)];

    /// <summary>Reserves room for a new version of a volume, and mounts or grows the pod's tmpfs.</summary>
    /// <exception cref="VolumeException">The pod or its namespace uses too much.</exception>
    private void MakeRoom(VolumeContext context, string folder, long bytes)
    {
        var tmpfs = paths.PodProjected(context.Pod.Namespace, context.Pod.Uid);
        lock (_gate)
        {
            ReleaseLeftovers();
            var left = Leftovers.Where(l => Owner(l).Namespace == context.Pod.Namespace);
            if (left.Sum(l => Math.Max(UsedBytes(l), MinLeftoverBytes)) > MaxLeftoverBytes)
                throw new VolumeException("too many files from the volumes of deleted pods of this namespace are still open");
            if (Budget.Reserve(context.Pod, context.Source.Name, bytes, UsedBytes(tmpfs)) is { } problem)
                throw new VolumeException(problem);
            if (Path.GetDirectoryName(folder) != tmpfs) return;
            Leftovers.Remove(tmpfs);
        }
        Directory.CreateDirectory(tmpfs);
        if (!IsMounted(tmpfs)) Posix.MountMemory(tmpfs, TokenBytes, KubeletPaths.PrivateFolder, group: 0);
        // The size only limits tokens, which are renewed without a reservation. Links with long names can double what a volume takes.
        var room = (2 * bytes) + TokenBytes;
        if (new DriveInfo(tmpfs).TotalFreeSpace < room) Posix.ResizeMemory(tmpfs, UsedBytes(tmpfs) + room);
    }

    /// <summary>Removes a volume from the pod's tmpfs. The pod's budget stays reserved until all its files are closed.</summary>
    private void Release(string podUid, string volume)
    {
        var tmpfs = FileSystems().FirstOrDefault(f => Owner(f).Uid == podUid);
        if (tmpfs is not null) VolumeFolders.Remove(Path.Combine(tmpfs, volume));
        lock (_gate)
        {
            if (tmpfs is null || !Directory.Exists(tmpfs)) Budget.Release(podUid);
            else if (IsEmpty(tmpfs)) Leftovers.Add(tmpfs);
            ReleaseLeftovers();
        }
    }

    private void ReleaseLeftovers()
    {
        // The root folder takes one inode.
        foreach (var tmpfs in Leftovers.Where(l => UsedBytes(l) <= InodeBytes).ToArray())
        {
            Leftovers.Remove(tmpfs);
            Budget.Release(Owner(tmpfs).Uid);
            VolumeFolders.RemoveMountPoint(tmpfs);
        }
    }

    private string[] FileSystems() => Directory.Exists(paths.Projected) ? Directory.GetDirectories(paths.Projected) : [];

    private long UsedBytes(string tmpfs)
    {
        var usage = IsMounted(tmpfs) ? DiskUsage.OfFileSystem(tmpfs) : default;
        return Math.Max(usage.Bytes, usage.Files * InodeBytes);
    }

    private bool IsMounted(string tmpfs) => Directory.Exists(tmpfs) && !Posix.AreOnSameDevice(tmpfs, paths.Projected);

    private static bool IsEmpty(string folder) => !Directory.EnumerateFileSystemEntries(folder).Any();

    private static (string Namespace, string Uid) Owner(string tmpfs) =>
        Path.GetFileName(tmpfs).Split('_', 2) is [var ns, var uid] ? (ns, uid) : ("", "");
}
