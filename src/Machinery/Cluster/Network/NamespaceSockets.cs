using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace MiniKube.Machinery.Cluster.Network;

/// <summary>Opens sockets in other network namespaces. Needs root.</summary>
internal static partial class NamespaceSockets
{
    private const int NetworkNamespace = 0x40000000;

    /// <summary>A socket stays in the namespace in which it was created, so the thread is there only for that call.</summary>
    /// <param name="file">The namespace, such as <c>/proc/PID/ns/net</c>.</param>
    /// <exception cref="IOException">It cannot be entered.</exception>
    public static Socket Open(string file, AddressFamily family, SocketType type, ProtocolType protocol)
    {
        using var own = File.OpenHandle("/proc/thread-self/ns/net");
        using var other = File.OpenHandle(file);
        if (Enter(other, NetworkNamespace) != 0) throw new IOException($"cannot enter {file}: {Marshal.GetLastPInvokeErrorMessage()}");
        try
        {
            return new Socket(family, type, protocol);
        }
        finally
        {
            _ = Enter(own, NetworkNamespace);
        }
    }

    [LibraryImport("libc", EntryPoint = "setns", SetLastError = true)]
    private static partial int Enter(SafeFileHandle file, int type);
}
