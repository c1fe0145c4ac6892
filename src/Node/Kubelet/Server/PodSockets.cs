using System.ComponentModel;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace MiniKube.Node.Kubelet.Server;

/// <summary>Creates TCP sockets in the network namespace of a pod. A socket stays in the namespace in which it was created.</summary>
internal static partial class PodSockets
{
    private const int NetworkNamespace = 0x40000000, StreamClosedOnExec = 1 | 0x80000, Inet = 2, Inet6 = 10;

    /// <param name="path">The file of the namespace.</param>
    /// <exception cref="IOException">The namespace is gone, or does not support the family.</exception>
    public static Socket Create(string path, AddressFamily family)
    {
        using var own = File.OpenHandle("/proc/thread-self/ns/net");
        using var pod = File.OpenHandle(path);
        var domain = family == AddressFamily.InterNetworkV6 ? Inet6 : Inet;
        if (Enter(pod, NetworkNamespace) != 0) throw Failure(Marshal.GetLastPInvokeError());

        // Nothing else may run until the thread has returned: a thread that it started would stay in the pod's namespace.
        var (descriptor, error) = (NewSocket(domain, StreamClosedOnExec, 0), Marshal.GetLastPInvokeError());
        if (Enter(own, NetworkNamespace) != 0) Environment.FailFast("a thread cannot return to the network namespace of the node");
        return descriptor >= 0 ? new Socket(new SafeSocketHandle(descriptor, ownsHandle: true)) : throw Failure(error);
    }

    private static IOException Failure(int error) => new(new Win32Exception(error).Message);

    [LibraryImport("libc", EntryPoint = "setns", SetLastError = true)]
    private static partial int Enter(SafeFileHandle file, int type);

    [LibraryImport("libc", EntryPoint = "socket", SetLastError = true)]
    private static partial int NewSocket(int domain, int type, int protocol);
}
