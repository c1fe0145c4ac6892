using System.Runtime.InteropServices;
using System.Text;
using System.Text.RegularExpressions;
using Microsoft.Win32.SafeHandles;

namespace MiniKube.Node.Kubelet.Registration;

/// <summary>Reports the processes that the kernel kills because the whole machine is out of memory, and not just a cgroup.</summary>
/// <param name="ownCgroup">If other nodes share the kernel, only victims below this cgroup are reported. Otherwise null.</param>
/// <param name="warn">Records the event SystemOOM with a message.</param>
internal sealed partial class OomWatcher(string? ownCgroup, Action<string> warn, TimeProvider time, ILogger log)
{
    private const int NonBlocking = 0x800, CloseOnExec = 0x80000, FromEnd = 2, BrokenPipe = 32;
    private const int MaxRecord = 8192;
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    public string KernelLog { get; init; } = "/dev/kmsg";

    /// <summary>Follows the kernel's log from its current end. Returns if it cannot be read, as in a container.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var descriptor = Open(KernelLog, NonBlocking | CloseOnExec);
        if (descriptor < 0)
        {
            var problem = Marshal.GetLastPInvokeErrorMessage();
            log.NoKernelLog(KernelLog, problem);
            return;
        }
        using var file = new SafeFileHandle(descriptor, ownsHandle: true);
        _ = Seek(file, 0, FromEnd);
        var buffer = new byte[MaxRecord];
        while (true)
        {
            await Task.Delay(Period, time, cancellationToken);
            while (ReadRecords(file, buffer) is { } records)
            {
                foreach (var kill in GlobalKill().Matches(records).Select(match => match.Groups))
                {
                    if (ownCgroup is null || kill["cgroup"].Value.Contains(ownCgroup + "/", StringComparison.Ordinal))
                        warn($"System OOM encountered, victim process: {kill["task"].Value}, pid: {kill["pid"].Value}");
                }
            }
        }
    }

    /// <returns>Null at the end of the log. Empty if the kernel has overwritten the next record.</returns>
    private static string? ReadRecords(SafeFileHandle file, byte[] buffer)
    {
        var length = (int)Read(file, buffer, (nuint)buffer.Length);
        if (length > 0) return Encoding.UTF8.GetString(buffer, 0, length);
        return length < 0 && Marshal.GetLastPInvokeError() == BrokenPipe ? "" : null;
    }

    [GeneratedRegex(@"^\d+,[^;\n]*;oom-kill:constraint=\S*,global_oom,task_memcg=(?<cgroup>.*),task=(?<task>.*),pid=(?<pid>\d+),uid=\d+$",
        RegexOptions.Multiline)]
    private static partial Regex GlobalKill();

    // A FileStream can neither skip to the end of this device nor read it without blocking.
    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "lseek")]
    private static partial long Seek(SafeHandle file, long offset, int whence);

    [LibraryImport("libc", EntryPoint = "read", SetLastError = true)]
    private static partial nint Read(SafeHandle file, Span<byte> buffer, nuint count);
}
