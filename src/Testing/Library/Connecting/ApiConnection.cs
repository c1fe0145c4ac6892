using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MiniKube.Testing.Connecting;

/// <summary>Exchanges JSON with an API server or with the host. Every failure is a <see cref="TestClusterException"/>.</summary>
internal sealed class ApiConnection : IDisposable
{
    private readonly HttpClient _http;
    private readonly Func<Task<string>> _explain;
    private volatile bool _isDisposed;

    private ApiConnection(Uri server, SslClientAuthenticationOptions tls, Func<Task<string>> explain)
    {
        _http = new HttpClient(new SocketsHttpHandler { UseProxy = false, SslOptions = tls }) { BaseAddress = server };
        _http.Timeout = Timeout.InfiniteTimeSpan; // the server limits its requests, and some wait on purpose
        _http.DefaultRequestHeaders.UserAgent.ParseAdd("mk-testing");
        _http.DefaultRequestHeaders.Accept.ParseAdd("application/json");
        _explain = explain;
    }

    /// <param name="explain">Says why the server does not answer.</param>
    public static ApiConnection WithToken(Uri server, string token, Func<Task<string>> explain)
    {
        var connection = new ApiConnection(server, new SslClientAuthenticationOptions(), explain);
        connection._http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
        return connection;
    }

    public static ApiConnection WithCertificate(Uri server, X509Certificate2 authority, X509Certificate2 client, Func<Task<string>> explain)
    {
        var trust = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trust.CustomTrustStore.Add(authority);
        var tls = new SslClientAuthenticationOptions
        {
            CertificateChainPolicy = trust,
            ClientCertificateContext = SslStreamCertificateContext.Create(client, additionalCertificates: null, offline: true),
        };
        return new ApiConnection(server, tls, explain);
    }

    /// <param name="path">From the root, with the query.</param>
    /// <param name="body">For PATCH, a JSON merge patch.</param>
    public Task<JsonNode> SendAsync(HttpMethod method, string path, JsonNode? body, CancellationToken cancellationToken) =>
        SendAsync(method, path, body, method == HttpMethod.Patch ? "application/merge-patch+json" : "application/json", cancellationToken);

    public async Task<JsonNode> SendAsync(HttpMethod method, string path, JsonNode? body, string mediaType,
        CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(method, path) { Version = HttpVersion.Version20 };
        if (body is not null) request.Content = new StringContent(Json.Write(body), new MediaTypeHeaderValue(mediaType));
        using var response = await SendAsync(request, HttpCompletionOption.ResponseContentRead, cancellationToken).ConfigureAwait(false);
        return Json.Parse(await response.Content.ReadAsStringAsync(cancellationToken).ConfigureAwait(false));
    }

    /// <summary>Reads a record from one of the host's own routes.</summary>
    public async Task<T> GetAsync<T>(string path, CancellationToken cancellationToken) =>
        (await SendAsync(HttpMethod.Get, path, null, cancellationToken).ConfigureAwait(false)).As<T>();

    /// <summary>Sends a record to one of the host's own routes, and reads another.</summary>
    public async Task<T> PostAsync<T>(string path, object request, CancellationToken cancellationToken) =>
        (await SendAsync(HttpMethod.Post, path, Json.From(request), cancellationToken).ConfigureAwait(false)).As<T>();

    /// <summary>The events of a watch. They end without an error if the connection breaks.</summary>
    public IAsyncEnumerable<JsonNode> WatchAsync(string path, CancellationToken cancellationToken) =>
        StreamAsync(HttpMethod.Get, path, null, cancellationToken);

    /// <summary>The lines of a response, each of which is JSON. They end without an error if the connection breaks.</summary>
    public async IAsyncEnumerable<JsonNode> StreamAsync(HttpMethod method, string path, JsonNode? body,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(method, path) { Version = HttpVersion.Version20 };
        if (body is not null) request.Content = new StringContent(Json.Write(body), new MediaTypeHeaderValue("application/json"));
        using var response = await SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken).ConfigureAwait(false);
        using var reader = new StreamReader(await response.Content.ReadAsStreamAsync(cancellationToken).ConfigureAwait(false));
        while (await ReadEventAsync(reader, cancellationToken).ConfigureAwait(false) is { } change) yield return change;
    }

    public void Dispose()
    {
        _isDisposed = true;
        _http.Dispose();
    }

    private static async Task<JsonNode?> ReadEventAsync(StreamReader reader, CancellationToken cancellationToken)
    {
        try
        {
            return await reader.ReadLineAsync(cancellationToken).ConfigureAwait(false) is { } line ? Json.Parse(line) : null;
        }
        catch (Exception e) when (e is IOException or HttpRequestException or JsonException)
        {
            return null;
        }
    }

    private async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, HttpCompletionOption until,
        CancellationToken cancellationToken)
    {
        ThrowIfDisposed();
        try
        {
            var response = await _http.SendAsync(request, until, cancellationToken).ConfigureAwait(false);
            if (response.IsSuccessStatusCode) return response;
            using (response)
                throw Refusal(response.StatusCode, await response.Content.ReadAsStringAsync(cancellationToken).ConfigureAwait(false));
        }
        catch (Exception e) when (e is HttpRequestException or SocketException or IOException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            ThrowIfDisposed();
            var reason = await _explain().ConfigureAwait(false);
            throw new TestClusterException($"{request.Method} {request.RequestUri} failed: {e.Message}\n{reason}", e);
        }
    }

    /// <summary>The error names the type that users know.</summary>
    [SuppressMessage("Maintainability", "CA1513", Justification = "ThrowIf needs the type, which is in a higher layer.")]
    private void ThrowIfDisposed()
    {
        if (_isDisposed)
            throw new ObjectDisposedException("MiniKube.Testing.TestCluster");
    }

    private static TestClusterException Refusal(HttpStatusCode code, string body)
    {
        try
        {
            var status = Json.Parse(body);
            return new(status.At("message")?.ToString() ?? body) { StatusCode = code, Reason = status.At("reason")?.ToString() };
        }
        catch (JsonException)
        {
            return new($"{code}: {body}") { StatusCode = code };
        }
    }
}
