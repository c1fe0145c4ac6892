using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using MiniKube.ControlPlane.ApiServer.Backends;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Objects.Protections;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.ControlPlane.ApiServer.Webhooks;

/// <summary>Creates the clients of webhooks.</summary>
/// <param name="allows">The addresses that webhooks may have.</param>
public sealed class WebhookClients(
    IObjectReader objects, TimeProvider time, Func<IPAddress, bool> allows, WebhookCredentials? credentials = null)
{
    /// <summary>Whether webhooks are reached at the cluster IP of their Service instead of its endpoints.</summary>
    public bool UsesClusterIps { get; init; }

    public IPodNetwork? Network { get; init; }

    /// <summary>Whether the reads of a namespace take turns at a conversion webhook.</summary>
    public bool HasConversionTurns { get; init; } = true;

    /// <summary>Counts the calls by code, method and host.</summary>
    internal Counter? Calls { get; init; }

    internal WebhookInterception Interception { get; private init; } = new();

    public WebhookClients With(WebhookCredentials users) => new(objects, time, allows, users)
    {
        UsesClusterIps = UsesClusterIps,
        Network = Network,
        Calls = Calls,
        Interception = Interception,
    };

    public WebhookClient For(IWebhookClientConfig config)
    {
        var address = new WebhookAddress(config, objects, allows) { UsesClusterIp = UsesClusterIps, Network = Network };
        return new(config, address, (credentials ?? WebhookCredentials.None).For(address.Url), time)
        {
            Calls = Calls,
            Interception = Interception,
        };
    }
}

/// <summary>Calls one webhook and keeps its connections. The response is limited in size and time, and redirects are not followed.
/// </summary>
public sealed class WebhookClient
{
    private const int PauseFactor = 3;

    private readonly WebhookAddress _address;
    private readonly WebhookUser _user;
    private readonly TimeProvider _time;
    private readonly Lazy<HttpMessageInvoker> _invoker;
    private readonly KeyedLocks _parsing = new();

    internal WebhookClient(IWebhookClientConfig config, WebhookAddress address, WebhookUser user, TimeProvider time)
    {
        (_address, _user, _time) = (address, user, time);
        _invoker = new(() => Connect(config.CaBundle, address, user));
    }

    internal Counter? Calls { get; init; }

    internal WebhookInterception? Interception { get; init; }

    /// <param name="review">JSON.</param>
    /// <param name="timeout">For the whole call.</param>
    /// <returns>The body of a successful response.</returns>
    /// <exception cref="WebhookException">The webhook cannot be reached, or does not respond with success in time.</exception>
    public Task<byte[]> PostAsync(ReadOnlyMemory<byte> review, TimeSpan timeout, CancellationToken cancellationToken) =>
        Interception?.Handler?.Invoke(new(_address.Url, review, () => SendAsync(review, timeout, cancellationToken)), cancellationToken)
        ?? SendAsync(review, timeout, cancellationToken);

    private async Task<byte[]> SendAsync(ReadOnlyMemory<byte> review, TimeSpan timeout, CancellationToken cancellationToken)
    {
        string url = string.Create(CultureInfo.InvariantCulture, $"{_address.Url}?timeout={(int)timeout.TotalSeconds}s");
        using var deadline = new CancellationTokenSource(timeout, _time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        using var request = new HttpRequestMessage(HttpMethod.Post, url) { Content = new ReadOnlyMemoryContent(review) };
        request.Content.Headers.ContentType = new MediaTypeHeaderValue("application/json");
        request.Headers.Accept.Add(new MediaTypeWithQualityHeaderValue("application/json"));
        if (_user.Token is { } token)
            request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token());
        string code = "<error>";
        try
        {
            using HttpResponseMessage response = await _invoker.Value.SendAsync(request, stop.Token);
            code = response.StatusCode.ToString("D");
            byte[] body = await ReadAsync(response, MostBytesFor(review.Span), stop.Token);
            return response.IsSuccessStatusCode
                ? body
                : throw new WebhookException(
                    await ParseAsync(body, () => ApiErrors.FromResponse((int)response.StatusCode, body).Message) + _user.Hint);
        }
        catch (Exception e) when (e is OperationCanceledException or HttpRequestException or IOException or CryptographicException
            or UriFormatException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            string reason = deadline.IsCancellationRequested ? "context deadline exceeded" : Reason(e);
            throw new WebhookException($"Post \"{url}\": {reason}{_user.Hint}", e);
        }
        finally
        {
            Calls?.With(code, "POST", _address.Url.Authority).Increment();
        }
    }

    /// <summary>The large responses for a namespace are parsed one at a time, outside the thread pool. No timeout ends the wait, because a
    /// user who causes many such responses could then have a refusal ignored.</summary>
    public ValueTask<T> ParseAsync<T>(byte[] response, Func<T> parse, string ns = "") => ParseAsync(ObjectWeight.Of(response), parse, ns);

    /// <param name="weight">The <see cref="ObjectWeight"/> of the result, based on its size and its number of values.</param>
    internal async ValueTask<T> ParseAsync<T>(long weight, Func<T> parse, string ns)
    {
        if (weight <= ObjectWeight.Of(LongWork.LargeTextBytes, values: 0))
            return parse();
        IDisposable turn = await _parsing.EnterAsync(ns, CancellationToken.None);
        TimeSpan before = GC.GetTotalPauseDuration();
        try
        {
            return LongWork.Parse(ns.Length > 0 ? ns : _address.Url.ToString(), () =>
            {
                before = GC.GetTotalPauseDuration(); // pauses during the wait were caused by others
                return parse();
            });
        }
        finally
        {
            _ = EndTurnAsync(turn, GC.GetTotalPauseDuration() - before);
        }
    }

    /// <summary>Garbage collection pauses all requests, and parsing one large response after another would pause them most of the time.
    /// So the next response of the namespace waits in proportion to the pauses. The current request does not wait.</summary>
    private async Task EndTurnAsync(IDisposable turn, TimeSpan paused)
    {
        using (turn)
            await Task.Delay(paused * PauseFactor, _time);
    }

    private static HttpMessageInvoker Connect(byte[]? authorities, WebhookAddress address, WebhookUser user)
    {
        var handler = new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseProxy = false,
            UseCookies = false,
            ActivityHeadersPropagator = null,
            PooledConnectionIdleTimeout = TimeSpan.FromSeconds(30),
            PooledConnectionLifetime = TimeSpan.FromMinutes(1), // endpoints come and go
            ConnectCallback = address.ConnectAsync,
        };
        if (authorities is { Length: > 0 })
        {
            var trust = new X509Certificate2Collection();
            trust.ImportFromPem(Encoding.UTF8.GetString(authorities));
            handler.SslOptions = ClientTls.Options(() => trust, user.Certificate);
        }
        else
        {
            handler.SslOptions = ClientTls.Options(trust: null, user.Certificate);
        }
        return new HttpMessageInvoker(handler.WithLimitedHandshakes());
    }

    /// <summary>A response may repeat the request, and contain its objects once more. Go writes some characters as six bytes.</summary>
    private static long MostBytesFor(ReadOnlySpan<byte> review) =>
        ApiLimits.BodyBytes + (2 * (review.Length + (5L * review.CountAny("<>&"u8))));

    internal static async Task<byte[]> ReadAsync(HttpResponseMessage response, long mostBytes, CancellationToken cancellationToken)
    {
        await using Stream stream = await response.Content.ReadAsStreamAsync(cancellationToken);
        using var body = new MemoryStream();
        var piece = new byte[16 * 1024];
        while (await stream.ReadAsync(piece, cancellationToken) is > 0 and var read)
        {
            if (body.Length + read > mostBytes)
                throw new WebhookException($"the response has more than {mostBytes} bytes") { IsTooLarge = response.IsSuccessStatusCode };
            body.Write(piece, 0, read);
        }
        return body.ToArray();
    }

    private static string Reason(Exception failure)
    {
        for (Exception? e = failure; e is not null; e = e.InnerException)
        {
            if (e is StatusException or SocketException)
                return e.Message;
            if (e is AuthenticationException)
                return e.GetBaseException().Message;
        }
        return failure.Message;
    }
}
