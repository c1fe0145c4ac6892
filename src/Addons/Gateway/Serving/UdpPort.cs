using System.Buffers;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using MiniKube.Addons.Gateway.Routing;

namespace MiniKube.Addons.Gateway.Serving;

/// <summary>The port of a UDP listener. Each client gets its own socket to one endpoint, so that the answers find their way back.</summary>
internal sealed class UdpPort : IAsyncDisposable
{
    private const int MaxPacketBytes = 65_535;

    /// <summary>Beyond this, the oldest sessions end. DNS clients use a new port for each query.</summary>
    private const int MaxSessions = 10_000;

    private static readonly TimeSpan IdleTime = TimeSpan.FromMinutes(2);

    private readonly ConcurrentDictionary<EndPoint, Session> _sessions = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly Socket _socket;
    private readonly EndpointTable _endpoints;
    private readonly Task _running;
    private volatile ListenerRoutes _routes;

    /// <exception cref="SocketException">The port is taken.</exception>
    public UdpPort(IPEndPoint address, ListenerRoutes routes, EndpointTable endpoints)
    {
        (_routes, _endpoints) = (routes, endpoints);
        _socket = new Socket(address.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
        if (address.Address.Equals(IPAddress.IPv6Any)) _socket.DualMode = true;
        _socket.Bind(address);
        Address = (IPEndPoint)_socket.LocalEndPoint!;
        _running = Task.Run(RunAsync, CancellationToken.None);
    }

    /// <summary>With the real port.</summary>
    public IPEndPoint Address { get; }

    public ListenerRoutes Routes
    {
        get => _routes;
        set => _routes = value;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach (var session in _sessions.Values) session.Socket.Dispose();
        _socket.Dispose();
        _stop.Dispose();
    }

    private async Task RunAsync()
    {
        var buffer = new byte[MaxPacketBytes];
        while (true)
        {
            try
            {
                var packet = await _socket.ReceiveFromAsync(buffer, Address, _stop.Token);
                if (await SessionOfAsync(packet.RemoteEndPoint) is not { } session) continue;

                session.LastUse = Environment.TickCount64;
                await session.Socket.SendAsync(buffer.AsMemory(0, packet.ReceivedBytes), _stop.Token);
            }
            catch (Exception e) when (e is SocketException or ObjectDisposedException)
            {
                // The packet is lost, as UDP allows.
            }
        }
    }

    /// <summary>A client keeps its endpoint for as long as the route leads there. Null if there is no endpoint.</summary>
    private async ValueTask<Session?> SessionOfAsync(EndPoint client)
    {
        var route = _routes.RouteFor("");
        if (_sessions.TryGetValue(client, out var known))
        {
            if (route?.Targets.Any(t => t.Backend is { } b && _endpoints.Of(b).Contains(known.Endpoint)) == true) return known;
            End(client, known);
        }

        if (route?.Choose(Random.Shared).Backend is not { } backend || _endpoints.Of(backend) is not [_, ..] candidates) return null;
        if (_sessions.Count >= MaxSessions)
        {
            foreach (var (other, old) in _sessions.ToArray().OrderBy(s => s.Value.LastUse).Take(MaxSessions / 10)) End(other, old);
        }

        var session = _sessions[client] = new Session(candidates[Random.Shared.Next(candidates.Length)]);
        try
        {
            await session.Socket.ConnectAsync(EndpointTable.Parse(session.Endpoint), _stop.Token);
        }
        finally
        {
            _ = ReturnAnswersAsync(client, session);
        }

        return session;
    }

    private async Task ReturnAnswersAsync(EndPoint client, Session session)
    {
        try
        {
            while (await HasAnswerAsync(session))
            {
                using var buffer = MemoryPool<byte>.Shared.Rent(MaxPacketBytes);
                var length = await session.Socket.ReceiveAsync(buffer.Memory, CancellationToken.None);
                session.LastUse = Environment.TickCount64;
                await _socket.SendToAsync(buffer.Memory[..length], client, CancellationToken.None);
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The client's next packet begins another session.
        }
        finally
        {
            End(client, session);
        }
    }

    /// <summary>Waits without a buffer. False if the session has been idle for too long.</summary>
    private static async Task<bool> HasAnswerAsync(Session session)
    {
        Task arrival = session.Socket.ReceiveAsync(session.Peeked, SocketFlags.Peek);
        while (!arrival.IsCompleted && Environment.TickCount64 - session.LastUse < IdleTime.TotalMilliseconds)
            await arrival.WaitAsync(IdleTime).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return arrival.IsCompletedSuccessfully;
    }

    private void End(EndPoint client, Session session)
    {
        _sessions.TryRemove(KeyValuePair.Create(client, session));
        session.Socket.Dispose();
    }

    private sealed class Session(string endpoint)
    {
        public string Endpoint => endpoint;

        public Socket Socket { get; } = new(SocketType.Dgram, ProtocolType.Udp);

        public ArraySegment<byte> Peeked { get; } = new byte[1];

        public long LastUse { get; set; } = Environment.TickCount64;
    }
}
