using System.Net;
using System.Net.Sockets;

namespace MiniKube.Testing.Host.Clusters;

/// <summary>The ports of a cluster on loopback.</summary>
internal sealed record ClusterPorts(int Api, int Store, int StorePeer)
{
    public string Server => $"https://127.0.0.1:{Api}";

    /// <summary>Ports that are free now. Another program can take one before it is used, so a start that fails for this is repeated.
    /// </summary>
    /// <param name="api">The port of the API server, or 0 for any.</param>
    public static ClusterPorts Free(int api = 0)
    {
        using Socket first = Bound(), second = Bound(), third = Bound();
        return new(api == 0 ? PortOf(first) : api, PortOf(second), PortOf(third));
    }

    /// <summary>Whether a component has failed because its port is taken.</summary>
    public static bool IsInUse(Exception? error) => error is not null
        && (error is SocketException { SocketErrorCode: SocketError.AddressAlreadyInUse } || IsInUse(error.InnerException));

    private static Socket Bound()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        return socket;
    }

    private static int PortOf(Socket socket) => ((IPEndPoint)socket.LocalEndPoint!).Port;
}
