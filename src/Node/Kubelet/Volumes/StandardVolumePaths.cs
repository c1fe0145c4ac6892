using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Volumes;

/// <summary>Shows a volume at the path that it has in Kubernetes, where backup agents such as Velero look for it. Containers do not use
/// these paths, so they can be added for a running pod. All methods are idempotent, and throw <see cref="IOException"/>.</summary>
internal static class StandardVolumePaths
{
    /// <summary>Links to another place in the pod's folder. The link is relative, because agents mount that folder anywhere.</summary>
    public static void LinkWithinPod(string link, string target) => Link(link, Path.GetRelativePath(Path.GetDirectoryName(link)!, target));

    public static void Link(string link, string target)
    {
        if (new FileInfo(link).LinkTarget == target) return;
        Directory.CreateDirectory(Path.GetDirectoryName(link)!);
        File.Delete(link);
        File.CreateSymbolicLink(link, target);
    }

    /// <summary>Bind-mounts a folder, without the mounts inside it. A mount of a folder that has been replaced is renewed.</summary>
    /// <remarks>A direct bind mount would share later mounts with the source, and removing it would then unmount those in the source too.
    /// So the source is first mounted in a temporary file system that shares nothing, and made private there.</remarks>
    public static void Bind(string source, string target)
    {
        var temporary = Temporary(target);
        RemoveMountPoint(temporary);
        if (Directory.Exists(target) && Identity(target) == Identity(source)) return;
        Posix.Unmount(target);
        Directory.CreateDirectory(temporary, KubeletPaths.PrivateFolder);
        Directory.CreateDirectory(target, KubeletPaths.PrivateFolder);
        Posix.MountMemory(temporary, sizeBytes: 1, KubeletPaths.PrivateFolder, group: 0);
        Posix.MakeMountPrivate(temporary);
        var copy = Directory.CreateDirectory(Path.Combine(temporary, "volume")).FullName;
        Posix.Bind(source, copy);
        Posix.MakeMountPrivate(copy);
        Posix.Bind(copy, target);
        RemoveMountPoint(temporary);
    }

    /// <summary>Undoes <see cref="Bind"/>. It fails instead of deleting any content.</summary>
    public static void Unbind(string target)
    {
        RemoveMountPoint(Temporary(target));
        RemoveMountPoint(target);
    }

    /// <summary>No volume has this name, because names of volumes do not contain underscores.</summary>
    private static string Temporary(string target) => Path.Combine(Path.GetDirectoryName(target)!, "_" + Path.GetFileName(target));

    private static void RemoveMountPoint(string folder)
    {
        Posix.Unmount(folder);
        if (Directory.Exists(folder)) Directory.Delete(folder, recursive: false);
    }

    private static (ulong Device, ulong Number) Identity(string folder)
    {
        using var inode = Inode.At(folder);
        var (_, device, number) = inode.Identity;
        return (device, number);
    }
}
