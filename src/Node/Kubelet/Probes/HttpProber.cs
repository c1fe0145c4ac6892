using System.Net.Sockets;
using System.Text;
using MiniKube.Machinery.Hosting.Release;
using MiniKube.Machinery.Hosting.Streams;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Node.Kubelet.Probes;

/// <summary>Probes over HTTP: 200 to 399 is well. Certificates are not verified and connections are not kept. Redirects are followed on the
/// same host only: a pod must not choose what the kubelet asks, which reaches what no pod can.</summary>
public sealed class HttpProber : IProber, IDisposable
{
    public const int MaxBodyBytes = 10 * 1024;
    private const int MaxRedirects = 10;
    private static readonly HttpRequestOptionsKey<ProbeTarget> TargetKey = new(nameof(ProbeTarget));
    private readonly HttpMessageInvoker _client = new(new SocketsHttpHandler
    {
        UseProxy = false,
        UseCookies = false,
        AllowAutoRedirect = false,
        PooledConnectionLifetime = TimeSpan.Zero,
        ActivityHeadersPropagator = null,
        RequestHeaderEncodingSelector = (_, _) => Encoding.UTF8,
        ConnectCallback = ConnectAsync,
        SslOptions = ClientTls.Unverified(),
    }.WithoutRetries().WithLimitedHandshakes());

    public Task<ProbeOutcome> ProbeAsync(ProbeTarget target, Probe probe, TimeSpan timeout, CancellationToken cancellationToken) =>
        SendAsync(target, probe.HttpGet!, $"kube-probe/{KubernetesVersion.Release}", timeout, cancellationToken);

    /// <summary>Also serves lifecycle hooks.</summary>
    public async Task<ProbeOutcome> SendAsync(ProbeTarget target, HTTPGetAction action, string userAgent, TimeSpan timeout,
        CancellationToken cancellationToken)
    {
        if (target.Port(action.Port) is not { } port) return ProbeTarget.UnknownPort(action.Port);
        var url = ProbeRequests.Url(action, target.PodAddress, port);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(timeout);
        HttpResponseMessage? response = null;
        try
        {
            response = await FollowAsync(target, action, url, userAgent, limit.Token);
            var body = await ReadBodyAsync(response, limit.Token);
            var code = (int)response.StatusCode;
            return code switch
            {
                >= 200 and < 300 => ProbeOutcome.Success(body),
                >= 300 and < 400 => ProbeOutcome.Success(body) with { Warning = $"Probe terminated redirects, Response body: {body}" },
                _ => ProbeOutcome.Failure($"HTTP probe failed with statuscode: {code}") with { HasResponse = true },
            };
        }
        catch (Exception e) when (e is HttpRequestException or IOException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return response is null ? WithoutResponse(e, url) : WithBrokenBody(e);
        }
        finally
        {
            response?.Dispose();
        }
    }

    public void Dispose() => _client.Dispose();

    private static async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        context.InitialRequestMessage.Options.TryGetValue(TargetKey, out var target);
        var connection = await target!.ConnectAsync(context.DnsEndPoint, cancellationToken);
        return context.InitialRequestMessage.RequestUri?.Scheme == "https" ? new TlsConnection(connection) : connection;
    }

    /// <summary>The answer after all redirects; the first that leads to another host is the answer itself.</summary>
    private async Task<HttpResponseMessage> FollowAsync(ProbeTarget target, HTTPGetAction action, Uri url, string userAgent,
        CancellationToken cancellationToken)
    {
        for (var redirects = 1; ; redirects++)
        {
            using var request = ProbeRequests.Create(action, url, userAgent);
            request.Options.Set(TargetKey, target);
            var response = await _client.SendAsync(request, cancellationToken);
            if (Target(response, url) is not { } next || next.Host != url.Host) return response;
            response.Dispose();
            if (redirects == MaxRedirects) throw new HttpRequestException($"stopped after {MaxRedirects} redirects");
            url = next;
        }
    }

    private static Uri? Target(HttpResponseMessage response, Uri url) =>
        (int)response.StatusCode is 301 or 302 or 303 or 307 or 308 && response.Headers.Location is { } location
        && Uri.TryCreate(new Uri(url.OriginalString), location, out var target) && target.Scheme is "http" or "https" ? target : null;

    private static async Task<string> ReadBodyAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        await using var stream = await response.Content.ReadAsStreamAsync(cancellationToken);
        var buffer = new byte[MaxBodyBytes];
        var length = await stream.ReadAtLeastAsync(buffer, MaxBodyBytes, throwOnEndOfStream: false, cancellationToken);
        return Encoding.UTF8.GetString(buffer, 0, length);
    }

    private static ProbeOutcome WithoutResponse(Exception e, Uri url) =>
        ProbeOutcome.Failure($"Get \"{url.OriginalString}\": {Explain(e, ProbeRequests.Authority(url))}") with
        {
            IsPlainHttp = e.GetBaseException() is PlainHttpException,
        };

    /// <summary>As in Kubernetes, this counts neither as a success nor as a failure.</summary>
    private static ProbeOutcome WithBrokenBody(Exception e)
    {
        var problem = e is OperationCanceledException
            ? "context deadline exceeded (Client.Timeout or context cancellation while reading body)"
            : "unexpected EOF";
        return ProbeOutcome.Unknown(problem) with { HasResponse = true };
    }

    private static string Explain(Exception e, string authority)
    {
        if (e is OperationCanceledException) return "context deadline exceeded (Client.Timeout exceeded while awaiting headers)";
        for (var cause = e; cause is not null; cause = cause.InnerException)
        {
            if (cause is SocketException socket) return TcpProber.Explain(socket, authority);
            if (cause is HttpIOException { HttpRequestError: HttpRequestError.ResponseEnded }) return "EOF";
            if (cause is PlainHttpException) return cause.Message;
        }
        return e.Message;
    }

    private sealed class PlainHttpException() : IOException("http: server gave HTTP response to HTTPS client");

    /// <summary>Recognizes a server that answers the handshake in plain HTTP.</summary>
    private sealed class TlsConnection(Stream inner) : StreamFilter(inner)
    {
        private bool _hasRead;

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            var count = await base.ReadAsync(buffer, cancellationToken);
            if (!_hasRead && buffer.Span[..count].StartsWith("HTTP/"u8)) throw new PlainHttpException();
            _hasRead |= count > 0;
            return count;
        }
    }
}
