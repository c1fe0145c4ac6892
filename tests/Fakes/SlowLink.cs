using System.Net;
using System.Net.Sockets;

namespace MiniKube.Fakes;

/// <summary>
/// A relay in front of a server that behaves like a distant network: each reply is delayed, and arrives in several packets.
/// On plain loopback, a client always finds a whole reply in its first read.
/// </summary>
public sealed class SlowLink : IAsyncDisposable
{
    private static readonly TimeSpan PauseBetweenPieces = TimeSpan.FromMilliseconds(5);

    private readonly EndPoint _server;
    private readonly TimeSpan _delay;
    private readonly Socket _listener;
    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _accepting;
    private int _splitReplies;

    /// <param name="server">A TCP address, or a Unix socket.</param>
    /// <param name="listenOn">By default, a free port on loopback.</param>
    /// <param name="delay">How long each reply is held back. By default, 100 ms.</param>
    public SlowLink(EndPoint server, EndPoint? listenOn = null, TimeSpan? delay = null)
    {
        _server = server;
        _delay = delay ?? TimeSpan.FromMilliseconds(100);
        listenOn ??= new IPEndPoint(IPAddress.Loopback, 0);
        _listener = CreateSocket(listenOn);
        _listener.Bind(listenOn);
        _listener.Listen();
        _accepting = AcceptAsync();
    }

    public int Port => ((IPEndPoint)_listener.LocalEndPoint!).Port;

    /// <summary>How many replies have been split. A test checks this to know that its client has used the link.</summary>
    public int SplitReplies => Volatile.Read(ref _splitReplies);

    /// <summary>Puts a link in front of the server at a URL on loopback.</summary>
    public static SlowLink To(Uri server, TimeSpan? delay = null) => new(new IPEndPoint(IPAddress.Loopback, server.Port), delay: delay);

    /// <summary>The same URL, with the port of this link.</summary>
    public Uri Through(Uri url) => new UriBuilder(url) { Port = Port }.Uri;

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _accepting;
        _listener.Dispose();
        _stopping.Dispose();
    }

    private static Socket CreateSocket(EndPoint address)
    {
        if (address is UnixDomainSocketEndPoint)
        {
            return new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        }

        return new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
    }

    private async Task AcceptAsync()
    {
        var connections = new List<Task>();
        try
        {
            while (true)
            {
                var client = await _listener.AcceptAsync(_stopping.Token);
                connections.Add(RelayAsync(client));
            }
        }
        catch (OperationCanceledException)
        {
            await Task.WhenAll(connections);
        }
    }

    private async Task RelayAsync(Socket client)
    {
        using var server = CreateSocket(_server);
        await using var toClient = new NetworkStream(client, ownsSocket: true);
        try
        {
            await server.ConnectAsync(_server, _stopping.Token);
            await using var toServer = new NetworkStream(server);
            var requests = ForwardRequestsAsync(toClient, toServer);
            await ForwardRepliesAsync(toServer, toClient);
            client.Shutdown(SocketShutdown.Send);
            await requests;
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException)
        {
            // One side has gone, or the link is being disposed. Closing the sockets tells the other side.
        }
    }

    private async Task ForwardRequestsAsync(NetworkStream client, NetworkStream server)
    {
        try
        {
            await client.CopyToAsync(server, _stopping.Token);
        }
        finally
        {
            server.Socket.Shutdown(SocketShutdown.Send);
        }
    }

    /// <summary>Splits after the first byte, which is inside any prefix with a length, then in the middle, and before the last byte.</summary>
    private async Task ForwardRepliesAsync(NetworkStream server, NetworkStream client)
    {
        var buffer = new byte[1 << 20];
        while (true)
        {
            var length = await server.ReadAsync(buffer, _stopping.Token);
            if (length == 0)
            {
                return;
            }

            Interlocked.Increment(ref _splitReplies);
            await Task.Delay(_delay, _stopping.Token);

            var start = 0;
            foreach (var end in (int[])[1, length / 2, length - 1, length])
            {
                if (end > start)
                {
                    await client.WriteAsync(buffer.AsMemory(start..end), _stopping.Token);
                    await Task.Delay(PauseBetweenPieces, _stopping.Token);
                    start = end;
                }
            }
        }
    }
}
