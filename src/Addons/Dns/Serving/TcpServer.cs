using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;
using MiniKube.Addons.Dns.Forwarding;
using MiniKube.Addons.Dns.Logging;
using MiniKube.Machinery.Hosting.Health;
using MiniKube.Machinery.Limits;

namespace MiniKube.Addons.Dns.Serving;

/// <summary>Serves DNS over TCP, for answers that do not fit into a packet.</summary>
public sealed class TcpServer(IPEndPoint address, QueryHandler handler, ILogger log) : IDisposable
{
    private const int LargestQuery = 4096;

    /// <summary>Socket buffers count towards the memory limit, and would grow to megabytes for a client that does not read.</summary>
    private const int SocketBuffer = 16 << 10;
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan OutOfFilesPause = TimeSpan.FromMilliseconds(100);

    /// <summary>A client that needs longer connects again, so that nobody keeps what others need.</summary>
    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(30);

    private static readonly Limit Connections = new("dns-tcp-connections", 256, "connections")
    {
        Rule = "The TCP connections of the DNS server, each for at most 30 seconds. When there are no more, the client with the most "
            + "connections loses one.",
        InKubernetes = "No limit.",
    };

    private static readonly Limit Queries = new("dns-tcp-queries-per-client", 1, "query")
    {
        IsForTenants = true,
        Rule = "The TCP queries of one client that the DNS server works on at the same time, not counting those that wait for a name "
            + "server. The others wait.",
        InKubernetes = "No limit.",
    };

    private readonly TcpListener _listener = new(address);
    private readonly ConnectionShares _connections = new(Connections);
    private readonly KeyedConcurrency _turns = new(Queries);

    /// <returns>The bound address, including the assigned port.</returns>
    /// <exception cref="SocketException">The port is taken.</exception>
    public IPEndPoint Bind()
    {
        _listener.Server.SendBufferSize = _listener.Server.ReceiveBufferSize = SocketBuffer;
        _listener.Start();
        return (IPEndPoint)_listener.LocalEndpoint;
    }

    /// <summary>Runs until cancelled. At the connection limit, the client with the most connections loses one.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                _ = ServeAsync(await _listener.AcceptTcpClientAsync(cancellationToken), cancellationToken);
            }
            catch (SocketException e) when (e.SocketErrorCode == SocketError.TooManyOpenSockets)
            {
                // The connection stays in the backlog, so the next attempt would fail at once as well.
                await Task.Delay(OutOfFilesPause, cancellationToken);
            }
            catch (SocketException e) when (e.SocketErrorCode != SocketError.OperationAborted)
            {
                // Only this connection has failed, for example because it comes from port 0.
            }
        }
    }

    public void Dispose() => _listener.Dispose();

    private async Task ServeAsync(TcpClient client, CancellationToken cancellationToken)
    {
        try
        {
            using (client)
            {
                var (from, stream) = ((IPEndPoint)client.Client.RemoteEndPoint!, client.GetStream());
                using var life = new CancellationTokenSource(Lifetime);
                using var limit = CancellationTokenSource.CreateLinkedTokenSource(life.Token, cancellationToken);
                await using var connection = new Connection(client.Client, limit) { RemoteEndPoint = from };
                await _connections.Limit(_ => ServeAsync(stream, from.Address, limit))(connection);
            }
        }
        catch (Exception e) when (e is IOException or OperationCanceledException or ObjectDisposedException)
        {
            // The client disconnected, was evicted, or was idle for too long.
        }
        catch (Exception e)
        {
            log.QueryFailed(e);
        }
    }

    private async Task ServeAsync(NetworkStream stream, IPAddress client, CancellationTokenSource limit)
    {
        do limit.CancelAfter(IdleTimeout);
        while (await ServeOneAsync(stream, client, limit));
    }

    private async Task<bool> ServeOneAsync(NetworkStream stream, IPAddress client, CancellationTokenSource limit)
    {
        var cancellationToken = limit.Token;
        var size = new byte[2];
        await stream.ReadExactlyAsync(size, cancellationToken);
        var length = BinaryPrimitives.ReadUInt16BigEndian(size);
        if (length > LargestQuery) return false;
        var packet = new byte[length];
        await stream.ReadExactlyAsync(packet, cancellationToken);
        limit.CancelAfter(Forwarder.Timeout + IdleTimeout); // a client that waits for a slow name server is not idle
        if (await AnswerInTurnAsync(packet, client, cancellationToken) is not { } response) return false;
        BinaryPrimitives.WriteUInt16BigEndian(size, (ushort)response.Length);
        await stream.WriteAsync((byte[])[.. size, .. response], cancellationToken);
        return true;
    }

    /// <summary>Queues at most one query per client on the thread pool, regardless of its number of connections.</summary>
    private async Task<byte[]?> AnswerInTurnAsync(byte[] packet, IPAddress client, CancellationToken cancellationToken)
    {
        ValueTask<byte[]?> answer;
        using (await _turns.EnterAsync(handler.MultiTenant ? client.ToString() : null, cancellationToken))
        {
            // Yield, so that a client that sends queries continuously cannot block the accept loop.
            await Task.Yield();
            // Not cancelled with the connection: a forwarded query keeps running and must count against its client until it ends.
            answer = handler.AnswerAsync(packet, client, isUdp: false, CancellationToken.None);
        }

        return await answer;
    }

    private sealed class Connection(Socket socket, CancellationTokenSource limit) : DefaultConnectionContext
    {
        public override void Abort(ConnectionAbortedException abortReason)
        {
            socket.Close(timeout: 0);
            try
            {
                limit.Cancel();
            }
            catch (ObjectDisposedException)
            {
                // The connection is already closed.
            }
        }
    }
}
