using System.Text;
using MiniKube.Machinery.Portability;

namespace MiniKube.Machinery.Hosting.Files;

/// <summary>Reads and writes files that an untrusted program can replace, for example with a named pipe that blocks whoever opens it.
/// A link in the last step of a path is not followed.</summary>
public static class RegularFiles
{
    private const uint TypeMask = 0xF000, Regular = 0x8000;
    private const int LongestText = 64 * 1024;

    /// <summary>Resolves one symbolic link. Use it for trusted links to untrusted files, such as a node's log.</summary>
    public static string FollowOnce(string path) =>
        new FileInfo(path).LinkTarget is { } target ? Path.Combine(Path.GetDirectoryName(path)!, target) : path;

    /// <summary>Returns null unless the path is a regular file that can be opened without blocking.</summary>
    public static FileStream? OpenRead(string path)
    {
        try
        {
            if (!Platform.UsesLinuxCalls) return OpenTrusted(path);
            using var folder = FolderCalls.OpenPath(Path.GetDirectoryName(Path.GetFullPath(path))!);
            using var file = FolderCalls.OpenPath(folder, Encoding.UTF8.GetBytes(Path.GetFileName(path)));
            return file is null || (FolderCalls.Describe(file).Mode & TypeMask) != Regular ? null
                : FolderCalls.OpenWithoutWaiting($"/proc/self/fd/{file.DangerousGetHandle()}", FileAccess.Read);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Reads at most the last 64 KiB of a file. Returns null if <see cref="OpenRead"/> refuses it.</summary>
    public static string? ReadEnd(string path)
    {
        using var file = OpenRead(path);
        if (file is null) return null;
        var length = file.Length;
        var end = new byte[Math.Min(length, LongestText)];
        return Encoding.UTF8.GetString(end, 0, RandomAccess.Read(file.SafeFileHandle, end, length - end.Length));
    }

    /// <summary>Atomically replaces anything but a folder, without opening it. Does not sync the file.</summary>
    public static void Replace(string path, string text, UnixFileMode? mode = null)
    {
        var temporary = $"{path}.{Guid.NewGuid():N}.tmp";
        try
        {
            var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write }.WithMode(mode);
            using (var file = new StreamWriter(temporary, options)) file.Write(text);
            File.Move(temporary, path, overwrite: true);
        }
        finally
        {
            File.Delete(temporary);
        }
    }

    /// <summary>The portable fallback, which does not detect a named pipe. Untrusted programs run only on Linux nodes.</summary>
    private static FileStream? OpenTrusted(string path) => new FileInfo(path) is { Exists: true, LinkTarget: null }
        ? new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete)
        : null;
}
