using System.Buffers.Binary;
using System.Globalization;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Hosting.Health;

namespace MiniKube.Node.Proxy.LoadBalancers;

/// <summary>Answers on the health check node ports of Services, so that load balancers send traffic only to nodes with endpoints. Rules
/// redirect all these ports to one: a tenant can have thousands of them, and each listener would take memory of every node.</summary>
public sealed class HealthCheckPorts(TimeProvider time) : IAsyncDisposable
{
    private static readonly TimeSpan LongestSync = TimeSpan.FromMinutes(1);
    private readonly Lock _gate = new();
    private long? _syncingSince;
    private HealthServer? _server;
    private volatile IReadOnlyDictionary<int, LocalEndpoints> _answers = new Dictionary<int, LocalEndpoints>();

    /// <summary>The port that requests are redirected to.</summary>
    public int Port => _server?.Address.Port ?? 0;

    public async Task StartAsync(bool isDualStack, ILoggerFactory logs, CancellationToken cancellationToken) =>
        _server = await HealthServer.StartAsync(new HealthServerOptions { Address = isDualStack ? "::" : "0.0.0.0", Port = 0, Tls = false },
            AnswerAsync, logs, cancellationToken);

    /// <param name="answers">By health check node port.</param>
    public void Apply(IReadOnlyDictionary<int, LocalEndpoints> answers) => _answers = answers;

    /// <summary>Unless <see cref="SyncSucceeded"/> follows within a minute, all ports report that the node is not healthy.</summary>
    public void SyncStarted()
    {
        lock (_gate) _syncingSince ??= time.GetTimestamp();
    }

    public void SyncSucceeded()
    {
        lock (_gate) _syncingSince = null;
    }

    /// <summary>Null if no Service has this health check node port.</summary>
    public LocalEndpoints? AnswerFor(int port)
    {
        if (!_answers.TryGetValue(port, out var answer)) return null;
        lock (_gate) return answer with { IsProxyHealthy = _syncingSince is not { } since || time.GetElapsedTime(since) < LongestSync };
    }

    public async ValueTask DisposeAsync()
    {
        if (_server is not null) await _server.DisposeAsync();
    }

    private Task AnswerAsync(HttpContext http)
    {
        if (AnswerFor(OriginalPort(http)) is not { } answer)
        {
            http.Response.StatusCode = StatusCodes.Status404NotFound;
            return Task.CompletedTask;
        }

        http.Response.StatusCode = answer.IsHealthy ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable;
        http.Response.ContentType = "application/json";
        http.Response.Headers["X-Load-Balancing-Endpoint-Weight"] = answer.Count.ToString(CultureInfo.InvariantCulture);
        return http.Response.WriteAsync(answer.ToJson(), http.RequestAborted);
    }

    /// <summary>The port that the client has connected to. The kernel remembers it as part of an address, after its family.</summary>
    private static int OriginalPort(HttpContext http)
    {
        const int originalDestination = 80;
        var level = http.Connection.RemoteIpAddress is { AddressFamily: AddressFamily.InterNetworkV6, IsIPv4MappedToIPv6: false }
            ? (int)ProtocolType.IPv6
            : (int)ProtocolType.IP;
        Span<byte> address = stackalloc byte[28];
        try
        {
            http.Features.GetRequiredFeature<IConnectionSocketFeature>().Socket.GetRawSocketOption(level, originalDestination, address);
            return BinaryPrimitives.ReadUInt16BigEndian(address[2..]);
        }
        catch (SocketException)
        {
            return 0; // it was not redirected
        }
    }
}
