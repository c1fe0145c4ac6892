using System.Globalization;
using System.Net.Sockets;
using MiniKube.Machinery.Cluster.Network;

namespace MiniKube.Machinery.Cluster.Observation.Trials;

/// <summary>Opens sockets in the network namespace of a node or a pod, which is found through one of its processes. Needs root.</summary>
internal static class ProcessNetwork
{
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

    /// <param name="pid">Null for this process.</param>
    /// <exception cref="IOException">The namespace cannot be entered.</exception>
    /// <exception cref="UnauthorizedAccessException">This is not root.</exception>
    public static Socket Open(int? pid, AddressFamily family, SocketType type)
    {
        var protocol = type == SocketType.Stream ? ProtocolType.Tcp : ProtocolType.Udp;
        return pid is null ? new Socket(family, type, protocol) : NamespaceSockets.Open($"/proc/{pid}/ns/net", family, type, protocol);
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
}
