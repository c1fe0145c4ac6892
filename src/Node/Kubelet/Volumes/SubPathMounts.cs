using System.Globalization;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Volumes.Protections;

namespace MiniKube.Node.Kubelet.Volumes;

/// <summary>Gives each start of a container the place for its subPaths.</summary>
public interface ISubPathMounter
{
    /// <summary>Dispose the result when the container has started, or has failed to.</summary>
    Task<SubPathMounts> BeginAsync(Pod pod, Container container, CancellationToken cancellationToken);
}

/// <summary>The subPaths of one container while it is started. What lies in a volume may be exchanged at any moment by containers that
/// write to it, so a subPath is opened once, and what was opened is mounted at a place that only the kubelet can write to; that place is
/// what the runtime is told. A started container has mounts of its own, so these end with the start.</summary>
public sealed class SubPathMounts(SubPathMonitor monitor, string ns, string folder, string container, ILogger log) : IDisposable
{
    private const int LongestPath = 4096;
    private readonly List<Inode> _opened = [];

    /// <summary>Is disposed after the subPaths have been unmounted.</summary>
    public IDisposable? Turn { get; init; }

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
            return Show(InnerPath.Open(root, subPath, root.Mode));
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
        using var turn = Turn;
        if (_opened.Count == 0) return;
        monitor.Forget(folder);
        foreach (var inode in _opened) inode.Dispose();
        DiscardAll();
    }

    /// <summary>Unmounts the two file systems that <see cref="Prepare"/> mounts, and removes any leftover mount points.</summary>
    private void DiscardAll()
    {
        Posix.Unmount(folder);
        Posix.Unmount(folder);
        foreach (var target in Directory.GetFileSystemEntries(folder)) Discard(target);
    }

    /// <summary>Mounts a tmpfs on the folder, so that all subPaths can be detached with one call. A read-only tmpfs underneath prevents
    /// the runtime from recreating detached paths on the node's disk.</summary>
    private void Prepare()
    {
        KubeletPaths.MakePrivate(Path.GetDirectoryName(folder)!);
        Directory.CreateDirectory(folder);
        DiscardAll();
        Posix.MountEmpty(folder);
        Posix.MountMemory(folder, sizeBytes: 1, KubeletPaths.PrivateFolder, group: 0);
    }

    private string Show(Inode found)
    {
        var target = Path.Combine(folder, _opened.Count.ToString(CultureInfo.InvariantCulture));
        _opened.Add(found);
        if (_opened.Count == 1) Prepare();
        monitor.Watch(ns, folder, found);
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
