using System.Net;
using Microsoft.AspNetCore.Http;

namespace MiniKube.ControlPlane.ApiServer.Http.Backends;

/// <summary>
/// Adapts the headers of proxied requests and responses. The caller's credentials were removed when the request was authenticated.
/// </summary>
/// <param name="host">The Host header for the backend; null for its address.</param>
internal sealed class ProxyTransformer(ProxyPath path, string? host) : BackendTransformer
{
    private static readonly UriCreationOptions AsWritten = new() { DangerousDisablePathAndQueryCanonicalization = true };

    public override async ValueTask TransformRequestAsync(HttpContext httpContext, HttpRequestMessage proxyRequest,
        string destinationPrefix, CancellationToken cancellationToken)
    {
        await base.TransformRequestAsync(httpContext, proxyRequest, destinationPrefix, cancellationToken);
        proxyRequest.RequestUri = new Uri($"{destinationPrefix}{(path.Rest.Length == 0 ? "/" : path.Rest)}{path.Query}", AsWritten);
        proxyRequest.Headers.Host = host;
        // The links of a compressed page could not be rewritten.
        if (httpContext.Request.Headers.Accept.ToString().Contains("text/html", StringComparison.OrdinalIgnoreCase))
            proxyRequest.Headers.AcceptEncoding.Clear();
    }

    public override async ValueTask<bool> TransformResponseAsync(HttpContext httpContext, HttpResponseMessage? proxyResponse,
        CancellationToken cancellationToken)
    {
        bool copies = await base.TransformResponseAsync(httpContext, proxyResponse, cancellationToken);
        IHeaderDictionary headers = httpContext.Response.Headers;
        foreach (string name in headers.Keys.Where(k => k.StartsWith("Access-Control-", StringComparison.OrdinalIgnoreCase)).ToList())
            headers.Remove(name); // a backend does not speak for this server's origin
        if (proxyResponse?.RequestMessage?.RequestUri is not { } backend)
            return copies;
        if (proxyResponse.Headers.Location is { } location)
            headers.Location = ThroughProxy(location, backend);
        if (!copies || !HasPage(proxyResponse))
            return copies;
        headers.ContentLength = null;
        var links = new HtmlLinks(
            link => Uri.TryCreate(link, UriKind.RelativeOrAbsolute, out Uri? uri) ? ThroughProxy(uri, backend) : link);
        await using Stream page = await proxyResponse.Content.ReadAsStreamAsync(cancellationToken);
        try
        {
            await links.CopyAsync(page, httpContext.Response.Body, cancellationToken);
        }
        catch (Exception e) when (e is IOException or HttpRequestException)
        {
            httpContext.Abort(); // the client must not take a part of the page for all of it
        }
        return false;
    }

    private static bool HasPage(HttpResponseMessage response) =>
        response.Content.Headers is { ContentType.MediaType: "text/html", ContentEncoding.Count: 0 }
        && response.StatusCode is >= HttpStatusCode.OK and not HttpStatusCode.NotModified;

    /// <summary>
    /// Rewrites a link to another path of the backend, so that it leads through this proxy and not to a path of this server.
    /// </summary>
    private string ThroughProxy(Uri location, Uri backend)
    {
        string text = location.OriginalString;
        if (location.IsAbsoluteUri && location.Authority == backend.Authority && location.Scheme == backend.Scheme)
            text = location.PathAndQuery + location.Fragment;
        bool isLocal = text.StartsWith('/') && !text.StartsWith("//", StringComparison.Ordinal);
        return isLocal && !text.StartsWith(path.Prefix + "/", StringComparison.Ordinal) ? path.Prefix + text : text;
    }
}
