using System.Runtime.InteropServices;
using System.Text;
using static MiniKube.Machinery.Hosting.Files.FolderCalls;

namespace MiniKube.Node.Kubelet.Files;

/// <summary>
/// The system calls that the base library does not offer. Each throws an <see cref="IOException"/> with the kernel's reason.
/// </summary>
internal static partial class Posix
{
    private const int DetachLazily = 2;
    private const int DoNotFollow = 8;
    private const ulong BindMount = 4096;
    private const ulong ReadOnlyMount = 1;
    private const ulong Remount = 32;
    private const ulong PrivateMount = 1 << 18;

    /// <summary>Sets owner and group; −1 leaves one as it is.</summary>
    public static void ChangeOwner(string path, long uid, long gid) =>
        Check(LChown(CheckPath(path), unchecked((uint)uid), unchecked((uint)gid)), "chown", path);

    /// <summary>Mounts a tmpfs that is never swapped out. Kernels before 6.4 refuse that option, and get an ordinary one.</summary>
    /// <param name="sizeBytes">0 for half of the machine's memory.</param>
    public static void MountMemory(string path, long sizeBytes, UnixFileMode mode, long group)
    {
        var options = $"{(sizeBytes > 0 ? $"size={sizeBytes}," : "")}mode={Convert.ToString((int)mode, 8)},gid={group}";
        if (Mount("tmpfs", CheckPath(path), "tmpfs", 0, options + ",noswap") < 0)
            Check(Mount("tmpfs", path, "tmpfs", 0, options), "mount", path);
    }

    public static void MountHugePages(string path, long pageSize, UnixFileMode mode, long group)
    {
        var options = $"pagesize={pageSize},mode={Convert.ToString((int)mode, 8)},gid={group}";
        Check(Mount("nodev", CheckPath(path), "hugetlbfs", 0, options), "mount", path);
    }

    /// <summary>Makes everything durable that has been written to the file system of a folder.</summary>
    public static void SyncFileSystem(string path)
    {
        using var place = OpenPath(path);
        using var folder = OpenFolder(place, "."u8);
        Check(SyncFs(folder), "syncfs", path);
    }

    public static void ResizeMemory(string path, long sizeBytes) =>
        Check(Mount("tmpfs", CheckPath(path), null, Remount, $"size={sizeBytes}"), "remount", path);

    /// <summary>Covers a folder with an empty one in which nothing can be created.</summary>
    public static void MountEmpty(string path) => Check(Mount("tmpfs", CheckPath(path), "tmpfs", ReadOnlyMount, "mode=700"), "mount", path);

    /// <summary>Mounts an overlay file system that can only be read.</summary>
    public static void MountOverlay(string target, IEnumerable<string> options) =>
        Check(Mount("overlay", CheckPath(target), "overlay", ReadOnlyMount, string.Join(',', options)), "mount", target);

    /// <summary>Shows a file or folder at a second place too, which must exist and be of the same kind.</summary>
    public static void Bind(string source, string target) =>
        Check(Mount(CheckPath(source), CheckPath(target), null, BindMount, null), "mount", target);

    /// <summary>Stops a mount from sharing the mounts below it with any other.</summary>
    public static void MakeMountPrivate(string path) => Check(Mount("none", CheckPath(path), null, PrivateMount, null), "mount", path);

    /// <summary>The file system that a path is in: whether it is the root of a container, how many files it can have, and how many more.
    /// </summary>
    public static (bool IsOverlay, long Files, long FreeFiles) FileSystem(string path)
    {
        const long overlay = 0x794c7630;
        Span<byte> answer = stackalloc byte[256];
        Check(StatFs(CheckPath(path), ref MemoryMarshal.GetReference(answer)), "statfs", path);
        return (BitConverter.ToInt64(answer) == overlay, BitConverter.ToInt64(answer[40..]), BitConverter.ToInt64(answer[48..]));
    }

    public static bool AreOnSameDevice(string folder, string other)
    {
        using var first = OpenPath(RealPath(folder));
        using var second = OpenPath(RealPath(other));
        return Identify(first).Device == Identify(second).Device;
    }

    /// <summary>Renames over whatever bears the new name, links themselves and not what they point to.</summary>
    public static void Rename(string from, string to) => Check(RenameCall(CheckPath(from), CheckPath(to)), "rename", from);

    /// <summary>Takes the mount off the tree at once, even when something still uses it. A missing mount is not an error.</summary>
    public static void Unmount(string path) => _ = Umount2(CheckPath(path), DetachLazily | DoNotFollow);

    /// <summary>Makes all further writes to an ext4 file system fail, through any mount or open file. Unwritten data is lost.
    /// Does nothing unless the folder is on another device than its parent.</summary>
    public static void ShutDownFileSystem(string mountPoint)
    {
        const uint shutDown = 0x8004587D, withoutFlush = 2;
        using var parent = OpenPath(Path.GetDirectoryName(mountPoint)!);
        using var path = OpenPath(mountPoint);
        using var folder = OpenFolder(path, "."u8);
        // Check the open folder, not its name: after a concurrent unmount, this would shut down the node's own file system.
        if (Identify(folder).Device != Identify(parent).Device) Check(Ioctl(folder, shutDown, withoutFlush), "shut down", mountPoint);
    }

    /// <summary>Creates a named pipe that only its owner can use.</summary>
    public static void MakePipe(string path) =>
        Check(MkFifo(CheckPath(path), UnixFileMode.UserRead | UnixFileMode.UserWrite), "mkfifo", path);

    /// <summary>Sends SIGKILL. A process that has ended is not an error.</summary>
    public static void Kill(int pid) => _ = KillCall(pid, 9);

    /// <summary>Whether two threads have different descriptor tables. False if the kernel cannot compare them.</summary>
    public static bool HaveSeparateFiles(int thread, int other)
    {
        const int kcmpX64 = 312, kcmpArm64 = 272, files = 2;
        return CompareTasks(RuntimeInformation.ProcessArchitecture == Architecture.X64 ? kcmpX64 : kcmpArm64, thread, other, files) > 0;
    }

    /// <summary>The absolute path without links, as the mount table has it. The last components do not have to exist.</summary>
    public static string RealPath(string path)
    {
        const int pathMax = 4096;
        var full = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        var resolved = new byte[pathMax];
        return RealPathCall(full, ref resolved[0]) != 0
            ? Encoding.UTF8.GetString(resolved).Split('\0', 2)[0]
            : Path.Join(RealPath(Path.GetDirectoryName(full)!), Path.GetFileName(full));
    }

    public static bool IsMountPoint(string path) => MountTable.Read().Select(m => m.Point).Contains(AsInMountTable(path));

    /// <summary>Every mount at or below the folder, deepest first. The paths begin with the folder as it is given.</summary>
    public static IReadOnlyList<string> MountsBelow(string folder)
    {
        var real = AsInMountTable(folder);
        return [.. MountTable.Read().Select(m => m.Point).Where(m => m == real || m.StartsWith(real + "/", StringComparison.Ordinal))
            .OrderByDescending(m => m.Length).Select(m => folder + m[real.Length..])];
    }

    /// <summary>Resolves links such as a linked --root-dir. The last component is not touched, as it may be a mount that hangs.</summary>
    public static string AsInMountTable(string path) =>
        Path.GetDirectoryName(path) is { Length: > 0 } parent ? Path.Join(RealPath(parent), Path.GetFileName(path)) : path;

    private static void Check(int result, string call, string path)
    {
        if (result < 0) throw Failure(call, path);
    }

    private static IOException Failure(string call, string path) => new($"{call} {path}: {Marshal.GetLastPInvokeErrorMessage()}");

    /// <returns>-1 if the process does not exist.</returns>
    [LibraryImport("libc", EntryPoint = "getpgid")]
    internal static partial int GroupOf(int process);

    /// <inheritdoc cref="GroupOf"/>
    [LibraryImport("libc", EntryPoint = "getsid")]
    internal static partial int SessionOf(int process);

    [LibraryImport("libc", EntryPoint = "lchown", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int LChown(string path, uint owner, uint group);

    [LibraryImport("libc", EntryPoint = "mkfifo", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int MkFifo(string path, UnixFileMode mode);

    [LibraryImport("libc", EntryPoint = "syscall")]
    private static partial nint CompareTasks(nint call, nint thread, nint other, nint kind);

    [LibraryImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    private static partial int Ioctl(SafeHandle file, nuint request, in uint argument);

    [LibraryImport("libc", EntryPoint = "syncfs", SetLastError = true)]
    private static partial int SyncFs(SafeHandle file);

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int KillCall(int pid, int signal);

    [LibraryImport("libc", EntryPoint = "statfs", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int StatFs(string path, ref byte answer);

    [LibraryImport("libc", EntryPoint = "realpath", StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint RealPathCall(string path, ref byte resolved);

    [LibraryImport("libc", EntryPoint = "rename", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int RenameCall(string from, string to);

    [LibraryImport("libc", EntryPoint = "mount", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Mount(string source, string target, string? type, ulong flags, string? data);

    [LibraryImport("libc", EntryPoint = "umount2", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Umount2(string target, int flags);
}
