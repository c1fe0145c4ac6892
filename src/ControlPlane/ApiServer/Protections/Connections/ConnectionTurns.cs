using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using MiniKube.ControlPlane.ApiServer.Http;
using MiniKube.Machinery.Hosting.Loops;

namespace MiniKube.ControlPlane.ApiServer.Protections.Connections;

/// <summary>Makes HTTP/2 connections take turns at starting requests while the server is congested. Kestrel puts every request that arrives
/// into the queue of the thread pool, before anything can refuse it. A few hundred connections could keep 100,000 requests there, and
/// pings, handshakes and health checks would time out behind them. With turns, those requests wait in the sockets of their clients.
/// </summary>
public sealed class ConnectionTurns(Func<bool> isCongested) : IDisposable
{
    private const int CongestedQueue = 64;
    private const int TurnsAtOnce = 8;
    private readonly SemaphoreSlim _turns = new(TurnsAtOnce);

    public ConnectionTurns()
        : this(() => ThreadPool.PendingWorkItemCount > CongestedQueue)
    {
    }

    /// <summary>While connections wait, all others have to wait too, or they would overtake them.</summary>
    internal bool AreNeeded => _turns.CurrentCount == 0 || isCongested();

    /// <summary>Connection middleware, to be used after TLS. An HTTP/1.1 connection has one request at a time anyway.</summary>
    public ConnectionDelegate Pace(ConnectionDelegate next) => connection =>
    {
        if (connection.Features.Get<ITlsApplicationProtocolFeature>() is not { ApplicationProtocol.Span: [(byte)'h', (byte)'2'] })
            return next(connection);
        var input = new PacedInput(connection.Transport.Input, this);
        connection.Features.Set(input);
        connection.Transport = new DuplexPipe(input, connection.Transport.Output);
        return next(connection);
    };

    public void Dispose() => _turns.Dispose();

    /// <summary>A turn is one pass through the queue of the thread pool, so requests start no faster than that queue moves.</summary>
    internal ValueTask WaitAsync(CancellationToken cancellationToken) => _turns.TakeTurnAsync(cancellationToken);
}
