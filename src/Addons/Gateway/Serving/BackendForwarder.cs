using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using MiniKube.Addons.Gateway.Routing;
using MiniKube.Machinery.Hosting;
using Yarp.ReverseProxy.Forwarder;

namespace MiniKube.Addons.Gateway.Serving;

/// <summary>Sends a request to a random endpoint of a backend. The endpoints on a machine that has lost power stay ready for most of a
/// minute, so the request goes to another endpoint if that is safe, and endpoints that cannot be reached are avoided for a while.</summary>
internal sealed class BackendForwarder(EndpointTable endpoints, TimeProvider time, ILogger log) : IDisposable
{
    private const int MaxAttempts = 5;
    private const int MaxPasses = 10;
    private static readonly TimeSpan Avoidance = TimeSpan.FromSeconds(10);

    private static readonly ForwarderRequestConfig Http1 =
        new() { ActivityTimeout = TimeSpan.FromHours(1), Version = HttpVersion.Version11 };

    private static readonly ForwarderRequestConfig Http2 =
        Http1 with { Version = HttpVersion.Version20, VersionPolicy = HttpVersionPolicy.RequestVersionExact };

    private readonly ConcurrentDictionary<string, long> _unreachableAt = new(StringComparer.Ordinal);
    private readonly BackendClients _clients = new();

    /// <param name="target">The path and query to request, escaped.</param>
    /// <param name="cancellationToken">The timeout of the route.</param>
    public async Task ForwardAsync(IHttpForwarder yarp, Exchange exchange, Backend backend, string target,
        CancellationToken cancellationToken)
    {
        var http = exchange.Http;
        if (backend.ExternalAddress is not null && CountPass(http.Request.Headers) > MaxPasses)
        {
            http.Response.StatusCode = StatusCodes.Status508LoopDetected;
            return;
        }

        List<string> tried = [];
        var status = StatusCodes.Status503ServiceUnavailable;
        for (var attempt = 0; attempt < MaxAttempts && Choose(endpoints.Of(backend), tried) is { } endpoint; attempt++)
        {
            exchange.Endpoint = endpoint;
            var isLastAttempt = attempt == MaxAttempts - 1;
            var copier = new MessageCopier(target, () => !isLastAttempt && HasAlternative(backend, endpoint));
            var error = await SendAsync(yarp, exchange, backend, copier, cancellationToken);
            if (error == ForwarderError.None || http.Response.HasStarted || http.RequestAborted.IsCancellationRequested) return;
            var cause = http.GetForwarderErrorFeature()?.Exception;
            var isUnreachable = (cause as HttpRequestException)?.HttpRequestError
                is HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError or HttpRequestError.SecureConnectionError;
            var isSilent = cause?.GetBaseException() is SocketException { SocketErrorCode: SocketError.TimedOut };
            status = isSilent || cancellationToken.IsCancellationRequested ? StatusCodes.Status504GatewayTimeout : http.Response.StatusCode;
            http.Response.Clear();
            if (isUnreachable || isSilent) Avoid(endpoint, backend, cause!);
            if (cancellationToken.IsCancellationRequested || !(isUnreachable || (error == ForwarderError.Request && IsSafe(http)))) break;

            // A busy endpoint also drops connections silently, so it may get another attempt.
            if (!isSilent) tried.Add(endpoint);
        }

        http.Response.StatusCode = status;
    }

    public void Dispose() => _clients.Dispose();

    /// <summary>An ExternalName can lead back to the gateway, so it marks the request as in RFC 8586.</summary>
    private static int CountPass(IHeaderDictionary headers)
    {
        headers.Append("CDN-Loop", "mk-gateway");
        return headers.GetCommaSeparatedValues("CDN-Loop").Length;
    }

    /// <summary>gRPC only works over HTTP/2, so its Service needs no <c>appProtocol</c>. gRPC-Web is not included.</summary>
    private static bool IsGrpc(HttpRequest request) =>
        HttpProtocol.IsHttp2(request.Protocol) && request.ContentType?.Split('+', ';')[0] == "application/grpc";

    /// <summary>Whether the request can be repeated although a backend may have received it.</summary>
    private static bool IsSafe(HttpContext http) => http.Request.Method is "GET" or "HEAD" or "OPTIONS" && !BackendClients.HasBody(http);

    /// <summary>An endpoint that is not avoided, or else the one that failed first.</summary>
    private string? Choose(string[] candidates, List<string> tried)
    {
        if (candidates.Length == 0) return null;
        var first = candidates[Random.Shared.Next(candidates.Length)];
        if (!tried.Contains(first) && AvoidedSince(first) is null) return first;
        return candidates.Except(tried).Shuffle().MinBy(endpoint => AvoidedSince(endpoint) ?? long.MinValue);
    }

    /// <summary>A slow endpoint is given up only for one that has not failed recently, or when it has left its Service.</summary>
    private bool HasAlternative(Backend backend, string endpoint)
    {
        var all = endpoints.Of(backend);
        return all.Any(other => other != endpoint && AvoidedSince(other) is null) || !all.Contains(endpoint);
    }

    private long? AvoidedSince(string endpoint) =>
        _unreachableAt.TryGetValue(endpoint, out var since) && time.GetElapsedTime(since) < Avoidance ? since : null;

    private void Avoid(string endpoint, Backend backend, Exception cause)
    {
        if (AvoidedSince(endpoint) is null)
        {
            log.Unreachable(endpoint, backend.Service, cause.GetBaseException().Message);
            foreach (var old in _unreachableAt.Where(e => AvoidedSince(e.Key) is null)) _unreachableAt.TryRemove(old);
        }

        _unreachableAt[endpoint] = time.GetTimestamp();
    }

    private async Task<ForwarderError> SendAsync(IHttpForwarder yarp, Exchange exchange, Backend backend, MessageCopier copier,
        CancellationToken cancellationToken)
    {
        var (http, url) = (exchange.Http, (backend.IsTls ? "https://" : "http://") + exchange.Endpoint);
        var isHttp2 = backend.IsHttp2 || IsGrpc(http.Request);
        var pool = _clients.For(http, copier.CanFailOver);
        await using var upload = !isHttp2 && BackendClients.HasBody(http) ? _clients.UploadWith(pool) : null;
        using var uploader = upload is null ? null : new HttpMessageInvoker(upload, disposeHandler: false);
        using var client = ReasonPhraseFilter.Around(uploader ?? pool);
        var error = await yarp.SendAsync(http, url, client, isHttp2 ? Http2 : Http1, copier, cancellationToken);

        // A backend that has answered need not read the rest of the body.
        return copier.HasResponse && error is ForwarderError.RequestBodyDestination or ForwarderError.RequestBodyCanceled
            or ForwarderError.RequestBodyClient ? ForwarderError.None : error;
    }
}
