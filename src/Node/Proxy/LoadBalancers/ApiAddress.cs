using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Hosting.Files;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Hosting.Streams;
using MiniKube.Machinery.Hosting.Tls;
using MiniKube.Node.Proxy.Commands;

namespace MiniKube.Node.Proxy.LoadBalancers;

/// <summary>Takes part in the election for the address of <c>mk init --api-address</c> while this machine's API server is ready. Without
/// the proxy, nothing would notice that the server has ended, so the kernel removes the address unless it is renewed.</summary>
/// <param name="file">Has the address, or nothing. It can change at any time.</param>
/// <param name="readiness">Where this machine's API server says whether it is ready.</param>
internal sealed class ApiAddress(string file, Uri readiness, ICommandRunner commands, OpenSocket open, TimeProvider time, ILogger log)
    : IDisposable
{
    /// <summary>An election in the store, or a busy moment, must not move the address, because that breaks its connections.</summary>
    internal const int MaxFailedChecks = 4;

    /// <summary>The server is on this machine and gets no secret, so its certificate is not verified.</summary>
    private readonly HttpClient _http = new(new SocketsHttpHandler
    {
        UseProxy = false,
        ConnectCallback = HttpConnections.ConnectAsync,
        SslOptions = ClientTls.Unverified(),
    })
    {
        // A slow answer counts. A server that gives none for this long hangs, and loses the address at once.
        Timeout = TimeSpan.FromSeconds(15),
    };

    private int _checksLeft;

    /// <summary>A server that lacks only a KMS plugin serves most requests, and the others probably lack it too.</summary>
    public static Uri LocalReadiness { get; } = new("https://127.0.0.1:6443/readyz?exclude=kms-providers");

    public AddressFailover Failover { get; } = new(commands, open, time, log) { Addresses = On(commands) };

    public static LoopbackAddresses On(ICommandRunner commands) => new(commands) { Label = "lo:mk-api", LifetimeSeconds = 10 };

    /// <summary>Runs until cancelled, and then leaves the address to another machine.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            await new LoopGroup(time).Add("election", Failover.RunAsync).Add("readiness", WatchAsync).RunAsync(cancellationToken);
        }
        finally
        {
            Failover.Offer([]);
            await Failover.TickAsync(CancellationToken.None);
        }
    }

    public void Dispose()
    {
        Failover.Dispose();
        _http.Dispose();
    }

    internal async Task CheckAsync(CancellationToken cancellationToken) => Failover.Offer(
        IpFamily.V4.Normalize(RegularFiles.ReadEnd(file)?.Trim() ?? "") is { } address && await IsServingAsync(cancellationToken)
            ? [address]
            : []);

    private async Task WatchAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await CheckAsync(cancellationToken);
            await Task.Delay(TimeSpan.FromSeconds(1), time, cancellationToken);
        }
    }

    private async Task<bool> IsServingAsync(CancellationToken cancellationToken)
    {
        _checksLeft = Math.Max(0, _checksLeft - 1);
        try
        {
            using var response = await _http.GetAsync(readiness, cancellationToken);
            if (response.IsSuccessStatusCode) _checksLeft = MaxFailedChecks;
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            var isGone = e is OperationCanceledException or HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError };
            _checksLeft = isGone ? 0 : _checksLeft;
        }
        return _checksLeft > 0;
    }
}
