using System.Net;
using System.Net.Sockets;
using MiniKube.Machinery.Cluster.Planning;

namespace MiniKube.Machinery.Cluster.Network;

/// <summary>Tests whether the machine's firewall lets a node reach the ports of the API.</summary>
internal static class ApiPathProbe
{
    /// <summary>Both ends of the handshake are in the kernel, so a busy machine does not need longer.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>Listens on the last port of the API servers unless one of them does, and connects to it from the node.</summary>
    /// <returns>Null if the connection succeeds, else why not.</returns>
    public static async Task<string?> FindFailureAsync(ClusterPlan plan, int node, CancellationToken cancellationToken)
    {
        var target = new IPEndPoint(IPAddress.Parse(plan.Network.ControlPlane), ClusterNetwork.ApiServerPort(ClusterSpec.MaxReplicas));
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

    private static Socket SocketIn(string name) =>
        NamespaceSockets.Open("/run/netns/" + name, AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
}
