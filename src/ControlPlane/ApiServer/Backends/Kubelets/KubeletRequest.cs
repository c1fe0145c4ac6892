using System.Net;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.ApiServer.Backends.Kubelets;

/// <summary>A log or session request that is forwarded to a kubelet. It is sent with this server's credentials, and the node
/// is not trusted, so no headers pass in either direction except Connection, Upgrade and those that a subclass copies.</summary>
/// <param name="expected">Any other status becomes an <see cref="Error"/>.</param>
internal abstract class KubeletRequest(string node, string url, HttpStatusCode expected) : BackendTransformer
{
    private const int MaxErrorText = 4096;

    private readonly Uri _url = new(url);

    /// <summary>The error of the kubelet. It is not thrown, because the forwarder would then clear the headers of the response.</summary>
    public StatusException? Error { get; private set; }

    public override ValueTask TransformRequestAsync(HttpContext httpContext, HttpRequestMessage proxyRequest, string destinationPrefix,
        CancellationToken cancellationToken)
    {
        httpContext.Request.Body = Stream.Null; // the forwarder would send it along
        (proxyRequest.Method, proxyRequest.RequestUri, proxyRequest.Headers.Host) = (HttpMethod.Get, _url, node);
        Prepare(httpContext.Request.Headers, proxyRequest);
        return ValueTask.CompletedTask;
    }

    public override async ValueTask<bool> TransformResponseAsync(HttpContext httpContext, HttpResponseMessage? proxyResponse,
        CancellationToken cancellationToken)
    {
        if (proxyResponse is null)
            return false;
        httpContext.Features.GetRequiredFeature<IHttpResponseFeature>().ReasonPhrase = null; // the forwarder has copied the node's text
        if (proxyResponse.StatusCode == expected)
            return await AcceptAsync(httpContext, proxyResponse, cancellationToken);
        Error = await ErrorAsync(proxyResponse, cancellationToken);
        return false;
    }

    public override ValueTask TransformResponseTrailersAsync(HttpContext httpContext, HttpResponseMessage proxyResponse,
        CancellationToken cancellationToken) => ValueTask.CompletedTask;

    public override StatusException Unreachable(string? reason) =>
        ApiErrors.InternalError($"error dialing backend: {reason} ({_url.Authority})");

    protected virtual void Prepare(IHeaderDictionary headers, HttpRequestMessage request)
    {
    }

    /// <returns>Whether the forwarder is to copy the body, or to join the upgraded connections. False if this method has sent the whole
    /// response.</returns>
    protected abstract ValueTask<bool> AcceptAsync(HttpContext http, HttpResponseMessage answer, CancellationToken cancellationToken);

    /// <summary>The body is only used as text, even if it is a Status: the node must not choose the code that the client gets.</summary>
    private static async Task<StatusException> ErrorAsync(HttpResponseMessage answer, CancellationToken cancellationToken)
    {
        string text = await TextAsync(answer, cancellationToken);
        var code = (int)answer.StatusCode;
        return code switch
        {
            StatusCodes.Status400BadRequest => ApiErrors.BadRequest(text),
            // Kubelets also answer 403 if they support none of the client's SPDY protocols.
            StatusCodes.Status401Unauthorized or StatusCodes.Status403Forbidden
                when !text.StartsWith("unable to negotiate protocol", StringComparison.Ordinal) =>
                ApiErrors.InternalError($"the kubelet rejected the API server's credentials: {text}"),
            StatusCodes.Status403Forbidden or StatusCodes.Status404NotFound or StatusCodes.Status429TooManyRequests =>
                new StatusException(ApiErrors.FromResponse(code, []).Status with { Message = text }),
            _ => ApiErrors.InternalError(text),
        };
    }

    private static async Task<string> TextAsync(HttpResponseMessage answer, CancellationToken cancellationToken)
    {
        try
        {
            await using Stream body = await answer.Content.ReadAsStreamAsync(cancellationToken);
            var bytes = new byte[MaxErrorText];
            int length = await body.ReadAtLeastAsync(bytes, bytes.Length, throwOnEndOfStream: false, cancellationToken);
            return Encoding.UTF8.GetString(bytes, 0, length).Trim();
        }
        catch (Exception e) when (e is IOException or HttpRequestException)
        {
            return $"the response of the kubelet cannot be read: {e.Message}";
        }
    }
}
