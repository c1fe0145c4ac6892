using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using MiniKube.Machinery.Portability;

namespace MiniKube.Machinery.Client.Rest;

/// <summary>Creates the pool of connections to an API server.</summary>
internal static class ServerConnections
{
    /// <summary>Includes the TLS handshake, for which client-go allows a busy server this long.</summary>
    private static readonly TimeSpan LocalConnectTimeout = TimeSpan.FromSeconds(10);

    /// <summary>client-go has 30 seconds to connect, and 10 for the TLS handshake.</summary>
    private static readonly TimeSpan KubectlConnectTimeout = TimeSpan.FromSeconds(40);

    private static readonly TimeSpan KubectlPingTimeout = TimeSpan.FromSeconds(15);

    public static HttpMessageHandler Open(ClientConfig config, KubeClientOptions options)
    {
        var connections = Usual(config, options);
        if (options.IsLikeKubectl)
        {
            connections.ConnectTimeout = KubectlConnectTimeout;
            connections.KeepAlivePingTimeout = KubectlPingTimeout;
            connections.ConnectCallback = DialAsync;
            if (!config.DisableCompression) connections.AutomaticDecompression = DecompressionMethods.GZip;
        }

        if (config.AdaptConnections is { } adapt) return adapt(connections);
        if (config.TlsServerName is not { Length: > 0 } name || config.Server.Scheme != Uri.UriSchemeHttps) return connections;

        // In a proxy's tunnel, only the platform can make the handshake.
        var isProxied = connections.UseProxy && !connections.Proxy!.IsBypassed(config.Server);
        if (isProxied) return new NamedServer(name, connections);
        connections.ConnectCallback = (context, token) => HandshakeAsync(context, connections.SslOptions, name, token);
        return connections;
    }

    private static SocketsHttpHandler Usual(ClientConfig config, KubeClientOptions options) => new()
    {
        SslOptions = TransportSecurity.Options(config),
        ConnectTimeout = LocalConnectTimeout,
        EnableMultipleHttp2Connections = true,

        // The load balancer reports a dead server at once. Pings find connections that have gone silent.
        KeepAlivePingPolicy = HttpKeepAlivePingPolicy.WithActiveRequests,
        KeepAlivePingDelay = options.PingInterval,
        KeepAlivePingTimeout = options.PingInterval,
        PooledConnectionIdleTimeout = TimeSpan.FromMinutes(2),
        InitialHttp2StreamWindowSize = 1 << 20,
        AllowAutoRedirect = false,
        UseCookies = false,
        RequestHeaderEncodingSelector = (name, _) => RepeatedHeaders.EncodingOf(name),
        ActivityHeadersPropagator = null,
        UseProxy = config.ProxyUrl is not null || config.DefaultProxy is not null,
        Proxy = config.ProxyUrl is null ? config.DefaultProxy : ProxyAt(config.ProxyUrl),
    };

    private static async ValueTask<Stream> DialAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        // The resolver throws for an unspecified address, which k3d writes into its kubeconfigs.
        var host = context.DnsEndPoint.Host;
        var addresses = IPAddress.TryParse(host, out var literal) ? [literal] : await Dns.GetHostAddressesAsync(host, cancellationToken);
        return new NetworkStream(await SocketDialer.ConnectAsync(addresses, context.DnsEndPoint.Port, cancellationToken), ownsSocket: true);
    }

    /// <summary>Asks for <c>tls-server-name</c> in the handshake. The platform would ask for the name in the Host header.</summary>
    private static async ValueTask<Stream> HandshakeAsync(SocketsHttpConnectionContext context, SslClientAuthenticationOptions usual,
        string name, CancellationToken cancellationToken)
    {
        var options = TransportSecurity.Named(usual, name, offersHttp2: context.InitialRequestMessage.Version.Major == 2);
        var tls = new SslStream(await DialAsync(context, cancellationToken));
        try
        {
            await tls.AuthenticateAsClientAsync(options, cancellationToken);
            return tls;
        }
        catch
        {
            await tls.DisposeAsync();
            throw;
        }
    }

    /// <summary>The platform ignores a user and a password in the address, and quotes them in errors.</summary>
    private static WebProxy ProxyAt(string url)
    {
        var address = new WebProxy(url).Address!;
        var proxy = new WebProxy($"{address.Scheme}://{address.Authority}");
        if (address.UserInfo.Split(':', 2) is [{ Length: > 0 } user, .. var password])
            proxy.Credentials = new NetworkCredential(Uri.UnescapeDataString(user), Uri.UnescapeDataString(string.Concat(password)));
        return proxy;
    }
}
