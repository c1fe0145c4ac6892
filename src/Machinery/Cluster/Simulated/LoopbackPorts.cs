using System.Net;
using System.Net.Sockets;

namespace MiniKube.Machinery.Cluster.Simulated;

/// <summary>TCP ports of 127.0.0.1. Another program can take a free one before it is used.</summary>
public static class LoopbackPorts
{
    /// <summary>Different ports that are free now.</summary>
    public static int[] Free(int count)
    {
        List<Socket> sockets = [];
        try
        {
            while (sockets.Count < count)
            {
                sockets.Add(NewSocket());
                sockets[^1].Bind(new IPEndPoint(IPAddress.Loopback, 0));
            }

            return [.. sockets.Select(socket => ((IPEndPoint)socket.LocalEndPoint!).Port)];
        }
        finally
        {
            sockets.ForEach(socket => socket.Dispose());
        }
    }

    /// <summary>Whether this user could listen on the port.</summary>
    public static bool IsFree(int port)
    {
        using var socket = NewSocket();
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private static Socket NewSocket() => new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
}
