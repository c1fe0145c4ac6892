using System.Net;
using System.Net.Http.Headers;
using System.Net.WebSockets;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Limits;

namespace MiniKube.Machinery.Client.Rest;

/// <summary>Sends requests by path, with bytes as body. Responses are returned whatever their status.</summary>
public sealed class RawClient
{
    /// <summary>The limit for an error response or an ERROR event. Kubelets and aggregated API servers are not trusted.</summary>
    internal const int MaxErrorBytes = 256 * 1024;

    /// <summary>Longer than any label selector that fits into a URL.</summary>
    private static readonly int ShortValueBytes = (int)ResponseLimits.ValueBytes.Max;

    private readonly KubeTransport _transport;
    private readonly KubeClientOptions _options;
    private readonly ILogger _log;
    private readonly int _maxValueBytes;
    private readonly KeyedRate<bool> _messages;
    private long _unreadable;

    internal RawClient(KubeTransport transport, KubeClientOptions options, int maxValueBytes = int.MaxValue)
    {
        (_transport, _options, _log, _maxValueBytes) = (transport, options, options.LoggerFactory.CreateLogger<RawClient>(), maxValueBytes);
        _messages = ResponseLimits.NewLogRate(options.TimeProvider);
    }

    /// <summary>How many objects in lists and watches could not be decoded.</summary>
    public long UnreadableObjects => Interlocked.Read(ref _unreadable);

    /// <summary>See <see cref="KubeClient.Written"/>.</summary>
    internal Action<ResourceType, IKubeObject>? Written { get; init; }

    /// <summary>A client on the same connections that refuses whole responses, including errors, with a JSON value of over 32 KiB.
    /// Text from an untrusted server takes many times its size when it is decoded, escaped and quoted.</summary>
    /// <param name="maxResponseBytes">Can only lower the limit of this client.</param>
    public RawClient WithShortValues(int maxResponseBytes = int.MaxValue) =>
        new(_transport, _options with { MaxResponseBytes = Math.Min(maxResponseBytes, _options.MaxResponseBytes) }, ShortValueBytes);

    /// <param name="pathAndQuery">From the root: <c>/api/v1/pods?limit=5</c>.</param>
    /// <param name="contentType">Null sends no body.</param>
    /// <param name="accept">Null accepts JSON.</param>
    /// <exception cref="HttpRequestException">The server could not be reached, or did not answer in time.</exception>
    public Task<RawResponse> SendAsync(HttpMethod method, string pathAndQuery, ReadOnlyMemory<byte> body, string? contentType,
        string? accept, CancellationToken cancellationToken) =>
            SendAsync(method, pathAndQuery, body, contentType, accept, [], cancellationToken);

    /// <summary>As above, with further request headers.</summary>
    public async Task<RawResponse> SendAsync(
        HttpMethod method, string pathAndQuery, ReadOnlyMemory<byte> body, string? contentType, string? accept,
        IReadOnlyList<(string Name, string Value)> headers, CancellationToken cancellationToken)
    {
        using var limit = Limit(cancellationToken, out var timeout);
        try
        {
            var request = new TransportRequest(method, pathAndQuery)
            {
                Body = body,
                ContentType = contentType,
                Accept = accept,
                Headers = headers,
            };
            using var response = await _transport.SendAsync(request, timeout, limit.Token);
            await BufferAsync(response.Content, limit.Token);
            var bytes = await response.Content.ReadAsByteArrayAsync(limit.Token);
            LimitValueLength(bytes);
            if (response.IsSuccessStatusCode) LimitValues(pathAndQuery, bytes);
            return new RawResponse(response.StatusCode, response.Headers, bytes)
            {
                ContentType = response.Content.Headers.ContentType?.ToString(),
            };
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested && timeout.IsCancellationRequested)
        {
            throw TimedOut(method, pathAndQuery);
        }
        finally
        {
            timeout.Dispose();
        }
    }

    /// <summary>The response while it arrives, for watches and logs. The caller disposes it.</summary>
    /// <exception cref="StatusException">The server refused.</exception>
    /// <exception cref="HttpRequestException">The server could not be reached, or did not begin to answer in time.</exception>
    public Task<RawStream> StreamAsync(HttpMethod method, string pathAndQuery, string? accept, CancellationToken cancellationToken) =>
        StreamAsync(new TransportRequest(method, pathAndQuery) { Accept = accept }, cancellationToken);

    internal async Task<RawStream> StreamAsync(TransportRequest request, CancellationToken cancellationToken)
    {
        using var limit = Limit(cancellationToken, out var timeout);
        try
        {
            var response = await _transport.SendAsync(request, timeout, limit.Token);
            if (response.IsSuccessStatusCode) return new RawStream(response, await response.Content.ReadAsStreamAsync(limit.Token));
            using (response)
            {
                await response.Content.LoadIntoBufferAsync(MaxErrorBytes, limit.Token);
                var bytes = await response.Content.ReadAsByteArrayAsync(limit.Token);
                throw ResponseErrors.From(response.StatusCode, bytes, response.Headers.RetryAfter);
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested && timeout.IsCancellationRequested)
        {
            throw TimedOut(request.Method, request.PathAndQuery);
        }
        finally
        {
            timeout.Dispose();
        }
    }

    /// <summary>
    /// A WebSocket to a streaming subresource (exec, attach, portforward), with the client's credentials. The caller disposes it.
    /// </summary>
    /// <exception cref="StatusException">The server refused the upgrade.</exception>
    /// <exception cref="WebSocketException">The server could not be reached.</exception>
    public async Task<WebSocket> ConnectWebSocketAsync(string pathAndQuery, IReadOnlyList<string> subprotocols,
        CancellationToken cancellationToken)
    {
        var socket = new ClientWebSocket();
        try
        {
            socket.Options.CollectHttpResponseDetails = true;
            socket.Options.KeepAliveInterval = TimeSpan.FromSeconds(10);
            foreach (var protocol in subprotocols) socket.Options.AddSubProtocol(protocol);
            foreach (var (name, value) in _transport.IdentityHeaders()) socket.Options.SetRequestHeader(name, value);
            socket.Options.SetRequestHeader("User-Agent", _options.UserAgent);
            var address = new UriBuilder(_transport.Address(pathAndQuery));
            address.Scheme = address.Scheme == Uri.UriSchemeHttps ? "wss" : "ws";
            await socket.ConnectAsync(address.Uri, _transport.Invoker, cancellationToken);
            return socket;
        }
        catch (WebSocketException) when (socket.HttpStatusCode is not (0 or HttpStatusCode.SwitchingProtocols))
        {
            var refused = ResponseErrors.From(socket.HttpStatusCode, [], null);
            socket.Dispose();
            throw refused;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Upgrades a connection to SPDY/3.1 for a streaming subresource. The body of the result can be read and written.</summary>
    /// <param name="protocol">What the streams carry, such as <c>portforward.k8s.io</c>.</param>
    /// <exception cref="StatusException">The server refused the upgrade.</exception>
    /// <exception cref="HttpRequestException">The server could not be reached, or did not answer in time.</exception>
    public async Task<RawStream> ConnectSpdyAsync(string pathAndQuery, string protocol, CancellationToken cancellationToken)
    {
        using var limit = Limit(cancellationToken, out var timeout);
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, _transport.Address(pathAndQuery));
            (string Name, string Value)[] own =
            [
                ("Connection", "Upgrade"), ("Upgrade", "SPDY/3.1"), ("X-Stream-Protocol-Version", protocol),
                ("User-Agent", _options.UserAgent),
            ];
            foreach (var (name, value) in own.Concat(_transport.IdentityHeaders())) request.Headers.TryAddWithoutValidation(name, value);
            var response = await _transport.Invoker.SendAsync(request, limit.Token);
            if (response.StatusCode == HttpStatusCode.SwitchingProtocols)
                return new RawStream(response, await response.Content.ReadAsStreamAsync(limit.Token));
            using (response)
            {
                await response.Content.LoadIntoBufferAsync(MaxErrorBytes, limit.Token);
                throw ResponseErrors.From(response.StatusCode, await response.Content.ReadAsByteArrayAsync(limit.Token), null);
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw TimedOut(HttpMethod.Post, pathAndQuery);
        }
        finally
        {
            timeout.Dispose();
        }
    }

    /// <summary>
    /// Reads more of a response. The timeout applies to each read, so that a long response may take its time but a stalled one fails.
    /// </summary>
    internal async Task<int> ReadAsync(RawStream stream, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        await SchedulerTurn.YieldAsync();
        using var limit = Limit(cancellationToken, out var timeout);
        try
        {
            return await stream.Body.ReadAsync(buffer, limit.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new HttpRequestException($"the response stalled for {_options.Timeout.TotalSeconds:0.#}s", new TimeoutException());
        }
        catch (IOException e)
        {
            throw new HttpRequestException(e.Message, e);
        }
        finally
        {
            timeout.Dispose();
        }
    }

    internal void Report(string kind, UnreadableObject unreadable)
    {
        Interlocked.Increment(ref _unreadable);
        if (_messages.TryTake(true)) ClientLog.Unreadable(_log, kind, unreadable.Key, unreadable.Reason);
    }

    private async Task BufferAsync(HttpContent content, CancellationToken cancellationToken)
    {
        try
        {
            await content.LoadIntoBufferAsync(_options.MaxResponseBytes, cancellationToken);
        }
        catch (HttpRequestException e) when (e.HttpRequestError == HttpRequestError.ConfigurationLimitExceeded)
        {
            throw new HttpRequestException(e.HttpRequestError, ResponseLimits.Bytes.Refuse(e.Message), e);
        }
    }

    private void LimitValueLength(byte[] body)
    {
        if (JsonValues.AreShort(body, _maxValueBytes)) return;
        throw new HttpRequestException(HttpRequestError.ConfigurationLimitExceeded,
            ResponseLimits.ValueBytes.Refuse($"the response is not JSON, or has a value of more than {_maxValueBytes} bytes"));
    }

    /// <summary>Applies only below <c>/apis/</c>. Error responses and discovery are limited elsewhere.</summary>
    private void LimitValues(string path, byte[] body)
    {
        if (path.StartsWith("/apis/", StringComparison.Ordinal) && JsonValues.Exceed(body, _options.MaxResponseValues))
        {
            throw new HttpRequestException(HttpRequestError.ConfigurationLimitExceeded,
                ResponseLimits.Values.Refuse($"the response has more than {_options.MaxResponseValues} values"));
        }
    }

    private CancellationTokenSource Limit(CancellationToken cancellationToken, out CancellationTokenSource timeout)
    {
        timeout = new CancellationTokenSource(_options.Timeout, _options.TimeProvider);
        return CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
    }

    private HttpRequestException TimedOut(HttpMethod method, string path) =>
        new($"{method} {path}: no answer within {_options.TimeoutOf(method).TotalSeconds:0.#}s", new TimeoutException());
}

/// <summary>A complete response.</summary>
public sealed record RawResponse(HttpStatusCode Status, HttpResponseHeaders Headers, byte[] Body)
{
    public bool IsSuccess => (int)Status is >= 200 and < 300;

    public string? ContentType { get; init; }

    /// <exception cref="StatusException">The response is not successful.</exception>
    public RawResponse EnsureSuccess() => IsSuccess ? this : throw ResponseErrors.From(Status, Body, Headers.RetryAfter);
}

/// <summary>A response whose body is still arriving.</summary>
public sealed class RawStream(HttpResponseMessage response, Stream body) : IDisposable
{
    public Stream Body => body;

    public HttpResponseHeaders Headers => response.Headers;

    public void Dispose()
    {
        body.Dispose();
        response.Dispose();
    }
}
