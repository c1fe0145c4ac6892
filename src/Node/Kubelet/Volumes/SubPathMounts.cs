using System.Globalization;
using MiniKube.Node.Kubelet.Containers;

namespace MiniKube.Node.Kubelet.Volumes;

/// <summary>The subPaths of one container while it is started. What lies in a volume may be exchanged at any moment by containers that
/// write to it, so a subPath is opened once, and what was opened is mounted at a place that only the kubelet can write to; that place is
/// what the runtime is told. A started container has mounts of its own, so these end with the start. What a killed kubelet left goes at the
/// next start, or with the pod.</summary>
public sealed class SubPathMounts(KubeletPaths paths, string podUid, string container, ILogger log) : IDisposable
{
    /// <summary>Of all paths on the node, after links are resolved. The node's mount table lists them.</summary>
    public const int MaxTotalLength = 256 * 1024;

    private const int LongestPath = 4096;
    private int _count;
    private int _totalLength;

    /// <summary>Where the runtime finds the subPath. Folders that do not exist yet are made, with the mode of the volume's own.</summary>
    /// <exception cref="ContainerConfigException">The subPath leads out of the volume, or cannot be opened or mounted.</exception>
    public string Mount(VolumeMount mount, MountedVolume volume, string subPath)
    {
        if (subPath.Length > LongestPath) throw new ContainerConfigException($"SubPath must not be longer than {LongestPath} characters");
        if (Path.IsPathRooted(subPath)) throw new ContainerConfigException($"error SubPath `{subPath}` must not be an absolute path");
        if (subPath.Split('/').Contains(".."))
            throw new ContainerConfigException($"unable to provision SubPath `{subPath}`: must not contain '..'");
        try
        {
            using var root = Inode.At(volume.HostPath);
            using var found = InnerPath.Open(root, subPath, root.Mode);
            // The kernel does not return a path that is longer than 4,096 bytes.
            _totalLength += new FileInfo(found.Path).LinkTarget?.Length ?? MaxTotalLength;
            return _totalLength < MaxTotalLength
                ? Show(found)
                : throw new ContainerConfigException($"the subPaths of container \"{container}\" are too long");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The reason would tell the pod's owner about the node's file system.
            log.SubPathRefused(container, mount.Name, e.Message);
            throw new ContainerConfigException($"failed to prepare subPath for volumeMount \"{mount.Name}\" of container \"{container}\"");
        }
    }

    public void Dispose()
    {
        if (_count > 0) DiscardAll(paths.SubPaths(podUid, container));
    }

    /// <summary>Removes the mounts in the folder of a container, without reading the mount table.</summary>
    /// <exception cref="IOException">A mount point cannot be deleted. All of them have been unmounted.</exception>
    public static void DiscardAll(string folder)
    {
        Posix.Unmount(folder);
        var targets = Directory.GetFileSystemEntries(folder);
        foreach (var target in targets) Posix.Unmount(target);
        foreach (var target in targets) Discard(target);
    }

    private string Show(Inode found)
    {
        var folder = paths.SubPaths(podUid, container);
        var target = Path.Combine(folder, _count.ToString(CultureInfo.InvariantCulture));
        KubeletPaths.MakePrivate(folder);
        if (_count++ == 0)
        {
            // The folder becomes a mount, so that one call detaches all subPaths. Each call may wait for readers of the mount table.
            DiscardAll(folder);
            Posix.MountMemory(folder, sizeBytes: 1, KubeletPaths.PrivateFolder, group: 0);
        }
        if (found.Kind == InodeKind.Folder) Directory.CreateDirectory(target);
        else File.WriteAllBytes(target, []);
        Posix.Bind(found.Path, target);
        return target;
    }

    private static void Discard(string target)
    {
        if (!Path.Exists(target)) return;
        Posix.Unmount(target);
        // Were it still mounted, this would fail: a mount point is busy.
        if (Directory.Exists(target)) Directory.Delete(target, recursive: false);
        else File.Delete(target);
    }
}
