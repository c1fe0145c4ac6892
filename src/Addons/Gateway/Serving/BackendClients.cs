using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using MiniKube.Addons.Gateway.Routing;
using MiniKube.Machinery.Hosting.Streams;

namespace MiniKube.Addons.Gateway.Serving;

/// <summary>The connections to backends. A machine that has lost power does not close them, so the kernel ends those on which data or
/// keep-alive probes stay unacknowledged. That limit also ends a connection whose backend has stopped reading. Requests that can fill its
/// buffer therefore use other connections, with a longer limit. So do requests that have no other endpoint to go to.</summary>
internal sealed class BackendClients : IDisposable
{
    private const int MaxSmallBody = 16 * 1024;
    private const int MaxResponseHeaderKibibytes = 128;
    private const int TcpUserTimeout = 18; // TCP_USER_TIMEOUT of Linux

    /// <summary>How often a connection that is not established yet gives way to another endpoint, if there is one.</summary>
    private static readonly TimeSpan FailoverInterval = TimeSpan.FromSeconds(2);

    /// <summary>For the name of an ExternalName, the connection and the TLS handshake together.</summary>
    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(60);

    /// <summary>The address of an ExternalName can change.</summary>
    private static readonly TimeSpan MaxReuseTime = TimeSpan.FromMinutes(2);

    private readonly AsyncLocal<Upload?> _upload = new();
    private readonly Pools _unverified;
    private readonly ConcurrentDictionary<BackendTls, Pools> _verified = new();

    public BackendClients() => _unverified = CreatePools(null);

    /// <summary>Tells whether the request has another endpoint to go to, or its own has been removed.</summary>
    public static HttpRequestOptionsKey<Func<bool>> CanFailOver { get; } = new(nameof(CanFailOver));

    /// <summary>Reads an HTTP/1.1 response from a stream that discards writes, and disposes the stream at the end of the body.</summary>
    public static async Task<HttpResponseMessage> ParseAsync(Stream response, HttpMethod method, CancellationToken cancellationToken)
    {
        var handler = NewHandler();
        (handler.PooledConnectionLifetime, handler.MaxResponseDrainSize) = (TimeSpan.Zero, 0);
        handler.ConnectCallback = (_, _) => new(response);
        using var parser = new HttpMessageInvoker(handler);
        return await parser.SendAsync(new HttpRequestMessage(method, "http://backend.invalid/"), cancellationToken);
    }

    public static bool HasBody(HttpContext http) => http.Features.GetRequiredFeature<IHttpRequestBodyDetectionFeature>().CanHaveBody;

    /// <param name="tls">Null if any certificate is accepted.</param>
    public HttpMessageInvoker For(HttpContext http, BackendTls? tls, bool hasAlternative) =>
        hasAlternative && (!HasBody(http) || http.Request.ContentLength <= MaxSmallBody) && http.Request.Headers.Upgrade.Count == 0
            && !HttpMethods.IsConnect(http.Request.Method) ? PoolsOf(tls).Small : PoolsOf(tls).Streams;

    /// <summary>For the requests to logins and mirrors.</summary>
    public HttpMessageInvoker ForOwnRequests(BackendTls? tls) => PoolsOf(tls).Streams;

    /// <summary>Forgets the connections for all other settings. Requests may still use them, so the garbage collector closes them.
    /// </summary>
    public void Keep(IEnumerable<BackendTls> used)
    {
        foreach (var unused in _verified.Keys.Except(used)) _verified.TryRemove(unused, out _);
    }

    public Upload UploadWith(HttpMessageInvoker client) => new(client, _upload);

    public void Dispose()
    {
        foreach (var pools in _verified.Values.Append(_unverified))
        {
            pools.Small.Dispose();
            pools.Streams.Dispose();
        }
    }

    private static SocketsHttpHandler NewHandler() => new()
    {
        UseProxy = false,
        UseCookies = false,
        AllowAutoRedirect = false,
        AutomaticDecompression = DecompressionMethods.None,
        ActivityHeadersPropagator = null,
        EnableMultipleHttp2Connections = true,
        RequestHeaderEncodingSelector = (_, _) => Encoding.Latin1,
        ResponseHeaderEncodingSelector = (_, _) => Encoding.Latin1,
        MaxResponseHeadersLength = MaxResponseHeaderKibibytes,
    };

    private Pools PoolsOf(BackendTls? tls) => tls is null ? _unverified : _verified.GetOrAdd(tls, CreatePools);

    private Pools CreatePools(BackendTls? tls) => new(Create(silentSeconds: 5, tls), Create(silentSeconds: 60, tls));

    private HttpMessageInvoker Create(int silentSeconds, BackendTls? tls)
    {
        var handler = NewHandler();
        (handler.PooledConnectionLifetime, handler.ConnectTimeout) = (MaxReuseTime, HandshakeTimeout);
        handler.ConnectCallback = async (context, stop) =>
        {
            var connection = await ConnectAsync(context, silentSeconds, stop);

            // The client makes no handshake of its own on a stream that has had one.
            var isHttp2 = context.InitialRequestMessage.Version == HttpVersion.Version20;
            return tls is null ? connection : await tls.ConnectAsync(connection, isHttp2 ? SslApplicationProtocol.Http2 : null, stop);
        };
        handler.PlaintextStreamFilter = (context, _) => new(context.NegotiatedHttpVersion == HttpVersion.Version20
            ? context.PlaintextStream : new BackendConnection(context.PlaintextStream, _upload));

        // As with ingress-nginx, any certificate is accepted: pods mostly sign their own.
        handler.SslOptions.RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate is not null;
        handler.SslOptions.CertificateChainPolicy = Authorities.Offline();
        return new HttpMessageInvoker(handler);
    }

    private static async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, int silentSeconds,
        CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        context.InitialRequestMessage.Options.TryGetValue(CanFailOver, out var canFailOver);
        try
        {
            Task<Stream> connecting = HttpConnections.ConnectAsync(context, limit.Token).AsTask();
            while (!connecting.IsCompleted)
            {
                await ((Task)connecting.WaitAsync(FailoverInterval, CancellationToken.None))
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (!connecting.IsCompleted && canFailOver?.Invoke() == true)
                {
                    await limit.CancelAsync();
                }
            }

            var stream = (NetworkStream)await connecting;
            stream.Socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            stream.Socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, silentSeconds / 2);
            stream.Socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, silentSeconds / 5);
            stream.Socket.SetRawSocketOption((int)ProtocolType.Tcp, TcpUserTimeout, BitConverter.GetBytes(silentSeconds * 1000));
            return stream;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new SocketException((int)SocketError.TimedOut);
        }
    }

    private sealed record Pools(HttpMessageInvoker Small, HttpMessageInvoker Streams);
}
