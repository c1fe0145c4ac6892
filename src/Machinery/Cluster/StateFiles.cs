using System.IO.Enumeration;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Machinery.Cluster;

/// <summary>Deletes files of a state folder. Users put that folder, or one of its upper folders, on another disk with a mount or a link.
/// </summary>
internal static class StateFiles
{
    /// <summary>At the top of an ext4 file system.</summary>
    public const string LostAndFound = "lost+found";

    /// <summary>The path without links, as the mount table has it. One that is not a folder is returned as it is.</summary>
    public static string Resolve(string folder)
    {
        if (!Directory.Exists(folder)) return folder;
        using var handle = FolderCalls.OpenPath(folder);
        return new FileInfo($"/proc/self/fd/{handle.DangerousGetHandle()}").LinkTarget ?? folder;
    }

    public static bool IsLink(string path) => new FileInfo(Path.TrimEndingDirectorySeparator(path)).LinkTarget is not null;

    /// <summary>Whether a folder below the state folder, or one between the two, is a mount point or a link.</summary>
    public static bool IsOnOwnDisk(string folder, string root) => Path.GetRelativePath(root, folder) != "."
        && (IsLink(folder) || MountTable.Read().Select(m => m.Point).Contains(Resolve(folder))
            || IsOnOwnDisk(Path.GetDirectoryName(folder)!, root));

    /// <summary>The names in a folder; none if there is no such folder.</summary>
    public static string[] Names(string folder) => !Directory.Exists(folder) ? []
        : [.. new DirectoryInfo(folder).EnumerateFileSystemInfos().Select(e => e.Name).Where(name => name != LostAndFound).Order()];

    /// <summary>Deletes a file, a link, or a folder with all that it holds. A link is not followed. A mount point stays.</summary>
    /// <param name="emptiesMounts">Whether the files of a mounted disk are deleted too. If not, a link to a folder stays as well.</param>
    public static void Remove(string path, bool emptiesMounts = true)
    {
        if (IsLink(path) || File.Exists(path))
        {
            if (emptiesMounts || !Directory.Exists(path)) File.Delete(path);
            return;
        }

        var real = Resolve(path);
        var mounts = MountTable.Read().Select(m => m.Point).Where(m => $"{m}/".StartsWith($"{real}/", StringComparison.Ordinal)).ToList();
        if (mounts.Count == 0) FolderRemoval.Remove(path);
        else if ((emptiesMounts && !IsOfPod(path)) || !mounts.Contains(real))
            foreach (var name in Names(path)) Remove(Path.Combine(path, name), emptiesMounts);
    }

    /// <summary>A link to a folder stays, and so does a mount point.</summary>
    public static void RemoveIfEmpty(string folder)
    {
        try
        {
            if (!IsLink(folder)) Directory.Delete(folder);
        }
        catch (IOException)
        {
            // It has files, is a mount point, or does not exist.
        }
    }

    /// <summary>A mount there is never emptied, because it can have the files of an NFS server or a CSI volume.</summary>
    private static bool IsOfPod(string path) => FileSystemName.MatchesSimpleExpression("*/nodes/*/kubelet/*", path, ignoreCase: false);
}
