using System.Buffers;
using System.Globalization;

namespace MiniKube.Node.Kubelet.Volumes.Types.Projected;

/// <summary>Writes a set of files so that a reader sees all old or all new ones: a fresh folder <c>..&lt;time&gt;</c>, the link
/// <c>..data</c> turned to it by rename, and a link per top-level name through <c>..data</c>.</summary>
public sealed class AtomicWriter(TimeProvider time)
{
    private const string Data = "..data";
    private const string NewData = "..data_tmp";
    private const UnixFileMode FolderMode =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute | UnixFileMode.GroupRead | UnixFileMode.GroupExecute
        | UnixFileMode.OtherRead | UnixFileMode.OtherExecute;

    /// <summary>Makes the folder hold exactly these files. If two have the same path, the last one counts.</summary>
    /// <param name="group">Group that gets to read the files, or null.</param>
    public void Write(string folder, IReadOnlyDictionary<string, VolumeFile> contents, long? group)
    {
        var files = new Dictionary<string, VolumeFile>(StringComparer.Ordinal);
        foreach (var (path, file) in contents) files[VolumeFiles.CleanPath(path)] = file;
        Directory.CreateDirectory(folder, FolderMode);
        var link = new FileInfo(Path.Combine(folder, Data));
        var current = link.LinkTarget is { } target ? Path.Combine(folder, target) : null;
        try
        {
            if (current is null || !Same(current, files)) Swap(folder, files, group);
            // Even if the content is unchanged, because the previous call may have been interrupted after the swap.
            Link(folder, files);
        }
        finally
        {
            RemoveStale(folder, new FileInfo(link.FullName).LinkTarget);
        }
    }

    public static bool HasContent(string folder) => Directory.Exists(Path.Combine(folder, Data));

    /// <summary>Atomically replaces one existing file, and leaves the others unchanged.</summary>
    public static void Replace(string folder, string path, VolumeFile file, long? group)
    {
        var (target, staging) = (Path.Combine(folder, Data, VolumeFiles.CleanPath(path)), Path.Combine(folder, "..staging"));
        if (Contains(target, file.Content)) return;
        Fill(staging, new Dictionary<string, VolumeFile>(StringComparer.Ordinal) { ["file"] = file }, group);
        Posix.Rename(Path.Combine(staging, "file"), target);
        Directory.Delete(staging);
    }

    private void Swap(string folder, IReadOnlyDictionary<string, VolumeFile> files, long? group)
    {
        var now = time.GetUtcNow().ToString("yyyy_MM_dd_HH_mm_ss", CultureInfo.InvariantCulture);
        var stamp = $"..{now}.{Random.Shared.NextInt64(1_000_000_000):D9}";
        Fill(Path.Combine(folder, stamp), files, group);
        var temporary = Path.Combine(folder, NewData);
        File.Delete(temporary);
        File.CreateSymbolicLink(temporary, stamp);
        Posix.Rename(temporary, Path.Combine(folder, Data));
    }

    // The content before this one, and what an attempt that failed has left.
    private static void RemoveStale(string folder, string? current)
    {
        foreach (var content in Directory.GetDirectories(folder))
        {
            var name = Path.GetFileName(content);
            if (name.StartsWith("..", StringComparison.Ordinal) && name != current && name != Data && name != NewData)
                FolderRemoval.Remove(content);
        }
    }

    private static bool Same(string current, IReadOnlyDictionary<string, VolumeFile> files)
    {
        if (!Directory.Exists(current)) return false;
        var existing = Directory.EnumerateFiles(current, "*", SearchOption.AllDirectories)
            .Select(f => Path.GetRelativePath(current, f))
            .ToHashSet();
        return existing.SetEquals(files.Keys) && files.All(f => Contains(Path.Combine(current, f.Key), f.Value.Content));
    }

    private static bool Contains(string path, byte[] content)
    {
        try
        {
            using var file = FolderCalls.OpenWithoutWaiting(path, FileAccess.Read);
            using var buffer = MemoryPool<byte>.Shared.Rent(content.Length + 1);
            var found = buffer.Memory.Span;
            return found[..file.ReadAtLeast(found, found.Length, throwOnEndOfStream: false)].SequenceEqual(content);
        }
        catch (IOException)
        {
            return false;
        }
    }

    private static void Fill(string folder, IReadOnlyDictionary<string, VolumeFile> files, long? group)
    {
        MakeFolder(folder, group);
        foreach (var (path, file) in files)
        {
            var target = Path.Combine(folder, path);
            var parent = Path.GetDirectoryName(target)!;
            if (parent != folder) MakeFolder(parent, group);
            File.WriteAllBytes(target, file.Content);
            // The group that shares the volume can read whatever the owner can.
            var mode = (UnixFileMode)(file.Mode & 0b111_111_111);
            if (group is not null) mode |= UnixFileMode.UserRead | UnixFileMode.GroupRead;
            File.SetUnixFileMode(target, mode);
            if (group is not null || file.Owner is not null) Posix.ChangeOwner(target, file.Owner ?? -1, group ?? -1);
        }
    }

    private static void MakeFolder(string folder, long? group)
    {
        Directory.CreateDirectory(folder, FolderMode);
        File.SetUnixFileMode(folder, group is null ? FolderMode : FolderMode | UnixFileMode.SetGroup);
        if (group is { } gid) Posix.ChangeOwner(folder, -1, gid);
    }

    private static void Link(string folder, IReadOnlyDictionary<string, VolumeFile> files)
    {
        var wanted = new HashSet<string>(StringComparer.Ordinal);
        foreach (var (path, file) in files)
        {
            var name = path.Split('/')[0];
            var visible = new FileInfo(Path.Combine(folder, name));
            if (!wanted.Add(name) || visible.LinkTarget is not null || Path.Exists(visible.FullName)) continue;
            File.CreateSymbolicLink(visible.FullName, Path.Combine(Data, name));
            if (file.Owner is { } owner) Posix.ChangeOwner(visible.FullName, owner, -1);
        }
        // Other entries are the mount points of nested volumes. Deleting one would unmount its volume in the container.
        foreach (var entry in new DirectoryInfo(folder).EnumerateFileSystemInfos())
        {
            if (entry.LinkTarget == Path.Combine(Data, entry.Name) && !wanted.Contains(entry.Name)) entry.Delete();
        }
    }
}
