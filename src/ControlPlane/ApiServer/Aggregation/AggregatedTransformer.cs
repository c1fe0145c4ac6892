using System.Net;
using System.Net.Http.Headers;
using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Audit;
using MiniKube.ControlPlane.ApiServer.Backends;
using MiniKube.ControlPlane.ApiServer.Identity;

namespace MiniKube.ControlPlane.ApiServer.Aggregation;

/// <summary>Adds the identity of the user to the request. A response must not redirect clients, who would send their credentials there, or
/// set anything for this server's own name.</summary>
/// <param name="isStream">The headers of the response are sent at once, because the first event of a watch may take minutes.</param>
internal sealed class AggregatedTransformer(string target, UserInfo user, bool isStream) : BackendTransformer
{
    private static readonly UriCreationOptions AsWritten = new() { DangerousDisablePathAndQueryCanonicalization = true };

    private static readonly string[] OwnHeaders =
    [
        "Set-Cookie", "Strict-Transport-Security", "Alt-Svc", "Clear-Site-Data", "Refresh", "Service-Worker-Allowed", "NEL", "Report-To",
        Auditor.IdHeader,
    ];

    /// <summary>Called when the server agrees to switch protocols.</summary>
    public Action? OnUpgrade { get; init; }

    public override async ValueTask TransformRequestAsync(HttpContext httpContext, HttpRequestMessage proxyRequest,
        string destinationPrefix, CancellationToken cancellationToken)
    {
        await base.TransformRequestAsync(httpContext, proxyRequest, destinationPrefix, cancellationToken);
        proxyRequest.RequestUri = new Uri(destinationPrefix + target, AsWritten);
        proxyRequest.Headers.Host = null;
        proxyRequest.Headers.Remove(Auditor.IdHeader);
        proxyRequest.Headers.TryAddWithoutValidation(Auditor.IdHeader, httpContext.Response.Headers[Auditor.IdHeader].ToString());
        // As in the audit log, the address of the connection follows those that the client claims. It may be a load balancer's.
        if (httpContext.Connection.RemoteIpAddress is { } client)
            proxyRequest.Headers.TryAddWithoutValidation("X-Forwarded-For", client.ToString());
        FrontProxyIdentity.Set(proxyRequest.Headers, user);
    }

    public override async ValueTask<bool> TransformResponseAsync(HttpContext httpContext, HttpResponseMessage? proxyResponse,
        CancellationToken cancellationToken)
    {
        if (proxyResponse is null)
            return await base.TransformResponseAsync(httpContext, proxyResponse, cancellationToken);
        if (IsRedirect(proxyResponse))
            throw RedirectRefused();
        if (proxyResponse.StatusCode == HttpStatusCode.SwitchingProtocols)
            OnUpgrade?.Invoke();
        RemoveOwn(proxyResponse.Headers);
        bool copies = await base.TransformResponseAsync(httpContext, proxyResponse, cancellationToken);
        if (isStream && httpContext.Response.StatusCode == StatusCodes.Status200OK)
            await httpContext.Response.Body.FlushAsync(cancellationToken);
        return copies;
    }

    public override ValueTask TransformResponseTrailersAsync(HttpContext httpContext, HttpResponseMessage proxyResponse,
        CancellationToken cancellationToken)
    {
        RemoveOwn(proxyResponse.TrailingHeaders);
        return base.TransformResponseTrailersAsync(httpContext, proxyResponse, cancellationToken);
    }

    private static void RemoveOwn(HttpResponseHeaders headers)
    {
        // Parsing would split a list into one header for each item, which together can far exceed the limit for headers.
        foreach (string name in headers.NonValidated.Select(h => h.Key).Where(IsOwn).ToList())
            headers.Remove(name);
    }

    private static bool IsOwn(string header) => OwnHeaders.Contains(header, StringComparer.OrdinalIgnoreCase)
        || header.StartsWith("Access-Control-", StringComparison.OrdinalIgnoreCase);
}
