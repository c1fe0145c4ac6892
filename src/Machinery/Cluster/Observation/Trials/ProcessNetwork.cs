using System.Globalization;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace MiniKube.Machinery.Cluster.Observation.Trials;

/// <summary>Opens sockets in the network namespace of a node or a pod, which is found through one of its processes. Needs root.</summary>
internal static partial class ProcessNetwork
{
    private const int NetworkNamespace = 0x40000000;

    /// <summary>The pid of a process in the cgroup of a pod; null if there is none.</summary>
    public static int? FindInPod(string uid)
    {
        if (!Guid.TryParseExact(uid, "D", out _)) return null;
        foreach (var folder in Directory.EnumerateDirectories("/proc"))
        {
            if (int.TryParse(Path.GetFileName(folder), CultureInfo.InvariantCulture, out var pid) && IsInPod(folder, uid)) return pid;
        }

        return null;
    }

    /// <summary>A socket stays in the namespace in which it was created, so the thread is there only for that call.</summary>
    /// <param name="pid">Null for this process.</param>
    /// <exception cref="IOException">The namespace cannot be entered.</exception>
    /// <exception cref="UnauthorizedAccessException">This is not root.</exception>
    public static Socket Open(int? pid, AddressFamily family, SocketType type)
    {
        var protocol = type == SocketType.Stream ? ProtocolType.Tcp : ProtocolType.Udp;
        if (pid is null) return new Socket(family, type, protocol);
        using var own = File.OpenHandle("/proc/thread-self/ns/net");
        using var other = File.OpenHandle($"/proc/{pid}/ns/net");
        if (Enter(other, NetworkNamespace) != 0) throw new IOException($"setns: {Marshal.GetLastPInvokeErrorMessage()}");
        try
        {
            return new Socket(family, type, protocol);
        }
        finally
        {
            _ = Enter(own, NetworkNamespace);
        }
    }

    /// <summary>In the name of a systemd slice, the UID has underscores.</summary>
    private static bool IsInPod(string process, string uid)
    {
        try
        {
            return File.ReadAllText(process + "/cgroup").Replace('_', '-').Contains("pod" + uid, StringComparison.Ordinal);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    [LibraryImport("libc", EntryPoint = "setns", SetLastError = true)]
    private static partial int Enter(SafeFileHandle file, int type);
}
