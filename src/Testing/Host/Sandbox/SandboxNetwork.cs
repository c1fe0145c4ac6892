using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace MiniKube.Testing.Host.Sandbox;

/// <summary>Relays connections into and out of a sandbox. A socket belongs to the network of the thread that creates it, and a thread to
/// that of its creator. So this uses threads of its own and blocking calls, and never the thread pool.</summary>
internal static class SandboxNetwork
{
    private const int BufferSize = 32 * 1024;

    /// <summary>Gives the calling thread a network of its own, in which one port leads to the same port of the machine.</summary>
    public static void Isolate(int serverPort)
    {
        var leaving = new BlockingCollection<Socket>();
        Serve(leaving.Take, client =>
        {
            using var server = Connect(IPAddress.Loopback, serverPort);
            if (server is not null) Join(client, server);
        });
        SandboxCalls.EnterNewNetwork();
        var listener = Listen(new IPEndPoint(IPAddress.Loopback, serverPort));
        listener.NoDelay = true;
        Start(() =>
        {
            while (true) leaving.Add(listener.Accept());
        });
    }

    /// <summary>Leads a unix socket to the loopback of the calling thread. A client sends the port in two bytes, and gets one that says
    /// whether it is connected.</summary>
    public static void Publish(string path) => Serve(Listen(new UnixDomainSocketEndPoint(path)).Accept, client =>
    {
        var header = new byte[2];
        using (var stream = new NetworkStream(client)) stream.ReadExactly(header);
        var port = BinaryPrimitives.ReadUInt16BigEndian(header);
        using var server = Connect(IPAddress.Loopback, port) ?? Connect(IPAddress.IPv6Loopback, port);
        client.Send([server is null ? (byte)0 : (byte)1]);
        if (server is not null) Join(client, server);
    });

    public static Socket Listen(EndPoint address)
    {
        var listener = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Unspecified);
        listener.Bind(address);
        listener.Listen();
        return listener;
    }

    public static void Serve(Func<Socket> accept, Action<Socket> serve) => Start(() =>
    {
        while (true)
        {
            var client = accept();
            Start(() =>
            {
                using (client) Try(() => serve(client));
            });
        }
    });

    private static Socket? Connect(IPAddress address, int port)
    {
        if (address.AddressFamily == AddressFamily.InterNetworkV6 && !Socket.OSSupportsIPv6) return null;
        var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        if (Try(() => socket.Connect(address, port))) return socket;
        socket.Dispose();
        return null;
    }

    public static void Join(Socket client, Socket server)
    {
        var replies = Start(() => Copy(server, client));
        Copy(client, server);
        replies.Join();
    }

    /// <summary>Passes on the end of the data too. After an error, it also ends the other direction.</summary>
    private static void Copy(Socket from, Socket to)
    {
        var (buffer, sending) = (new byte[BufferSize], SocketError.Success);
        SocketError receiving;
        while (from.Receive(buffer, SocketFlags.None, out receiving) is > 0 and var count)
        {
            if (to.Send(buffer, 0, count, SocketFlags.None, out sending) < count) break;
        }

        var hasFailed = receiving != SocketError.Success || sending != SocketError.Success;
        Try(() => to.Shutdown(hasFailed ? SocketShutdown.Both : SocketShutdown.Send));
    }

    public static bool Try(Action action)
    {
        try
        {
            action();
            return true;
        }
        catch (Exception e) when (e is SocketException or IOException)
        {
            return false;
        }
    }

    public static Thread Start(ThreadStart work)
    {
        var thread = new Thread(work) { IsBackground = true };
        thread.Start();
        return thread;
    }
}
