using System.Net;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MiniKube.ControlPlane.ApiServer.Configuration;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Hosting.Streams;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.ControlPlane.ApiServer.Webhooks;

/// <summary>The client of a server that the administrator has named in a flag or a file, so any address is allowed. Responses are limited
/// in size and time, and redirects are not followed.</summary>
#pragma warning disable CA1001 // idle connections close by themselves, and requests may still use a client that a reload has replaced
public sealed class ConfiguredServer
#pragma warning restore CA1001
{
    private const int Connections = 64;

    private readonly HttpMessageInvoker _invoker;
    private readonly TimeProvider _time;

    /// <param name="authorities">PEM; empty for the authorities of the machine.</param>
    /// <param name="proxy">By default, that of <c>HTTPS_PROXY</c> and <c>NO_PROXY</c>.</param>
    /// <exception cref="ConfigurationException">The text contains no certificate.</exception>
    public ConfiguredServer(Uri url, string authorities, Func<X509Certificate2>? certificate, TimeProvider time, IWebProxy? proxy = null)
    {
        (Url, _time) = (url, time);
        _invoker = new HttpMessageInvoker(new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            Proxy = proxy ?? EnvironmentProxy.OfProcess,
            UseCookies = false,
            ActivityHeadersPropagator = null,
            MaxConnectionsPerServer = Connections,
            PooledConnectionIdleTimeout = TimeSpan.FromSeconds(30),
            PooledConnectionLifetime = TimeSpan.FromMinutes(5),
            ConnectCallback = HttpConnections.ConnectAsync,
            SslOptions = Tls(authorities, certificate),
        });
    }

    public Uri Url { get; }

    /// <summary>Returns the bearer token for each request.</summary>
    public Func<string>? Token { get; init; }

    /// <returns>The body of a successful response.</returns>
    /// <exception cref="WebhookException">The server cannot be reached, or does not respond with success in time. The message contains
    /// nothing from the response, which might repeat a token.</exception>
    public Task<byte[]> PostAsync(ReadOnlyMemory<byte> json, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var content = new ReadOnlyMemoryContent(json) { Headers = { ContentType = new MediaTypeHeaderValue("application/json") } };
        return SendAsync(HttpMethod.Post, Url, content, timeout, cancellationToken);
    }

    /// <inheritdoc cref="PostAsync"/>
    public Task<byte[]> GetAsync(Uri url, TimeSpan timeout, CancellationToken cancellationToken) =>
        SendAsync(HttpMethod.Get, url, null, timeout, cancellationToken);

    private static SslClientAuthenticationOptions Tls(string authorities, Func<X509Certificate2>? certificate)
    {
        if (authorities.Length == 0) return ClientTls.Options(trust: null, certificate);
        var trust = new X509Certificate2Collection();
        trust.ImportFromPem(authorities);
        ConfigurationFile.Require(trust.Count > 0, "certificate authority", "data does not contain any valid certificates");
        return ClientTls.Options(() => trust, certificate);
    }

    private async Task<byte[]> SendAsync(HttpMethod method, Uri url, HttpContent? content, TimeSpan timeout,
        CancellationToken cancellationToken)
    {
        using var deadline = new CancellationTokenSource(timeout, _time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        using var request = new HttpRequestMessage(method, url) { Content = content };
        request.Headers.Accept.Add(new MediaTypeWithQualityHeaderValue("application/json"));
        if (Token is not null) request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", Token());
        try
        {
            using HttpResponseMessage response = await _invoker.SendAsync(request, stop.Token);
            return response.IsSuccessStatusCode
                ? await WebhookClient.ReadAsync(response, ApiLimits.BodyBytes, stop.Token)
                : throw new WebhookException($"{url.Authority} responded with the status code {(int)response.StatusCode}");
        }
        catch (Exception e) when (e is OperationCanceledException or HttpRequestException or IOException or CryptographicException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            string reason = deadline.IsCancellationRequested ? "context deadline exceeded"
                : e.InnerException is AuthenticationException ? e.GetBaseException().Message
                : e is HttpRequestException failure ? failure.HttpRequestError.ToString() : "the connection was lost";
            throw new WebhookException($"{url.Authority}: {reason}");
        }
    }
}
