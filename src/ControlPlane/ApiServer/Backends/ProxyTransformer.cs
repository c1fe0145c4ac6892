using System.Net;
using Microsoft.AspNetCore.Http;

namespace MiniKube.ControlPlane.ApiServer.Backends;

/// <summary>
/// Adapts the headers of proxied requests and responses. The caller's credentials were removed when the request was authenticated.
/// Clients such as kubectl send their token wherever they are redirected. So a kubelet cannot redirect, and a pod can lead only browsers
/// away from its own paths, as logins require.
/// </summary>
/// <param name="node">The name of the node if the backend is its kubelet; null for a pod.</param>
internal sealed class ProxyTransformer(ProxyPath path, string? node) : BackendTransformer
{
    private static readonly UriCreationOptions AsWritten = new() { DangerousDisablePathAndQueryCanonicalization = true };

    public override async ValueTask TransformRequestAsync(HttpContext httpContext, HttpRequestMessage proxyRequest,
        string destinationPrefix, CancellationToken cancellationToken)
    {
        await base.TransformRequestAsync(httpContext, proxyRequest, destinationPrefix, cancellationToken);
        proxyRequest.RequestUri = new Uri($"{destinationPrefix}{(path.Rest.Length == 0 ? "/" : path.Rest)}{path.Query}", AsWritten);
        proxyRequest.Headers.Host = node;
        // The links of a compressed page could not be rewritten.
        if (AcceptsPages(httpContext.Request))
            proxyRequest.Headers.AcceptEncoding.Clear();
    }

    public override async ValueTask<bool> TransformResponseAsync(HttpContext httpContext, HttpResponseMessage? proxyResponse,
        CancellationToken cancellationToken)
    {
        if (proxyResponse is not null && IsRedirect(proxyResponse) && !MayRedirect(httpContext.Request, proxyResponse))
            throw RedirectRefused();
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

    private bool MayRedirect(HttpRequest request, HttpResponseMessage response)
    {
        if (node is not null)
            return false;
        if (AcceptsPages(request) || request.Headers.ContainsKey("Sec-Fetch-Mode"))
            return true;
        return response.Headers.NonValidated["Location"].Count == 1 && response.Headers.Location is { } location
            && path.Contains(ThroughProxy(location, response.RequestMessage!.RequestUri!));
    }

    private static bool AcceptsPages(HttpRequest request) =>
        request.Headers.Accept.ToString().Contains("text/html", StringComparison.OrdinalIgnoreCase);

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
