using System.Net;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Yarp.ReverseProxy.Forwarder;

namespace MiniKube.Addons.Gateway.Serving;

/// <summary>Copies the headers of one request, including Host, and those of its response. It repairs what Kestrel would refuse to send.
/// </summary>
/// <param name="target">The path and query, which are sent exactly as they are given.</param>
/// <param name="canFailOver">See <see cref="BackendClients.CanFailOver"/>.</param>
internal sealed partial class MessageCopier(string target, Func<bool> canFailOver) : HttpTransformer
{
    /// <summary>YARP drops this header, although it is meant for the backend.</summary>
    private const string InsecureRequests = "Upgrade-Insecure-Requests";

    public bool CanFailOver => canFailOver();

    public bool HasResponse { get; private set; }

    /// <summary>Holds for the statuses of responses that the client does not get, because its request is repeated.</summary>
    public Predicate<int>? IsDropped { get; init; }

    public static Uri UrlOf(string url) => new(url, new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true });

    public override async ValueTask TransformRequestAsync(HttpContext httpContext, HttpRequestMessage proxyRequest,
        string destinationPrefix, CancellationToken cancellationToken)
    {
        await base.TransformRequestAsync(httpContext, proxyRequest, destinationPrefix, cancellationToken);
        proxyRequest.Options.Set(BackendClients.CanFailOver, canFailOver);
        proxyRequest.RequestUri = UrlOf(destinationPrefix + target);
        if (httpContext.Request.Headers.TryGetValue(InsecureRequests, out var value))
            proxyRequest.Headers.TryAddWithoutValidation(InsecureRequests, value.ToString());
        if (proxyRequest.Version == HttpVersion.Version11 && httpContext.Features.Get<IHttpUpgradeFeature>()?.IsUpgradableRequest == true)
            CopyUpgrade(httpContext.Request, proxyRequest);
    }

    public override async ValueTask<bool> TransformResponseAsync(HttpContext httpContext, HttpResponseMessage? proxyResponse,
        CancellationToken cancellationToken)
    {
        if (proxyResponse is null || IsDropped?.Invoke((int)proxyResponse.StatusCode) == true) return false;
        var (request, response) = (httpContext.Request, httpContext.Response);
        var isUpgrade = response.StatusCode == StatusCodes.Status101SwitchingProtocols;
        if (isUpgrade && proxyResponse.RequestMessage?.Headers.NonValidated.Contains("Upgrade") != true)
            throw new InvalidDataException("the backend has switched protocols without being asked to");

        HasResponse = true;
        CopyHeaders(proxyResponse, response);
        if (response.StatusCode == StatusCodes.Status205ResetContent) return false;
        if (isUpgrade || response.StatusCode == StatusCodes.Status204NoContent
            || (proxyResponse.RequestMessage?.Method == HttpMethod.Connect && proxyResponse.IsSuccessStatusCode)) return true;

        response.ContentLength = LengthOf(proxyResponse);

        // gRPC clients expect headers that have a status to end the stream.
        if (!HttpMethods.IsHead(request.Method) && !response.Headers.ContainsKey("grpc-status"))
            await SendHeadersAsync(response, proxyResponse.Content, cancellationToken);
        return true;
    }

    /// <summary>YARP passes only WebSockets and SPDY, and both as GET. An offer of h2c is dropped, because the later requests on that
    /// connection would not be routed.</summary>
    private static void CopyUpgrade(HttpRequest from, HttpRequestMessage to)
    {
        to.Method = HttpMethod.Parse(from.Method);
        var offers = from.Headers.GetCommaSeparatedValues("Upgrade").Except(["h2c"], StringComparer.OrdinalIgnoreCase).ToList();
        if (offers.Count == 0 || PassedByYarp().IsMatch(from.Headers.Upgrade.ToString())) return;
        to.Headers.TryAddWithoutValidation("Connection", "Upgrade");
        to.Headers.TryAddWithoutValidation("Upgrade", offers);
    }

    private static void CopyHeaders(HttpResponseMessage from, HttpResponse to)
    {
        foreach (var (name, values) in from.Headers.NonValidated.Concat(from.Content.Headers.NonValidated))
        {
            if (OfConnection().IsMatch(name)) continue;
            foreach (var value in values) to.Headers.Append(name, ControlCharacter().Replace(value, " "));
        }

        if (from.Headers.NonValidated.TryGetValues("Upgrade", out var protocols) && !HttpProtocol.IsHttp2(to.HttpContext.Request.Protocol)
            && from.StatusCode is HttpStatusCode.SwitchingProtocols or HttpStatusCode.UpgradeRequired)
        {
            to.Headers.Upgrade = protocols.ToString();
        }
    }

    /// <summary>A length may be repeated, and is overridden by chunks.</summary>
    private static long? LengthOf(HttpResponseMessage response)
    {
        var headers = response.Content.Headers;
        if (response.Headers.TransferEncodingChunked == true || !headers.NonValidated.TryGetValues("Content-Length", out var values))
            return null;
        return values.Distinct().Count() == 1 && headers.ContentLength is { } length
            ? length : throw new InvalidDataException("the response has an invalid Content-Length");
    }

    /// <summary>YARP would hold the headers back until the first byte of the body. If that has arrived, both share a packet.</summary>
    private static async Task SendHeadersAsync(HttpResponse response, HttpContent content, CancellationToken cancellationToken)
    {
        Task? firstByte = response.ContentLength is null ? null
            : (await content.ReadAsStreamAsync(cancellationToken)).ReadAsync(Memory<byte>.Empty, cancellationToken).AsTask();
        if (firstByte?.IsCompleted != true) await response.Body.FlushAsync(CancellationToken.None);

        // After a failure, the body is shorter than its length, so Kestrel aborts the response.
        if (firstByte is not null) await firstByte.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    [GeneratedRegex("^(websocket$|SPDY/)", RegexOptions.IgnoreCase)]
    private static partial Regex PassedByYarp();

    [GeneratedRegex("^(Connection|Keep-Alive|Upgrade|Transfer-Encoding|TE|Content-Length|Alt-Svc|Proxy-(Connection|Authenticate))$",
        RegexOptions.IgnoreCase)]
    private static partial Regex OfConnection();

    [GeneratedRegex(@"[\x00-\x08\x0A-\x1F\x7F]")]
    private static partial Regex ControlCharacter();
}
