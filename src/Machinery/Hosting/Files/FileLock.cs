using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace MiniKube.Machinery.Hosting.Files;

/// <summary>A lock between processes. Disposing it releases it, as does the end of the process. .NET's own locking is disabled.</summary>
public sealed partial class FileLock(FileStream file) : IDisposable
{
    private const int Exclusive = 2, NoWaiting = 4, Unlock = 8, WouldBlock = 11;
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite; // whoever can read the file can lock it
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
        var options = new FileStreamOptions { Mode = FileMode.OpenOrCreate, Access = FileAccess.ReadWrite, UnixCreateMode = Private };
        var opened = new FileStream(path, options);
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

    [LibraryImport("libc", EntryPoint = "flock", SetLastError = true)]
    private static partial int Flock(SafeFileHandle handle, int operation);
}
