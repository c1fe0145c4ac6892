using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Portability;
using Yarp.ReverseProxy.Forwarder;

namespace MiniKube.ControlPlane.ApiServer.Backends;

/// <summary>Forwards requests, including protocol upgrades, and returns the responses.</summary>
internal static class ReverseProxy
{
    /// <summary>Identifies the tenant of a request to a pod or kubelet. Handshakes and reads are throttled per tenant.</summary>
    internal static readonly HttpRequestOptionsKey<string> Tenant = new(nameof(Tenant));

    private static readonly ForwarderRequestConfig Config = new()
    {
        ActivityTimeout = Timeout.InfiniteTimeSpan,
        Version = HttpVersion.Version11,
        VersionPolicy = HttpVersionPolicy.RequestVersionExact,
    };

    /// <param name="backend">Scheme, address and port.</param>
    /// <param name="node">The name of the node if the backend is its kubelet; null for a pod.</param>
    /// <exception cref="StatusException">400: the path or the backend's address is not allowed; 503: the backend cannot be
    /// reached.</exception>
    public static async Task ForwardAsync(RequestContext context, HttpContext http, string backend, string? node,
        HttpMessageInvoker client, CancellationToken cancellationToken)
    {
        var path = ProxyPath.Of(http);
        if (path.Rest.Length == 0 && http.Request.Method is "GET" or "HEAD" && http.Request.Headers.Upgrade.Count == 0)
        {
            // So that the relative links of a page lead to the backend.
            http.Response.Redirect($"/{path.Prefix.TrimStart('/')}/{path.Query}", permanent: true);
            return;
        }
        await SendUntilDrainingAsync(context, http, backend, client, new ProxyTransformer(path, node), cancellationToken);
    }

    /// <inheritdoc cref="SendAsync"/>
    public static async Task SendUntilDrainingAsync(RequestContext context, HttpContext http, string backend, HttpMessageInvoker client,
        BackendTransformer transformer, CancellationToken cancellationToken)
    {
        IHttpForwarder forwarder = context.Services.GetRequiredService<IHttpForwarder>();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken,
            context.Services.GetRequiredService<ServerLifetime>().Draining);
        using var tenantClient = new HttpMessageInvoker(new TenantHandler(client, Callers.KeyOf(context.User)));
        await SendAsync(forwarder, http, backend, tenantClient, transformer, stop.Token);
    }

    /// <exception cref="StatusException">400: the target is not escaped; 503: the backend cannot be reached; or what the transformer has
    /// thrown.</exception>
    public static async Task SendAsync(IHttpForwarder forwarder, HttpContext http, string backend, HttpMessageInvoker client,
        BackendTransformer transformer, CancellationToken cancellationToken)
    {
        // HTTP/2 allows other characters. In their place, HttpClient would send what an earlier request has left in its buffer.
        // Some servers drop everything after a "#", although the request was authorized with it.
        string target = http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        if (target.AsSpan().ContainsAnyExceptInRange('!', '~') || target.Contains('#'))
            throw ApiErrors.BadRequest("spaces, \"#\", control and non-ASCII characters in the URL of a proxied request must be escaped");
        using var filtered = ReasonPhraseFilter.Around(client);
        ForwarderError error = await forwarder.SendAsync(http, backend, filtered, Config, transformer, cancellationToken);
        if (error == ForwarderError.None || http.Response.HasStarted)
            return;
        http.RequestAborted.ThrowIfCancellationRequested(); // the forwarder's status would be audited as a refusal
        throw Refusal(http.GetForwarderErrorFeature()?.Exception, transformer);
    }

    private static StatusException Refusal(Exception? fault, BackendTransformer transformer)
    {
        for (Exception? e = fault; e is not null; e = e.InnerException)
        {
            if (e is StatusException refusal)
                return refusal;
            if (e is BadHttpRequestException { StatusCode: StatusCodes.Status413PayloadTooLarge })
                return ApiErrors.RequestEntityTooLarge(e.Message);
        }
        Exception? cause = fault is null ? null : ConnectionFailure.CauseOf(fault);
        return transformer.Unreachable(cause is OperationCanceledException or TimeoutException ? "i/o timeout" : cause?.Message);
    }

    private sealed class TenantHandler(HttpMessageInvoker client, string tenant) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            request.Options.Set(Tenant, tenant);
            return client.SendAsync(request, cancellationToken);
        }
    }
}
