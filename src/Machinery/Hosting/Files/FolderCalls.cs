using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace MiniKube.Machinery.Hosting.Files;

/// <summary>
/// System calls relative to an open folder. A name is one step of a path, in bytes: containers may write names that are not text.
/// Each throws an <see cref="IOException"/> with the kernel's reason.
/// </summary>
public static partial class FolderCalls
{
    private const int CloseOnExec = 0x80000;
    private const int NoWaiting = 0x800;
    private const int SetStatusFlags = 4;
    private const int WriteOnly = 0x1;
    private const int Truncate = 0x200;
    private const int PathOnly = 0x200000;
    private const int RemoveFolderFlag = 0x200;
    private const int EmptyPath = 0x1000;
    private const int TypeModeAndOwner = 0x1F;
    private const int NotFound = 2;
    private const int Exists = 17;
    private const int IsFolder = 21;
    private const int LongestPath = 4096;
    private static readonly bool Arm = RuntimeInformation.ProcessArchitecture == Architecture.Arm64;
    internal static readonly int FoldersOnly = Arm ? 0x4000 : 0x10000;
    private static readonly int NoLinks = Arm ? 0x8000 : 0x20000;

    /// <summary>Opens a path for use as a place, not for its content, following links.</summary>
    public static SafeFileHandle OpenPath(string path) =>
        Opened(Open(CheckPath(path), PathOnly | CloseOnExec)) ?? throw Failure("open", path);

    /// <summary>Opens an existing file to read it, or to replace its content. A container that has a lease on the file could make the
    /// caller wait for 45 seconds: then this fails instead.</summary>
    public static FileStream OpenWithoutWaiting(string path, FileAccess access)
    {
        var flags = NoWaiting | CloseOnExec | (access == FileAccess.Write ? WriteOnly | Truncate : 0);
        var file = Opened(Open(CheckPath(path), flags)) ?? throw Failure("open", path);

        // Only opening must not wait. While a descriptor has that flag, .NET ignores the position of each read and write.
        Check(SetControl(file, SetStatusFlags, 0), "fcntl", path);
        return new FileStream(file, access, bufferSize: 0);
    }

    /// <summary>For each path that is passed to the kernel as text.</summary>
    /// <exception cref="IOException">It contains a zero, at which the kernel would stop reading.</exception>
    public static string CheckPath(string path) => path.Contains('\0') ? throw new IOException("a path must not contain a zero") : path;

    /// <summary>Opens what bears the name, a link itself and not what it points to. Null when there is nothing.</summary>
    public static SafeFileHandle? OpenPath(SafeFileHandle folder, ReadOnlySpan<byte> name) => OpenBelow(folder, name, PathOnly | NoLinks);

    /// <summary>Opens a folder to list it; fails for a link.</summary>
    public static SafeFileHandle OpenFolder(SafeFileHandle folder, ReadOnlySpan<byte> name) =>
        OpenBelow(folder, name, FoldersOnly | NoLinks) ?? throw Failure("open", Text(name));

    /// <summary>Makes a folder; false when the name is taken.</summary>
    public static bool MakeFolder(SafeFileHandle folder, ReadOnlySpan<byte> name, UnixFileMode mode)
    {
        if (MkdirAt(folder, Name(name), (uint)mode) == 0) return true;
        return Marshal.GetLastPInvokeError() == Exists ? false : throw Failure("mkdir", Text(name));
    }

    /// <summary>Where a link points to.</summary>
    public static byte[] ReadLink(SafeFileHandle link)
    {
        var target = new byte[LongestPath];
        var length = (int)ReadLinkAt(link, [0], target, (nuint)target.Length);
        Check(length, "readlink", "");
        return target[..length];
    }

    /// <summary>Removes anything but a folder; false when the name is a folder's.</summary>
    public static bool Remove(SafeFileHandle folder, ReadOnlySpan<byte> name)
    {
        if (UnlinkAt(folder, Name(name), 0) == 0 || Marshal.GetLastPInvokeError() == NotFound) return true;
        return Marshal.GetLastPInvokeError() == IsFolder ? false : throw Failure("unlink", Text(name));
    }

    public static void RemoveFolder(SafeFileHandle folder, ReadOnlySpan<byte> name) =>
        Check(UnlinkAt(folder, Name(name), RemoveFolderFlag), "rmdir", Text(name));

    public static void Move(SafeFileHandle from, ReadOnlySpan<byte> name, SafeFileHandle to, ReadOnlySpan<byte> newName) =>
        Check(RenameAt(from, Name(name), to, Name(newName)), "rename", Text(name));

    public static void ChangeGroup(SafeFileHandle handle, long group) =>
        Check(FChownAt(handle, [0], uint.MaxValue, (uint)group, EmptyPath), "chown", "");

    internal static void ChangeOwner(SafeFileHandle handle, uint owner) =>
        Check(FChownAt(handle, [0], owner, uint.MaxValue, EmptyPath), "chown", "");

    /// <summary>The kind, permissions and owner of what is open.</summary>
    public static (uint Mode, uint Owner, uint Group) Describe(SafeFileHandle handle)
    {
        Span<byte> answer = stackalloc byte[256];
        Check(StatX(handle, [0], EmptyPath, TypeModeAndOwner, ref MemoryMarshal.GetReference(answer)), "stat", "");
        return (BitConverter.ToUInt16(answer[28..]), BitConverter.ToUInt32(answer[20..]), BitConverter.ToUInt32(answer[24..]));
    }

    /// <summary>How many names what is open has, and what distinguishes it from everything else on the machine.</summary>
    public static (uint Names, ulong Device, ulong Number) Identify(SafeFileHandle handle)
    {
        const uint namesAndNumber = 0x104;
        Span<byte> answer = stackalloc byte[256];
        Check(StatX(handle, [0], EmptyPath, namesAndNumber, ref MemoryMarshal.GetReference(answer)), "stat", "");
        return (BitConverter.ToUInt32(answer[16..]), BitConverter.ToUInt64(answer[136..]), BitConverter.ToUInt64(answer[32..]));
    }

    /// <summary>How much of the disk it takes. A file with holes takes less than its length.</summary>
    public static long AllocatedBytes(SafeFileHandle handle)
    {
        const uint blocks = 0x400;
        Span<byte> answer = stackalloc byte[256];
        Check(StatX(handle, [0], EmptyPath, blocks, ref MemoryMarshal.GetReference(answer)), "stat", "");
        return BitConverter.ToInt64(answer[48..]) * 512;
    }

    /// <summary>The next names in a folder, without <c>.</c> and <c>..</c>; none at its end.</summary>
    public static IReadOnlyList<byte[]> NextNames(SafeFileHandle folder)
    {
        const int header = 19;
        var names = new List<byte[]>();
        var buffer = new byte[32 * 1024];
        while (names.Count == 0)
        {
            var length = (int)GetDents(folder, buffer, (nuint)buffer.Length);
            if (length < 0 && Marshal.GetLastPInvokeError() == NotFound) break; // the folder has been removed
            Check(length, "getdents", "");
            if (length == 0) break;
            for (var at = 0; at < length; at += BitConverter.ToUInt16(buffer, at + 16))
            {
                var name = buffer.AsSpan(at + header);
                name = name[..name.IndexOf((byte)0)];
                if (!name.SequenceEqual("."u8) && !name.SequenceEqual(".."u8)) names.Add(name.ToArray());
            }
        }
        return names;
    }

    /// <summary>Begins the list of names anew.</summary>
    public static void Rewind(SafeFileHandle folder) => Check((int)Seek(folder, 0, 0), "lseek", "");

    private static SafeFileHandle? OpenBelow(SafeFileHandle folder, ReadOnlySpan<byte> name, int flags) =>
        Opened(OpenAt(folder, Name(name), flags | CloseOnExec));

    private static SafeFileHandle? Opened(int descriptor)
    {
        if (descriptor >= 0) return new SafeFileHandle(descriptor, ownsHandle: true);
        return Marshal.GetLastPInvokeError() == NotFound ? null : throw Failure("open", "");
    }

    private static void Check(int result, string call, string path)
    {
        if (result < 0) throw Failure(call, path);
    }

    private static IOException Failure(string call, string path) => new($"{call} {path}: {Marshal.GetLastPInvokeErrorMessage()}");

    /// <summary>The kernel reads a name up to its first zero. One that is longer would not be the name that the caller has checked.
    /// </summary>
    private static byte[] Name(ReadOnlySpan<byte> name) =>
        name.ContainsAny((byte)0, (byte)'/') ? throw new IOException("a name must not contain a zero or a slash") : [.. name, 0];

    private static string Text(ReadOnlySpan<byte> name) => System.Text.Encoding.UTF8.GetString(name);

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static partial int SetControl(SafeFileHandle file, int command, int flags);

    [LibraryImport("libc", EntryPoint = "openat", SetLastError = true)]
    private static partial int OpenAt(SafeFileHandle folder, byte[] name, int flags);

    [LibraryImport("libc", EntryPoint = "mkdirat", SetLastError = true)]
    private static partial int MkdirAt(SafeFileHandle folder, byte[] name, uint mode);

    [LibraryImport("libc", EntryPoint = "readlinkat", SetLastError = true)]
    private static partial nint ReadLinkAt(SafeFileHandle folder, byte[] name, byte[] target, nuint size);

    [LibraryImport("libc", EntryPoint = "unlinkat", SetLastError = true)]
    private static partial int UnlinkAt(SafeFileHandle folder, byte[] name, int flags);

    [LibraryImport("libc", EntryPoint = "renameat", SetLastError = true)]
    private static partial int RenameAt(SafeFileHandle from, byte[] name, SafeFileHandle to, byte[] newName);

    [LibraryImport("libc", EntryPoint = "fchownat", SetLastError = true)]
    private static partial int FChownAt(SafeFileHandle folder, byte[] name, uint owner, uint group, int flags);

    [LibraryImport("libc", EntryPoint = "statx", SetLastError = true)]
    private static partial int StatX(SafeFileHandle folder, byte[] name, int flags, uint mask, ref byte answer);

    [LibraryImport("libc", EntryPoint = "getdents64", SetLastError = true)]
    private static partial nint GetDents(SafeFileHandle folder, byte[] buffer, nuint size);

    [LibraryImport("libc", EntryPoint = "lseek", SetLastError = true)]
    private static partial long Seek(SafeFileHandle folder, long offset, int from);
}
