using System.Net;
using System.Net.Security;
using MiniKube.Machinery.Hosting.Streams;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.ControlPlane.ApiServer.Backends.Protections;

/// <summary>Sends requests to addresses that users and nodes choose. A connection ends with its request, so the limit on the requests of a
/// user is also one on sockets. Otherwise requests to ever new ports would use up the files of this process.</summary>
internal sealed class UnsharedConnections : DelegatingHandler
{
    /// <summary>As long as kube-apiserver dials. It includes the TLS handshake, for which a busy node can take many seconds.</summary>
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(30);

    private static readonly HttpRequestOptionsKey<CancellationToken> Failed = new(nameof(UnsharedConnections));

    /// <param name="allows">The addresses that connections are allowed to.</param>
    public UnsharedConnections(Func<IPAddress, bool> allows, SslClientAuthenticationOptions tls, InputTurns? turns,
        IPodNetwork? network = null)
        : this(new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseProxy = false,
            UseCookies = false,
            ActivityHeadersPropagator = null,
            ConnectTimeout = ConnectTimeout,
            ConnectCallback = async (context, cancellationToken) =>
            {
                Stream socket = await ProxyableAddress.ConnectAsync(context.DnsEndPoint, allows, network, cancellationToken);
                return turns?.Limit(socket, TenantOf(context)) ?? socket;
            },
            SslOptions = tls,
        }, TenantOf)
    {
    }

    /// <param name="handler">Must have a connect callback. This instance changes its settings and disposes it.</param>
    /// <param name="keyOf">See <see cref="ClientTls.WithLimitedHandshakes"/>.</param>
    public UnsharedConnections(SocketsHttpHandler handler, Func<SocketsHttpConnectionContext, string>? keyOf = null)
    {
        var connect = handler.ConnectCallback!;
        handler.ConnectCallback = (context, cancellationToken) => ConnectAsync(context, connect, cancellationToken);
        handler.PooledConnectionLifetime = TimeSpan.Zero;

        // Add the handshake limit last, so that a failed request closes the socket without releasing the limit early.
        InnerHandler = handler.WithoutRetries().WithLimitedHandshakes(keyOf);
    }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        using var failed = new CancellationTokenSource();
        request.Options.Set(Failed, failed.Token);
        try
        {
            return await base.SendAsync(request, cancellationToken);
        }
        catch
        {
            await failed.CancelAsync(); // .NET would go on connecting for seconds, in case another request needs the connection
            throw;
        }
    }

    private static string TenantOf(SocketsHttpConnectionContext context) =>
        context.InitialRequestMessage.Options.TryGetValue(ReverseProxy.Tenant, out string? tenant) ? tenant : "";

    private static async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context,
        Func<SocketsHttpConnectionContext, CancellationToken, ValueTask<Stream>> connect, CancellationToken cancellationToken)
    {
        context.InitialRequestMessage.Options.TryGetValue(Failed, out CancellationToken failed);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, failed);
        Stream connection = await connect(context, stop.Token);
        failed.Register(connection.Dispose); // ends a TLS handshake
        return connection;
    }
}
