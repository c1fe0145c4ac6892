using System.Net;
using System.Net.Sockets;

namespace MiniKube.Fakes;

/// <summary>Free loopback ports, each given once. Test processes run side by side: each has a range of its own, which it claims by
/// listening on the range's first port for as long as it lives.</summary>
public static class Ports
{
    private const int First = 22100;
    private const int Last = 24899;
    private const int RangeSize = 400;

    private static readonly TcpListener Claimed = Claim();

    private static int _taken;

    public static int Take()
    {
        for (var i = 1; i < RangeSize; i++)
        {
            var port = ((IPEndPoint)Claimed.LocalEndpoint).Port + 1 + (Interlocked.Increment(ref _taken) % (RangeSize - 1));
            if (IsFree(port)) return port;
        }

        throw new InvalidOperationException("no free port");
    }

    /// <summary>Binds without listening. A child that another test is starting has a copy of the socket for a moment, and a listening
    /// copy would keep the port taken.</summary>
    private static bool IsFree(int port)
    {
        using var probe = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            probe.Bind(new IPEndPoint(IPAddress.Loopback, port));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private static TcpListener Claim()
    {
        for (var port = First; port < Last; port += RangeSize)
            if (TryListen(port) is { } claim) return claim;
        throw new InvalidOperationException("no free range of ports");
    }

    private static TcpListener? TryListen(int port)
    {
        var listener = new TcpListener(IPAddress.Loopback, port);
        try
        {
            listener.Start();
            return listener;
        }
        catch (SocketException)
        {
            listener.Dispose();
            return null;
        }
    }
}
