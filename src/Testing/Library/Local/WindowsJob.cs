using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace MiniKube.Testing.Local;

/// <summary>A job object, whose processes Windows kills when its handle is closed.</summary>
[SupportedOSPlatform("windows")]
internal static partial class WindowsJob
{
    // Of JOBOBJECT_EXTENDED_LIMIT_INFORMATION.
    private const int ExtendedLimits = 9, FlagsOffset = 16, KillOnClose = 0x2000, Size64 = 144, Size32 = 112;

    /// <returns>Null if Windows refuses, as it does for a process that has already ended.</returns>
    public static IDisposable? Around(Process process)
    {
        var job = CreateJobObjectW(0, 0);
        var limits = new byte[Environment.Is64BitProcess ? Size64 : Size32];
        BitConverter.GetBytes(KillOnClose).CopyTo(limits, FlagsOffset);
        if (SetInformationJobObject(job, ExtendedLimits, limits, limits.Length) != 0
            && AssignProcessToJobObject(job, process.SafeHandle) != 0) return job;
        job.Dispose();
        return null;
    }

    [LibraryImport("kernel32")]
    private static partial SafeWaitHandle CreateJobObjectW(nint attributes, nint name);

    [LibraryImport("kernel32")]
    private static partial int SetInformationJobObject(SafeWaitHandle job, int kind, ReadOnlySpan<byte> information, int length);

    [LibraryImport("kernel32")]
    private static partial int AssignProcessToJobObject(SafeWaitHandle job, SafeProcessHandle process);
}
