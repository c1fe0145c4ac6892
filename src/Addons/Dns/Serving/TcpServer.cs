using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Hosting.Health;

namespace MiniKube.Addons.Dns.Serving;

/// <summary>Serves DNS over TCP, for answers that do not fit into a packet.</summary>
public sealed class TcpServer(IPEndPoint address, QueryHandler handler, ILogger log) : IDisposable
{
    private const int LargestQuery = 4096;
    private const int MaxConnections = 256;
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(10);

    /// <summary>A client that needs longer connects again, so that nobody keeps what others need.</summary>
    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(30);
    private readonly TcpListener _listener = new(address);
    private readonly FairShares<IPAddress> _connections = new(MaxConnections);

    /// <exception cref="SocketException">The port is taken.</exception>
    public void Bind() => _listener.Start();

    /// <summary>Runs until cancelled. Connections of a client that has too many are closed.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true) _ = ServeAsync(await _listener.AcceptTcpClientAsync(cancellationToken), cancellationToken);
    }

    public void Dispose() => _listener.Dispose();

    private async Task ServeAsync(TcpClient client, CancellationToken cancellationToken)
    {
        try
        {
            using (client)
            {
                var from = ((IPEndPoint)client.Client.RemoteEndPoint!).Address;
                using var slot = _connections.TryTake(from);
                if (slot is not null) await ServeAsync(client.GetStream(), from, cancellationToken);
            }
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            // The client has gone, or has nothing more to ask.
        }
        catch (Exception e)
        {
            log.QueryFailed(e);
        }
    }

    private async Task ServeAsync(NetworkStream stream, IPAddress client, CancellationToken cancellationToken)
    {
        using var life = new CancellationTokenSource(Lifetime);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(life.Token, cancellationToken);
        do limit.CancelAfter(IdleTimeout);
        while (await ServeOneAsync(stream, client, limit.Token));
    }

    private async Task<bool> ServeOneAsync(NetworkStream stream, IPAddress client, CancellationToken cancellationToken)
    {
        // A client that sends queries without a pause would keep the thread, and with it the loop that accepts the others.
        await Task.Yield();
        var size = new byte[2];
        await stream.ReadExactlyAsync(size, cancellationToken);
        var length = BinaryPrimitives.ReadUInt16BigEndian(size);
        if (length > LargestQuery) return false;
        var packet = new byte[length];
        await stream.ReadExactlyAsync(packet, cancellationToken);
        if (await handler.AnswerAsync(packet, client, isUdp: false, cancellationToken) is not { } response) return false;
        BinaryPrimitives.WriteUInt16BigEndian(size, (ushort)response.Length);
        await stream.WriteAsync((byte[])[.. size, .. response], cancellationToken);
        return true;
    }
}
