using System.Net;
using Microsoft.AspNetCore.Http;
using MiniKube.Machinery.Api.Errors;
using Yarp.ReverseProxy.Forwarder;

namespace MiniKube.ControlPlane.ApiServer.Backends;

/// <summary>The base of all forwarded requests.</summary>
internal abstract class BackendTransformer : HttpTransformer
{
    public virtual StatusException Unreachable(string? reason) => ApiErrors.ServiceUnavailable($"error trying to reach service: {reason}");

    /// <summary>Does not parse the location, because clients follow some that .NET cannot parse.</summary>
    protected static bool IsRedirect(HttpResponseMessage response) =>
        (int)response.StatusCode is >= 300 and < 400 && response.Headers.NonValidated.Contains("Location");

    protected static StatusException RedirectRefused() =>
        ApiErrors.BadGateway("the backend attempted to redirect this request, which is not permitted");

    /// <summary>Keeps the method that was authorized. The forwarder changes it to GET if the request asks for an upgrade.</summary>
    public override ValueTask TransformRequestAsync(HttpContext httpContext, HttpRequestMessage proxyRequest, string destinationPrefix,
        CancellationToken cancellationToken)
    {
        proxyRequest.Method = HttpMethod.Parse(httpContext.Request.Method);
        return base.TransformRequestAsync(httpContext, proxyRequest, destinationPrefix, cancellationToken);
    }

    /// <summary>Drops the body of a 204 or 205 response. Otherwise Kestrel would fail the request and log an error.</summary>
    /// <returns>Whether the body is to be copied.</returns>
    public override async ValueTask<bool> TransformResponseAsync(HttpContext httpContext, HttpResponseMessage? proxyResponse,
        CancellationToken cancellationToken)
    {
        // An HTTP/2 client would close its connection, with all other requests on it.
        if (proxyResponse is { StatusCode: < HttpStatusCode.OK and not HttpStatusCode.SwitchingProtocols })
            throw ApiErrors.BadGateway($"the backend responded with the invalid status code {(int)proxyResponse.StatusCode}");
        bool copies = await base.TransformResponseAsync(httpContext, proxyResponse, cancellationToken);
        if (proxyResponse?.StatusCode is not (HttpStatusCode.NoContent or HttpStatusCode.ResetContent))
            return copies;
        httpContext.Response.ContentLength = null;
        return false;
    }

    /// <summary>Drops the trailers that Kestrel cannot send. Otherwise it would fail the request and log an error.</summary>
    public override ValueTask TransformResponseTrailersAsync(HttpContext httpContext, HttpResponseMessage proxyResponse,
        CancellationToken cancellationToken)
    {
        foreach (var (name, values) in proxyResponse.TrailingHeaders.NonValidated.ToList())
            if (values.ToString().Any(c => c is not ('\t' or (>= ' ' and <= '~'))))
                proxyResponse.TrailingHeaders.Remove(name);
        return base.TransformResponseTrailersAsync(httpContext, proxyResponse, cancellationToken);
    }
}
