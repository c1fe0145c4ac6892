using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace MiniKube.Machinery.Cluster.Network;

/// <summary>Tests whether the machine's firewall lets a node reach the ports of the API.</summary>
internal static partial class ApiPathProbe
{
    private const int NetworkNamespace = 0x40000000;

    /// <summary>Both ends of the handshake are in the kernel, so a busy machine does not need longer.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>Listens on the last port of the API servers unless one of them does, and connects to it from the node.</summary>
    /// <returns>Null if the connection succeeds, else why not.</returns>
    public static async Task<string?> FindFailureAsync(ClusterSpec spec, int node, CancellationToken cancellationToken)
    {
        var target = new IPEndPoint(IPAddress.Parse(spec.Network.ControlPlane), ClusterNetwork.ApiServerPort(ClusterSpec.MaxReplicas));
        using var listener = new TcpListener(target);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        try
        {
            Listen(listener);
            using var socket = SocketIn(ClusterNetwork.NodeNamespace(node));
            limit.CancelAfter(Timeout);
            await socket.ConnectAsync(target, limit.Token).ConfigureAwait(false);
            return null;
        }
        catch (Exception e) when (e is SocketException or IOException)
        {
            return e.Message;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return "no response";
        }
    }

    private static void Listen(TcpListener listener)
    {
        try
        {
            listener.Start();
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            // The API server will do.
        }
    }

    /// <summary>A socket stays in the namespace in which it was created. The thread is there only for that call.</summary>
    private static Socket SocketIn(string name)
    {
        using var own = File.OpenHandle("/proc/thread-self/ns/net");
        using var other = File.OpenHandle("/run/netns/" + name);
        if (Enter(other, NetworkNamespace) != 0) throw new IOException($"cannot enter {name}: {Marshal.GetLastPInvokeErrorMessage()}");
        try
        {
            return new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        }
        finally
        {
            _ = Enter(own, NetworkNamespace);
        }
    }

    [LibraryImport("libc", EntryPoint = "setns", SetLastError = true)]
    private static partial int Enter(SafeFileHandle file, int type);
}
