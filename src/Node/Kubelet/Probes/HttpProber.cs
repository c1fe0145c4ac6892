using System.Net.Sockets;
using System.Text;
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
        SendAsync(target, probe.HttpGet!, timeout, cancellationToken);

    /// <summary>Also serves lifecycle hooks.</summary>
    public async Task<ProbeOutcome> SendAsync(ProbeTarget target, HTTPGetAction action, TimeSpan timeout,
        CancellationToken cancellationToken)
    {
        if (target.Port(action.Port) is not { } port) return ProbeOutcome.Unknown($"couldn't find port: {action.Port}");
        var url = Url(action, target.PodAddress, port);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(timeout);
        try
        {
            using var response = await FollowAsync(target, action, url, limit.Token);
            var body = await ReadBodyAsync(response, limit.Token);
            var code = (int)response.StatusCode;
            return code switch
            {
                >= 200 and < 300 => ProbeOutcome.Success(body),
                >= 300 and < 400 => ProbeOutcome.Success(body) with { Warning = $"Probe terminated redirects, Response body: {body}" },
                _ => ProbeOutcome.Failure($"HTTP probe failed with statuscode: {code}") with { IsErrorStatus = true },
            };
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return ProbeOutcome.Failure($"Get \"{url}\": context deadline exceeded (Client.Timeout exceeded while awaiting headers)");
        }
        catch (Exception e) when (e is HttpRequestException or IOException)
        {
            return ProbeOutcome.Failure($"Get \"{url}\": {Explain(e, url.Authority)}");
        }
    }

    public void Dispose() => _client.Dispose();

    private static ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        context.InitialRequestMessage.Options.TryGetValue(TargetKey, out var target);
        return target!.ConnectAsync(context.DnsEndPoint, cancellationToken);
    }

    /// <summary>The answer after all redirects; the first that leads to another host is the answer itself.</summary>
    private async Task<HttpResponseMessage> FollowAsync(ProbeTarget target, HTTPGetAction action, Uri url,
        CancellationToken cancellationToken)
    {
        for (var redirects = 0; ; redirects++)
        {
            using var request = Request(action, url);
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
        && Uri.TryCreate(url, location, out var target) && target.Scheme is "http" or "https" ? target : null;

    private static Uri Url(HTTPGetAction action, string address, int port)
    {
        var scheme = string.Equals(action.Scheme, "HTTPS", StringComparison.OrdinalIgnoreCase) ? "https" : "http";
        var host = action.Host is { Length: > 0 } h ? h : address;
        var path = action.Path is { Length: > 0 } p ? p.StartsWith('/') ? p : "/" + p : "/";
        return new Uri($"{scheme}://{(host.Contains(':') ? $"[{host}]" : host)}:{port}{path}");
    }

    private static HttpRequestMessage Request(HTTPGetAction action, Uri url)
    {
        var request = new HttpRequestMessage(HttpMethod.Get, url);
        foreach (var header in (action.HttpHeaders ?? []).Where(h => !h.Name.Equals("Content-Length", StringComparison.OrdinalIgnoreCase)))
        {
            // .NET would send a line break unchanged, and what follows it would be a second request.
            if (header.Value?.Any(c => char.IsControl(c) && c != '\t') == true)
                throw new HttpRequestException($"net/http: invalid header field value for \"{header.Name}\"");
            if (header.Name.Equals("Host", StringComparison.OrdinalIgnoreCase)) request.Headers.Host = header.Value;
            // .NET only sends headers such as Content-Type as a part of a body.
            else if (!request.Headers.TryAddWithoutValidation(header.Name, header.Value))
                (request.Content ??= new ByteArrayContent([])).Headers.TryAddWithoutValidation(header.Name, header.Value);
        }
        if (!request.Headers.NonValidated.Contains("Connection")) request.Headers.ConnectionClose = true;
        SetDefault(request, "User-Agent", "kube-probe/1.36");
        SetDefault(request, "Accept", "*/*");
        return request;
    }

    /// <summary>Adds the header unless the action has it. An empty value in the action means that the header is not sent.</summary>
    private static void SetDefault(HttpRequestMessage request, string name, string value)
    {
        if (!request.Headers.NonValidated.TryGetValues(name, out var given)) request.Headers.TryAddWithoutValidation(name, value);
        else if (string.IsNullOrEmpty(given.FirstOrDefault())) request.Headers.Remove(name);
    }

    private static async Task<string> ReadBodyAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        await using var stream = await response.Content.ReadAsStreamAsync(cancellationToken);
        var buffer = new byte[MaxBodyBytes];
        var length = await stream.ReadAtLeastAsync(buffer, MaxBodyBytes, throwOnEndOfStream: false, cancellationToken);
        return Encoding.UTF8.GetString(buffer, 0, length);
    }

    private static string Explain(Exception e, string authority)
    {
        for (var cause = e; cause is not null; cause = cause.InnerException)
        {
            if (cause is SocketException socket) return TcpProber.Explain(socket, authority);
            if (cause is HttpIOException { HttpRequestError: HttpRequestError.ResponseEnded }) return "EOF";
        }
        return e.Message;
    }
}
