using System.Collections.Concurrent;
using System.Globalization;
using System.Net.Sockets;
using System.Text;
using MiniKube.Node.Kubelet.Server.Spdy;

namespace MiniKube.Node.Kubelet.Server;

/// <summary>Port forwarding as kubectl does it over SPDY: for each connection a pair of streams, one for data and one for an error, joined
/// by their request id.</summary>
public sealed class PortForwardTunnel(SpdyServer spdy, PodDialer pod) : IDisposable
{
    public const string Protocol = "SPDY/3.1+portforward.k8s.io";

    /// <summary>Of one client at a time.</summary>
    public const int MaxConnections = 256;

    /// <summary>Clients count their requests. Compression would let them fill megabytes with longer ids.</summary>
    private const int MaxRequestId = 64;

    private const int BufferSize = 32 * 1024;
    private readonly Dictionary<string, uint> _errors = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<uint, PodConnection> _connections = [];

    /// <summary>Runs until the client hangs up.</summary>
    /// <exception cref="InvalidDataException">The client breaks the protocol, or wants too much at once.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var hangUp = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        try
        {
            while (await spdy.ReceiveAsync(cancellationToken) is var (frame, headers))
            {
                if (frame.Type == SpdyFrameType.SynStream) await OpenAsync(frame.StreamId, headers, hangUp.Token);
                else await ForwardAsync(frame, cancellationToken);
            }
        }
        finally
        {
            await hangUp.CancelAsync();
            foreach (var connection in _connections.Values) connection.Client.Dispose();
            await Task.WhenAll(_connections.Values.Select(c => c.Pump)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public void Dispose()
    {
        foreach (var connection in _connections.Values) connection.Client.Dispose();
    }

    // The error stream of a pair comes first.
    private async Task OpenAsync(uint id, IReadOnlyDictionary<string, string> headers, CancellationToken cancellationToken)
    {
        if (_errors.Count + _connections.Count >= MaxConnections)
            throw new InvalidDataException($"more than {MaxConnections} connections at once");
        var request = headers.GetValueOrDefault("requestid", "");
        if (request.Length > MaxRequestId) throw new InvalidDataException($"a request id of more than {MaxRequestId} characters");
        if (headers.GetValueOrDefault("streamtype") == "error")
        {
            _errors[request] = id;
            return;
        }
        if (!_errors.Remove(request, out var error)) return;
        if (!ushort.TryParse(headers.GetValueOrDefault("port"), CultureInfo.InvariantCulture, out var port) || port == 0)
            throw new InvalidDataException("\"port\" is not a port");
        if (await DialAsync(error, id, port, cancellationToken) is not { } client) return;
        var connection = _connections[id] = new PodConnection(client);
        connection.Pump = PumpAsync(connection, id, error, cancellationToken);
    }

    private async Task<TcpClient?> DialAsync(uint error, uint data, int port, CancellationToken cancellationToken)
    {
        try
        {
            return await pod.DialAsync(port, cancellationToken);
        }
        catch (RequestException e)
        {
            await spdy.SendAsync(error, Encoding.UTF8.GetBytes(e.Message), fin: true, cancellationToken);
            await spdy.SendAsync(data, default, fin: true, cancellationToken);
            return null;
        }
    }

    private async Task ForwardAsync(SpdyFrame frame, CancellationToken cancellationToken)
    {
        if (!_connections.TryGetValue(frame.StreamId, out var connection)) return;
        try
        {
            if (frame.Payload.Length > 0) await connection.Client.GetStream().WriteAsync(frame.Payload, cancellationToken);
            if (frame.Fin) connection.Client.Client.Shutdown(SocketShutdown.Send);
        }
        catch (Exception e) when (e is IOException or SocketException or ObjectDisposedException or InvalidOperationException)
        {
            // The pod has closed its end; the pump tells the client.
        }
        if (frame.Fin) EndHalf(frame.StreamId, connection);
    }

    private async Task PumpAsync(PodConnection connection, uint data, uint error, CancellationToken cancellationToken)
    {
        var buffer = new byte[BufferSize];
        try
        {
            var stream = connection.Client.GetStream();
            while (await stream.ReadAsync(buffer, cancellationToken) is var length and > 0)
                await spdy.SendAsync(data, buffer.AsMemory(0, length), fin: false, cancellationToken);
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            // An abrupt end is an end.
        }
        await spdy.SendAsync(data, default, fin: true, cancellationToken);
        await spdy.SendAsync(error, default, fin: true, cancellationToken);
        EndHalf(data, connection);
    }

    // Once both sides have said all, the connection goes: a client may open thousands one after the other.
    private void EndHalf(uint id, PodConnection connection)
    {
        if (Interlocked.Increment(ref connection.EndedHalves) < 2) return;
        connection.Client.Dispose();
        _connections.TryRemove(id, out _);
    }

    private sealed class PodConnection(TcpClient client)
    {
        public int EndedHalves;

        public TcpClient Client => client;

        public Task Pump { get; set; } = Task.CompletedTask;
    }
}
