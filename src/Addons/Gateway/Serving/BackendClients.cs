using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using MiniKube.Machinery.Hosting.Streams;

namespace MiniKube.Addons.Gateway.Serving;

/// <summary>The connections to backends. A machine that has lost power does not close them, so the kernel ends those on which data or
/// keep-alive probes stay unacknowledged. That limit also ends a connection whose backend has stopped reading. Requests that can fill its
/// buffer therefore use other connections, with a longer limit.</summary>
internal sealed class BackendClients : IDisposable
{
    private const int MaxSmallBody = 16 * 1024;
    private const int TcpUserTimeout = 18; // TCP_USER_TIMEOUT of Linux
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(2);

    private readonly HttpMessageInvoker _small = Create(silentSeconds: 5);
    private readonly HttpMessageInvoker _streams = Create(silentSeconds: 60);

    public static bool HasBody(HttpContext http) => http.Features.GetRequiredFeature<IHttpRequestBodyDetectionFeature>().CanHaveBody;

    public HttpMessageInvoker For(HttpContext http) =>
        (!HasBody(http) || http.Request.ContentLength <= MaxSmallBody) && http.Request.Headers.Upgrade.Count == 0
            && !HttpMethods.IsConnect(http.Request.Method) ? _small : _streams;

    public void Dispose()
    {
        _small.Dispose();
        _streams.Dispose();
    }

    private static HttpMessageInvoker Create(int silentSeconds) => new(new SocketsHttpHandler
    {
        UseProxy = false,
        UseCookies = false,
        AllowAutoRedirect = false,
        AutomaticDecompression = DecompressionMethods.None,
        ActivityHeadersPropagator = null,
        EnableMultipleHttp2Connections = true,
        RequestHeaderEncodingSelector = (_, _) => Encoding.Latin1,
        ResponseHeaderEncodingSelector = (_, _) => Encoding.Latin1,
        ConnectCallback = (context, stop) => ConnectAsync(context, silentSeconds, stop),
    });

    private static async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, int silentSeconds,
        CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(ConnectTimeout);
        try
        {
            var stream = (NetworkStream)await HttpConnections.ConnectAsync(context, limit.Token);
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
}
