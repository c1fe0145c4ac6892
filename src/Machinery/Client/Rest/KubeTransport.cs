using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.KubeConfigs;
using MiniKube.Machinery.Limits;
using MiniKube.Machinery.Tracing;

namespace MiniKube.Machinery.Client.Rest;

/// <summary>Sends requests over shared HTTP/2 connections, and retries where that is safe: requests that never reached a server, idempotent
/// requests whose connection broke, and requests that the server rejected with <c>Retry-After</c>.</summary>
internal sealed class KubeTransport : IDisposable
{
    private const int QuickTries = 8, KubectlTries = 11;

    /// <summary>URLs can contain user-supplied names, and the server closes the connection if a header exceeds 32 KiB.</summary>
    private const int LongestUrl = 32_000;
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PatientPause = TimeSpan.FromMilliseconds(500);
    private readonly KubeClientOptions _options;
    private readonly RequestIdentity _identity;
    private readonly CredentialSource? _credentials;
    private readonly KeyedRate<bool>? _rate;
    private readonly ILogger _log;
    private readonly KeyValuePair<string, object?> _host;

    public KubeTransport(ClientConfig config, KubeClientOptions options)
    {
        _options = options;
        Server = config.Server;
        _host = new("host", Server.IsAbsoluteUri ? Server.Authority : "");
        _identity = new RequestIdentity(config, options.TimeProvider);
        _credentials = config.Credentials;
        if (options.Qps > 0) _rate = new(null, options.Burst, TimeSpan.FromSeconds(1 / options.Qps), options.TimeProvider);
        _log = options.LoggerFactory.CreateLogger<KubeTransport>();
        Handler = options.Handler ?? options.Intercept?.Invoke(NewHandler(config)) ?? NewHandler(config);
        Invoker = new HttpMessageInvoker(Handler, disposeHandler: options.Handler is null);
    }

    public Uri Server { get; }

    public HttpMessageHandler Handler { get; }

    public HttpMessageInvoker Invoker { get; }

    public IEnumerable<(string Name, string Value)> IdentityHeaders() => _identity.Headers();

    public Uri Address(string pathAndQuery) => new(Server, Server.AbsolutePath.TrimEnd('/') + pathAndQuery);

    /// <summary>The response, whatever its status. Its headers have arrived, its body has not.</summary>
    /// <param name="timeout">Starts again after the first wait for the rate limit, as in client-go.</param>
    /// <exception cref="HttpRequestException">No server was reached.</exception>
    public async Task<HttpResponseMessage> SendAsync(TransportRequest request, CancellationTokenSource timeout,
        CancellationToken cancellationToken)
    {
        var began = _options.TimeProvider.GetTimestamp();
        try
        {
            return await SendWithRetriesAsync(request, timeout, cancellationToken);
        }
        finally
        {
            if (!request.IsWatch)
            {
                ClientMetrics.RequestDuration.Record(_options.TimeProvider.GetElapsedTime(began).TotalSeconds,
                    new("verb", request.Method.Method), _host);
            }
        }
    }

    private async Task<HttpResponseMessage> SendWithRetriesAsync(TransportRequest request, CancellationTokenSource timeout,
        CancellationToken cancellationToken)
    {
        if (request.PathAndQuery.Length > LongestUrl) return new HttpResponseMessage(HttpStatusCode.RequestUriTooLong);
        var right = IsRead(request.Method) ? null : _options.WriteRight?.Invoke();
        var began = _options.TimeProvider.GetTimestamp();
        for (var attempt = 1; ; attempt++)
        {
            TimeSpan delay;
            string reason;
            if (attempt == 1) timeout.CancelAfter(Timeout.InfiniteTimeSpan);
            // A plugin may wait for the user to log in, so this comes before the timeout starts.
            if (_credentials is not null) await _credentials.GetAsync(refused: null, cancellationToken);
            if (_rate is not null && !request.IsWatch)
                await _rate.WaitAsync(true, cancellationToken);
            if (attempt == 1) timeout.CancelAfter(_options.TimeoutOf(request.Method));
            right?.Demand();
            try
            {
                var response = await ConnectedAsync(request, right, cancellationToken);
                var wait = attempt < (_options.IsLikeKubectl ? KubectlTries : QuickTries) ? RetryAfter(response) : null;
                if (response.StatusCode is HttpStatusCode.ServiceUnavailable or HttpStatusCode.GatewayTimeout && HasPatience(began))
                    wait ??= PatientPause;
                if (wait is null) return response;
                (delay, reason) = (wait.Value, $"{(int)response.StatusCode}");
                response.Dispose();
            }
            catch (HttpRequestException e) when (attempt < QuickTries && MayRepeat(request.Method, e) && !HasWaitedLong(e))
            {
                delay = TimeSpan.FromMilliseconds(Math.Min(25 << attempt, 800) * (0.75 + (Random.Shared.NextDouble() / 2)));
                reason = ConnectionErrors.Describe(e);
            }
            catch (HttpRequestException e) when (IsTemporary(e) && HasPatience(began))
            {
                delay = PatientPause;
                reason = ConnectionErrors.Describe(e);
            }

            ClientLog.Retrying(_log, request.Method.Method, request.PathAndQuery, reason, delay);
            await Task.Delay(delay, _options.TimeProvider, cancellationToken);
        }
    }

    public void Dispose() => Invoker.Dispose();

    /// <summary>
    /// If a connection cannot be established in time, the platform throws an OperationCanceledException, as if the caller had cancelled.
    /// </summary>
    private async Task<HttpResponseMessage> ConnectedAsync(TransportRequest request, IWriteRight? right,
        CancellationToken cancellationToken)
    {
        object code = "<error>";
        try
        {
            var response = await Invoker.SendAsync(Message(request, right), cancellationToken);
            code = (int)response.StatusCode;
            return response;
        }
        catch (OperationCanceledException e) when (!cancellationToken.IsCancellationRequested)
        {
            // It is certain that nothing was sent only while connecting. Then even a POST can be retried.
            var kind = e.InnerException is TimeoutException ? HttpRequestError.ConnectionError : HttpRequestError.Unknown;
            throw new HttpRequestException(kind, $"no connection to {Address("/").Authority} in time", e);
        }
        catch (SocketException e)
        {
            // The platform does not wrap this error if the server resets a new connection before anything is sent.
            throw new HttpRequestException(HttpRequestError.ConnectionError, $"{e.Message} ({Server.Authority})", e);
        }
        finally
        {
            ClientMetrics.Requests.Add(1, new("code", code), new("method", request.Method.Method), _host);
        }
    }

    private HttpMessageHandler NewHandler(ClientConfig config) => config switch
    {
        { Credentials: { } credentials } => new PluginConnections(credentials,
            given => Connections(config with { ClientCertificate = given.Certificate, ClientKey = given.Key })),
        { ClientCertificate.Path: { } file } => new RenewedConnections(file, () => Connections(config)),
        { ClientCertificate: not null, Source: { } source } =>
            new RenewedConnections(source.Path, () => Connections(Renewed(config, source)), (Connections(config), source.Written)),
        _ => Connections(config),
    };

    private static ClientConfig Renewed(ClientConfig config, KubeConfigSource source)
    {
        var now = KubeConfigFile.Load(source.Path, source.Context);
        if (now.ClientCertificate is null) throw new KubeConfigException($"{source.Path} has no client certificate any more");
        return config with { ClientCertificate = now.ClientCertificate, ClientKey = now.ClientKey };
    }

    private HttpMessageHandler Connections(ClientConfig config) => ServerConnections.Open(config, _options);

    private static bool IsRead(HttpMethod method) => method == HttpMethod.Get || method == HttpMethod.Head;

    // A request that was not sent can always be repeated. One that may have arrived can be repeated only if it is idempotent.
    private static bool MayRepeat(HttpMethod method, HttpRequestException error) =>
        IsTemporary(error) && (ConnectionErrors.NothingSent(error) || IsRead(method) || method == HttpMethod.Put
            || method == HttpMethod.Delete);

    private static bool IsTemporary(HttpRequestException error)
    {
        if (error is WriteRightLostException or { HttpRequestError: HttpRequestError.UserAuthenticationError }) return false;
        if (ConnectionErrors.NothingSent(error)) return true;
        return error.HttpRequestError is not (HttpRequestError.SecureConnectionError or HttpRequestError.ConfigurationLimitExceeded);
    }

    /// <summary>Ends before the timeout does, so that the caller gets the reason of the last failure.</summary>
    private bool HasPatience(long began) =>
        _options.IsPatient && _options.TimeProvider.GetElapsedTime(began) + (2 * PatientPause) < _options.Timeout;

    /// <summary>client-go gives up after one attempt to connect that has timed out.</summary>
    private bool HasWaitedLong(HttpRequestException error) => _options.IsLikeKubectl
        && error.InnerException is OperationCanceledException or SocketException { SocketErrorCode: SocketError.TimedOut }
        && ConnectionErrors.NothingSent(error);

    private TimeSpan? RetryAfter(HttpResponseMessage response)
    {
        if (_options.IsLikeKubectl) return (int)response.StatusCode is 429 or >= 500 ? response.Headers.RetryAfter?.Delta : null;
        if (response.StatusCode is not (HttpStatusCode.TooManyRequests or HttpStatusCode.ServiceUnavailable
            or HttpStatusCode.GatewayTimeout))
            return null;
        if (response.Headers.RetryAfter is not { } after) return null;
        var wait = after.Delta ?? after.Date - _options.TimeProvider.GetUtcNow() ?? TimeSpan.FromSeconds(1);
        return wait < TimeSpan.Zero ? TimeSpan.Zero : wait <= LongestWait ? wait : null;
    }

    private HttpRequestMessage Message(TransportRequest request, IWriteRight? right)
    {
        var message = new HttpRequestMessage(request.Method, Address(request.PathAndQuery))
        {
            Version = _identity.RepeatsHeaders ? HttpVersion.Version11 : HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionOrLower,
        };
        message.Headers.TryAddWithoutValidation("User-Agent", _options.UserAgent);
        message.Headers.TryAddWithoutValidation("Accept", request.Accept ?? "application/json");
        foreach (var (name, value) in _identity.Headers()) message.Headers.TryAddWithoutValidation(name, value);
        foreach (var (name, value) in request.Headers ?? []) message.Headers.TryAddWithoutValidation(name, value);
        if (!IsRead(request.Method) && TraceStep.Current is { } step)
            message.Headers.TryAddWithoutValidation(Tracer.Header, step.Propagate());
        if (request.ContentType is null) return message;
        message.Content = right is null ? new ReadOnlyMemoryContent(request.Body) : new GuardedContent(request.Body, right);
        message.Content.Headers.TryAddWithoutValidation("Content-Type", request.ContentType);
        return message;
    }
}

/// <summary>A request that can be sent several times.</summary>
internal sealed record TransportRequest(HttpMethod Method, string PathAndQuery)
{
    public bool IsWatch => PathAndQuery.Contains("watch=true", StringComparison.Ordinal);

    public ReadOnlyMemory<byte> Body { get; init; }

    public string? ContentType { get; init; }

    public string? Accept { get; init; }

    public IReadOnlyList<(string Name, string Value)>? Headers { get; init; }
}
