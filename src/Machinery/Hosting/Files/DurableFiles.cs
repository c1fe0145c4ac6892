using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using MiniKube.Machinery.Portability;

namespace MiniKube.Machinery.Hosting.Files;

/// <summary>System calls that make file contents and names durable. The base library cannot sync a folder, and ignores
/// errors when it syncs a file. Without the calls of Linux, it syncs files nevertheless, and folders are not synced.</summary>
public static partial class DurableFiles
{
    private const int ReadOnly = 0;
    private const int CloseOnExec = 0x80000;

    /// <summary>Makes a file's contents durable, without its timestamps (fdatasync).</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public static void SyncData(SafeFileHandle file)
    {
        if (!Platform.UsesLinuxCalls) RandomAccess.FlushToDisk(file);
        else if (FDataSync(file) != 0) throw Failure("fdatasync");
    }

    /// <summary>Writes a stream's buffer, and makes the file's contents durable.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public static void Flush(FileStream file)
    {
        file.Flush();
        SyncData(file.SafeFileHandle);
    }

    /// <summary>Makes the names in a folder durable (fsync).</summary>
    public static void SyncFolder(string folder)
    {
        if (!Platform.UsesLinuxCalls) return;
        int descriptor = Open(folder, ReadOnly | FolderCalls.FoldersOnly | CloseOnExec);
        if (descriptor < 0) throw Failure($"open {folder}");
        using var handle = new SafeFileHandle(descriptor, ownsHandle: true);
        if (FSync(handle) != 0) throw Failure($"fsync {folder}");
    }

    private static IOException Failure(string call)
    {
        int error = Marshal.GetLastPInvokeError();
        return new IOException($"{call}: {Marshal.GetPInvokeErrorMessage(error)}", error);
    }

    [LibraryImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    private static partial int FDataSync(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static partial int FSync(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);
}
