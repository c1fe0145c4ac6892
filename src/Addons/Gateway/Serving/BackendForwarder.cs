using System.Collections.Concurrent;
using System.IO.Hashing;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using MiniKube.Addons.Gateway.Routing;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Hosting;
using Yarp.ReverseProxy.Forwarder;

namespace MiniKube.Addons.Gateway.Serving;

/// <summary>Sends a request to a random endpoint of a backend. The endpoints on a machine that has lost power stay ready for most of a
/// minute, so the request goes to another endpoint if that is safe, and endpoints that cannot be reached are avoided for a while.</summary>
internal sealed class BackendForwarder(EndpointTable endpoints, BackendClients clients, TimeProvider time, ILogger log)
{
    private const int MaxAttempts = 5;
    private static readonly TimeSpan Avoidance = TimeSpan.FromSeconds(10);

    private static readonly ForwarderRequestConfig Http1 =
        new() { ActivityTimeout = TimeSpan.FromHours(1), Version = HttpVersion.Version11 };

    private static readonly ForwarderRequestConfig Http2 =
        Http1 with { Version = HttpVersion.Version20, VersionPolicy = HttpVersionPolicy.RequestVersionExact };

    private readonly ConcurrentDictionary<string, long> _unreachableAt = new(StringComparer.Ordinal);

    /// <summary>gRPC only works over HTTP/2, so its Service needs no <c>appProtocol</c>. gRPC-Web is not included.</summary>
    public static bool NeedsHttp2(Backend backend, HttpRequest request) =>
        backend.IsHttp2 || (HttpProtocol.IsHttp2(request.Protocol) && request.ContentType?.Split('+', ';')[0] == "application/grpc");

    public bool HasEndpoints(Backend? backend) => backend is not null && endpoints.Of(backend).Length > 0;

    /// <summary>The endpoint of the backend that the request's cookie names; null if there is none.</summary>
    public string? PinnedEndpoint(HttpContext http, Backend? backend) =>
        backend?.Sticky is { } cookie ? StickySessions.Find(http, cookie, endpoints.Of(backend)) : null;

    /// <param name="target">The path and query to request, escaped.</param>
    /// <param name="isDropped">See <see cref="MessageCopier.IsDropped"/>.</param>
    /// <param name="cancellationToken">The timeout of the route.</param>
    /// <returns>False if the client still waits, and has only got the status of an error.</returns>
    public async Task<bool> ForwardAsync(IHttpForwarder yarp, Exchange exchange, Backend backend, string target, Predicate<int>? isDropped,
        CancellationToken cancellationToken)
    {
        var http = exchange.Http;
        var pinned = PinnedEndpoint(http, backend);
        if (backend.Sticky is { } cookie && exchange.Endpoint is null) PinWhenAnswered(exchange, cookie, pinned);

        var key = backend.HashKey is null ? null : RequestVariables.Fill(backend.HashKey, exchange);
        List<string> tried = [];
        var status = StatusCodes.Status503ServiceUnavailable;
        for (var attempt = 0; attempt < MaxAttempts && Choose(endpoints.Of(backend), tried, pinned, key) is { } endpoint; attempt++)
        {
            exchange.Endpoint = endpoint;
            var isLastAttempt = attempt == MaxAttempts - 1;
            var copier = new MessageCopier(target, () => !isLastAttempt && HasAlternative(backend, endpoint)) { IsDropped = isDropped };
            var error = await SendAsync(yarp, exchange, backend, copier, cancellationToken);
            if (http.Response.HasStarted || http.RequestAborted.IsCancellationRequested) return true;
            if (error == ForwarderError.None) return copier.HasResponse;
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
        return false;
    }

    private static void PinWhenAnswered(Exchange exchange, StickyCookie cookie, string? pinned) => exchange.Http.Response.OnStarting(() =>
    {
        exchange.Http.Request.Scheme = exchange.Origin.Scheme;
        if (exchange.Endpoint is { } endpoint && endpoint != pinned) StickySessions.Pin(exchange.Http, cookie, endpoint);
        return Task.CompletedTask;
    });

    /// <summary>Rendezvous hashing: an endpoint that comes or goes moves only its own keys.</summary>
    private static string EndpointOfKey(string[] candidates, string key) =>
        candidates.MaxBy(endpoint => XxHash64.HashToUInt64(Encoding.UTF8.GetBytes($"{key} {endpoint}")))!;

    /// <summary>Whether the request can be repeated although a backend may have received it.</summary>
    private static bool IsSafe(HttpContext http) => http.Request.Method is "GET" or "HEAD" or "OPTIONS" && !BackendClients.HasBody(http);

    /// <summary>An endpoint that is not avoided, or else the one that failed first.</summary>
    /// <param name="pinned">The endpoint of the client's session, if it has one.</param>
    /// <param name="key">Chooses the endpoint, if it is not null.</param>
    private string? Choose(string[] candidates, List<string> tried, string? pinned, string? key)
    {
        if (candidates.Length == 0) return null;
        var first = pinned ?? (key is null ? candidates[Random.Shared.Next(candidates.Length)] : EndpointOfKey(candidates, key));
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
        var (http, url) = (exchange.Http, backend.Scheme + exchange.Endpoint);
        var isHttp2 = NeedsHttp2(backend, http.Request);
        var pool = clients.For(http, backend.Verification, copier.CanFailOver);
        await using var upload = !isHttp2 && BackendClients.HasBody(http) ? clients.UploadWith(pool) : null;
        using var uploader = upload is null ? null : new HttpMessageInvoker(upload, disposeHandler: false);
        using var client = ReasonPhraseFilter.Around(uploader ?? pool);
        var error = await yarp.SendAsync(http, url, client, isHttp2 ? Http2 : Http1, copier, cancellationToken);

        // A backend that has answered need not read the rest of the body.
        return copier.HasResponse && error is ForwarderError.RequestBodyDestination or ForwarderError.RequestBodyCanceled
            or ForwarderError.RequestBodyClient ? ForwarderError.None : error;
    }
}
