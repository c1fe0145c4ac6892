using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using MiniKube.Machinery.Portability;

namespace MiniKube.Machinery.Hosting.Files;

/// <summary>A lock between processes. Disposing it releases it, as does the end of the process. .NET's own locking is disabled.</summary>
public sealed partial class FileLock(FileStream file) : IDisposable
{
    private const int Exclusive = 2, NoWaiting = 4, Unlock = 8; // the same on Linux and macOS
    private const int SharingViolation = unchecked((int)0x80070020);
    private static readonly int WouldBlock = OperatingSystem.IsLinux() ? 11 : 35;
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    public static async Task<IDisposable> TakeAsync(string path, TimeProvider time, CancellationToken cancellationToken)
    {
        while (true)
        {
            if (TryTake(path) is { } taken) return taken;
            await Task.Delay(PollInterval, time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Creates the file if necessary. Null if the lock is held.</summary>
    public static IDisposable? TryTake(string path)
    {
        if (OperatingSystem.IsWindows()) return TryOpenUnshared(path);
        var options = new FileStreamOptions { Mode = FileMode.OpenOrCreate, Access = FileAccess.ReadWrite };
        var opened = new FileStream(path, options.WithMode(FileModes.PrivateFile)); // whoever can read the file can lock it
        if (Flock(opened.SafeFileHandle, Exclusive | NoWaiting) == 0) return new FileLock(opened);
        var error = Marshal.GetLastPInvokeError();
        opened.Dispose();
        return error == WouldBlock ? null : throw new IOException($"flock {path}: {Marshal.GetPInvokeErrorMessage(error)}");
    }

    public void Dispose()
    {
        if (file.CanRead) _ = Flock(file.SafeFileHandle, Unlock); // a child process that is being started also has the file open
        file.Dispose();
    }

    private static FileStream? TryOpenUnshared(string path)
    {
        try
        {
            return new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException e) when (e.HResult == SharingViolation)
        {
            return null;
        }
    }

    [LibraryImport("libc", EntryPoint = "flock", SetLastError = true)]
    private static partial int Flock(SafeFileHandle handle, int operation);
}
