using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using MiniKube.ControlPlane.ApiServer.Backends;
using MiniKube.ControlPlane.ApiServer.Backends.Protections;
using MiniKube.Machinery.Api.Types.ApiRegistration;
using MiniKube.Machinery.Hosting.Streams;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.ControlPlane.ApiServer.Aggregation;

/// <summary>Connects to one aggregated API server: to any ready endpoint of its Service, with this server's front-proxy certificate. The
/// server must have a certificate for the name of the Service. Connections that are no longer used close by themselves.</summary>
public sealed class ServerConnection
{
    /// <summary>The controllers share an HTTP/2 connection, which .NET closes if the headers and trailers of a response exceed
    /// 64 KiB.</summary>
    private const int MaxHeadersKiB = 16;

    /// <summary>Kubernetes has 30 seconds to connect, and 10 for the TLS handshake.</summary>
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(40);

    private readonly Func<IPAddress, bool> _allows;
    private readonly Func<SslClientAuthenticationOptions> _tls;
    private readonly HttpMessageInvoker _unshared;
    private volatile IReadOnlyList<DnsEndPoint> _endpoints = [];
    private volatile HttpMessageInvoker _invoker;

    /// <param name="identity">This server's client certificate; null for none.</param>
    /// <param name="allows">The addresses that connections are allowed to.</param>
    public ServerConnection(APIServiceSpec spec, Func<X509Certificate2>? identity, Func<IPAddress, bool> allows)
    {
        _allows = allows;
        Url = $"https://{spec.Service!.Name}.{spec.Service.Namespace}.svc:{spec.Service.Port}";
        _tls = () => Tls(spec, identity);
        _invoker = CreateInvoker();
        _unshared = CreateUnsharedInvoker();
    }

    /// <summary>Scheme, host and port. The host is only the name that the certificate must have.</summary>
    public string Url { get; }

    public HttpMessageInvoker Invoker => _invoker;

    public IPodNetwork? Network { get; init; }

    /// <summary>When an endpoint is removed, new requests get new connections: it may hang, or its node may be gone.</summary>
    public IReadOnlyList<DnsEndPoint> Endpoints
    {
        get => _endpoints;
        set
        {
            bool hasLostOne = _endpoints.Except(value).Any();
            HasMoved |= hasLostOne || value.Except(_endpoints).Any();
            _endpoints = value;
            if (hasLostOne)
                _invoker = CreateInvoker();
        }
    }

    /// <summary>Whether the endpoints have changed since the last check. Only for the <see cref="AggregationLoop"/>.</summary>
    internal bool HasMoved { get; set; }

    /// <summary>When the last check has started. Only for the <see cref="AggregationLoop"/>.</summary>
    internal DateTimeOffset CheckedAt { get; set; }

    /// <summary>The download whose result no check has taken yet. Only for the <see cref="AvailabilityCheck"/>.</summary>
    internal Task<AggregatedOpenApi>? OpenApiDownload { get; set; }

    /// <summary>Upgrade requests and writes without a body use a dedicated connection. A server may stop handling HTTP even after it
    /// rejects an upgrade, and HttpClient retries a request without a body if a pooled connection closes.</summary>
    internal HttpMessageInvoker InvokerFor(HttpRequest request)
    {
        bool hasBody = request.HttpContext.Features.Get<IHttpRequestBodyDetectionFeature>() is { CanHaveBody: true };
        return request.Headers.Upgrade.Count == 0 && (hasBody || request.Method is "GET" or "HEAD") ? _invoker : _unshared;
    }

    private HttpMessageInvoker CreateInvoker() => new(CreateHandler().WithLimitedHandshakes());

    private HttpMessageInvoker CreateUnsharedInvoker() => new(new UnsharedConnections(CreateHandler()));

    private SocketsHttpHandler CreateHandler() => new SocketsHttpHandler
    {
        UseProxy = false,
        UseCookies = false,
        AllowAutoRedirect = false,
        ActivityHeadersPropagator = null,
        ConnectTimeout = ConnectTimeout,
        MaxResponseHeadersLength = MaxHeadersKiB,
        PooledConnectionIdleTimeout = TimeSpan.FromMinutes(1),
        PooledConnectionLifetime = TimeSpan.FromMinutes(5), // so that new endpoints get their share
        RequestHeaderEncodingSelector = static (_, _) => Encoding.UTF8,
        ConnectCallback = (context, cancellation) => ConnectAsync(context.DnsEndPoint.Host, cancellation),
        PlaintextStreamFilter = static (context, _) => ValueTask.FromResult<Stream>(new IdentityLines(context.PlaintextStream)),
        SslOptions = _tls(),
    };

    private async ValueTask<Stream> ConnectAsync(string host, CancellationToken cancellationToken) =>
        await ProxyableAddress.ConnectToAnyAsync(_endpoints, host, _allows, Network, cancellationToken);

    private static SslClientAuthenticationOptions Tls(APIServiceSpec spec, Func<X509Certificate2>? identity)
    {
        if (spec.CaBundle is { Length: > 0 } pem)
        {
            var authorities = new X509Certificate2Collection();
            authorities.ImportFromPem(Encoding.UTF8.GetString(pem));
            return ClientTls.Options(() => authorities, identity);
        }
        return spec.InsecureSkipTLSVerify == true ? ClientTls.Unverified(identity) : ClientTls.Options(trust: null, identity);
    }
}
