using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using MiniKube.Machinery.Cluster;

namespace MiniKube.Node.Agent.Reporting;

/// <summary>A network namespace with two UDP sockets in it. It has no name, so the kernel removes it and its link when this process ends.
/// </summary>
internal sealed partial class ProbeNamespace : IDisposable
{
    private const int NewNetwork = 0x40000000, Internet = 2, DatagramsClosedOnExec = 0x80002;
    private const uint GetNamespace = 0x894C;

    private readonly SafeFileHandle _namespace;

    private ProbeNamespace(int receiver, int sender, int space)
    {
        _namespace = new SafeFileHandle(space, ownsHandle: true);
        Receiver = new Socket(new SafeSocketHandle(receiver, ownsHandle: true));
        Sender = new Socket(new SafeSocketHandle(sender, ownsHandle: true));
    }

    public Socket Receiver { get; }

    /// <summary>It has another port than the receiver, so that no firewall takes one direction for the reply to the other.</summary>
    public Socket Sender { get; }

    /// <summary>A file by which other programs can refer to the namespace.</summary>
    public string Path => $"/proc/{Environment.ProcessId}/fd/{_namespace.DangerousGetHandle()}";

    /// <exception cref="ClusterException">The kernel refuses.</exception>
    public static ProbeNamespace Create()
    {
        var (receiver, sender, space, error) = (-1, -1, -1, 0);
        // The thread stays in the namespace, so it makes only these calls and ends: threads that it started would be in there, too.
        var thread = new Thread(() =>
        {
            if (Unshare(NewNetwork) < 0 || (receiver = OpenSocket(Internet, DatagramsClosedOnExec, 0)) < 0
                || (sender = OpenSocket(Internet, DatagramsClosedOnExec, 0)) < 0 || (space = Control(receiver, GetNamespace, 0)) < 0)
                error = Marshal.GetLastPInvokeError();
        });
        thread.Start();
        thread.Join();
        if (error == 0) return new ProbeNamespace(receiver, sender, space);
        foreach (var opened in (ReadOnlySpan<int>)[receiver, sender]) new SafeFileHandle(opened, ownsHandle: opened >= 0).Dispose();
        throw new ClusterException($"cannot create a network namespace: {Marshal.GetPInvokeErrorMessage(error)}");
    }

    public void Dispose()
    {
        Receiver.Dispose();
        Sender.Dispose();
        _namespace.Dispose();
    }

    [LibraryImport("libc", EntryPoint = "unshare", SetLastError = true)]
    private static partial int Unshare(int flags);

    [LibraryImport("libc", EntryPoint = "socket", SetLastError = true)]
    private static partial int OpenSocket(int family, int type, int protocol);

    [LibraryImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    private static partial int Control(int descriptor, nuint request, nint argument);
}
