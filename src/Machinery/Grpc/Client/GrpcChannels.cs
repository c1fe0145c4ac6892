using System.Net.Security;
using System.Net.Sockets;
using Grpc.Net.Client;

namespace MiniKube.Machinery.Grpc.Client;

/// <summary>How a channel connects and what it accepts.</summary>
public sealed record ChannelSettings
{
    public const int DefaultMaxReceiveMessageSize = 4 * 1024 * 1024;

    /// <summary>Server validation and client certificate, for https addresses.</summary>
    public SslClientAuthenticationOptions? Tls { get; init; }

    /// <summary>The time allowed for a new connection, TLS handshake included.</summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Additional time for the TLS handshake, once the server's kernel has accepted the connection. Without it, processes that start on an
    /// overloaded machine can spend all their time on handshakes that are given up before they end.
    /// </summary>
    public TimeSpan HandshakeAllowance { get; init; }

    /// <summary>In bytes; null for no limit.</summary>
    public int? MaxReceiveMessageSize { get; init; } = DefaultMaxReceiveMessageSize;

    /// <summary>
    /// The interval between pings while calls are running; null for no pings. Servers close connections that ping too often: by default,
    /// Go's accept one ping in five minutes, etcd's one in five seconds. Unix sockets are never pinged.
    /// </summary>
    public TimeSpan? PingInterval { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How long a ping may remain unanswered before the connection is closed.</summary>
    public TimeSpan PingTimeout { get; init; } = TimeSpan.FromSeconds(10);
}

/// <summary>Creates all gRPC channels.</summary>
public static class GrpcChannels
{
    private const string UnixScheme = "unix";

    /// <param name="address"><c>http://host:port</c> (HTTP/2 without TLS), <c>https://host:port</c> or <c>unix:///path</c>.</param>
    /// <param name="settings">Null for the defaults.</param>
    /// <exception cref="ArgumentException">The scheme is not supported.</exception>
    public static GrpcChannel Open(string address, ChannelSettings? settings = null) =>
        OpenTogether([address], settings ?? new ChannelSettings())[0];

    /// <summary>Channels to the members of a group. They share one timer for their pings; disposing of one closes all.</summary>
    /// <param name="addresses">As for <see cref="Open"/>; a unix socket must be the only one.</param>
    /// <exception cref="ArgumentException">A scheme is not supported.</exception>
    public static GrpcChannel[] OpenTogether(IReadOnlyList<string> addresses, ChannelSettings settings)
    {
        var servers = addresses.Select(address => new Uri(address)).ToList();
        if (servers.Find(s => s.Scheme is not ("http" or "https") && (s.Scheme != UnixScheme || servers.Count > 1)) is { } other)
            throw new ArgumentException($"gRPC does not support the scheme \"{other.Scheme}\"", nameof(addresses));
        var options = new GrpcChannelOptions
        {
            HttpHandler = new ConnectionErrors(CreateHandler(servers[0], settings)),
            DisposeHttpClient = true,
            MaxReceiveMessageSize = settings.MaxReceiveMessageSize,
            CompressionProviders = [],
        };
        return [.. servers.Select(s => GrpcChannel.ForAddress(s.Scheme == UnixScheme ? new Uri("http://localhost") : s, options))];
    }

    private static SocketsHttpHandler CreateHandler(Uri address, ChannelSettings settings)
    {
        var isUnix = address.Scheme == UnixScheme;
        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            UseCookies = false,
            AllowAutoRedirect = false,
            ActivityHeadersPropagator = null,
            EnableMultipleHttp2Connections = true,
            PooledConnectionIdleTimeout = Timeout.InfiniteTimeSpan,
            InitialHttp2StreamWindowSize = 1024 * 1024,
            ConnectTimeout = settings.ConnectTimeout + settings.HandshakeAllowance,

            // Without a callback of its own the channel would manage connections itself: ping idle ones, and back off for up to two minutes
            // after a failure.
            ConnectCallback = isUnix
                ? (_, cancellationToken) => ConnectUnixAsync(address.LocalPath, cancellationToken)
                : (context, cancellationToken) => ConnectTcpAsync(context.DnsEndPoint, settings, cancellationToken),
        };
        if (settings.Tls is not null) handler.SslOptions = settings.Tls;
        if (isUnix || settings.PingInterval is not { } interval) return handler;
        handler.KeepAlivePingDelay = interval;
        handler.KeepAlivePingTimeout = settings.PingTimeout;
        handler.KeepAlivePingPolicy = HttpKeepAlivePingPolicy.WithActiveRequests;
        return handler;
    }

    private static async ValueTask<Stream> ConnectTcpAsync(System.Net.DnsEndPoint server, ChannelSettings settings,
        CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        if (settings.HandshakeAllowance > TimeSpan.Zero) limit.CancelAfter(settings.ConnectTimeout);
        try
        {
            var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            return await ConnectAsync(socket, server, limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new SocketException((int)SocketError.TimedOut);
        }
    }

    private static async ValueTask<Stream> ConnectUnixAsync(string path, CancellationToken cancellationToken)
    {
        try
        {
            var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            return await ConnectAsync(socket, new UnixDomainSocketEndPoint(path), cancellationToken).ConfigureAwait(false);
        }
        catch (SocketException e)
        {
            throw new IOException($"dial unix {path}: {Reason(e, path)}", e);
        }
    }

    private static async ValueTask<Stream> ConnectAsync(Socket socket, System.Net.EndPoint server, CancellationToken cancellationToken)
    {
        try
        {
            await socket.ConnectAsync(server, cancellationToken).ConfigureAwait(false);
            return server is UnixDomainSocketEndPoint ? new HeaderLimitStream(socket) : new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>The platform reports a missing socket file as "Cannot assign requested address".</summary>
    private static string Reason(SocketException e, string path) => e.SocketErrorCode switch
    {
        SocketError.AddressNotAvailable => File.Exists(path) ? e.Message : "no such file or directory",
        SocketError.ConnectionRefused => "connection refused",
        SocketError.AccessDenied => "permission denied",
        _ => e.Message,
    };
}
