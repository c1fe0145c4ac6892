using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using MiniKube.ControlPlane.ApiServer.Backends;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Errors;
using Yarp.ReverseProxy.Forwarder;

namespace MiniKube.ControlPlane.ApiServer.Aggregation;

/// <summary>Forwards authorized requests to aggregated API servers.</summary>
/// <param name="isOwnCertificate">Whether a client certificate is the one that this server shows to aggregated API servers.</param>
public sealed class AggregatedRequests(AggregatedApis apis, IHttpForwarder forwarder, ServerLifetime lifetime,
    Func<System.Security.Cryptography.X509Certificates.X509Certificate2, bool> isOwnCertificate, TimeProvider time)
{
    /// <summary>The longest time for a request that is not a stream, unless the server upgrades its connection.</summary>
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(60);

    public AggregatedApi? Find(RequestInfo info) => apis.Find(info.Group, info.Version);

    /// <exception cref="StatusException">503: the server is not available; 504: it did not answer in time; 400, 403 or 413: the request
    /// cannot be forwarded.</exception>
    public async Task HandleAsync(HttpContext http, AggregatedApi api, UserInfo user, bool isStream)
    {
        if (!api.Availability.IsAvailable)
            throw ApiErrors.ServiceUnavailable($"{api.Name} is not available: {api.Availability.Message}");
        if (http.Connection.ClientCertificate is { } certificate && isOwnCertificate(certificate))
            throw ApiErrors.ServiceUnavailable($"{api.Name} leads back to the API server");
        if (!isStream && http.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } body)
            body.MaxRequestBodySize = ApiLimits.BodyBytes;
        using var timeout = new CancellationTokenSource(isStream ? Timeout.InfiniteTimeSpan : RequestTimeout, time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, lifetime.Draining, http.RequestAborted);
        var transformer = new AggregatedTransformer(AggregatedPath.Of(http), user, isStream)
        {
            OnUpgrade = () => timeout.CancelAfter(Timeout.InfiniteTimeSpan),
        };
        try
        {
            await ReverseProxy.SendAsync(forwarder, http, api.Server.Url, api.Server.InvokerFor(http.Request), transformer, stop.Token);
        }
        catch (StatusException) when (timeout.IsCancellationRequested)
        {
            throw ApiErrors.Timeout($"{api.Name} did not respond in time");
        }
    }
}
