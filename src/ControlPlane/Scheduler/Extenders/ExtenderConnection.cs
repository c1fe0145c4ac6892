using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using MiniKube.ControlPlane.Scheduler.Configuration;
using MiniKube.Machinery.Hosting.Streams;

namespace MiniKube.ControlPlane.Scheduler.Extenders;

/// <summary>Posts the messages of <see cref="ExtenderJson"/> to one extender.</summary>
internal sealed class ExtenderConnection(ExtenderConfiguration configuration) : IDisposable
{
    private readonly HttpClient _http = new(new SocketsHttpHandler
    {
        Proxy = EnvironmentProxy.OfProcess,
        UseCookies = false,
        ActivityHeadersPropagator = null,
        ConnectCallback = HttpConnections.ConnectAsync,
        SslOptions = UsesTls(configuration) ? configuration.Tls.Options() : new(),
    })
    {
        Timeout = configuration.HttpTimeout,
    };

    /// <returns>Null if the response is the JSON value <c>null</c>.</returns>
    /// <exception cref="ExtenderException">There is no valid response in time.</exception>
    public async Task<T?> PostAsync<T>(string verb, object arguments, CancellationToken cancellationToken)
    {
        var url = $"{configuration.UrlPrefix.TrimEnd('/')}/{verb}";
        using var request = new HttpRequestMessage(HttpMethod.Post, url);
        request.Content = new ByteArrayContent(JsonSerializer.SerializeToUtf8Bytes(arguments, arguments.GetType(), ExtenderJson.Default));
        request.Content.Headers.ContentType = new MediaTypeHeaderValue("application/json");

        // The handler takes the name for the handshake from this header.
        if (UsesTls(configuration)) request.Headers.Host = configuration.Tls.ServerName;
        try
        {
            using var response = await _http.SendAsync(request, cancellationToken);
            if (response.StatusCode != HttpStatusCode.OK)
                throw new ExtenderException($"failed {verb} with extender at URL {url}, code {(int)response.StatusCode}");
            var body = await response.Content.ReadAsByteArrayAsync(cancellationToken);
            return JsonSerializer.Deserialize(body, (JsonTypeInfo<T>)ExtenderJson.Default.GetTypeInfo(typeof(T))!);
        }
        catch (Exception e) when (e is HttpRequestException or IOException or OperationCanceledException or JsonException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw new ExtenderException($"Post \"{url}\": {Reason(e)}");
        }
    }

    public void Dispose() => _http.Dispose();

    private static bool UsesTls(ExtenderConfiguration extender) =>
        extender.UrlPrefix.StartsWith("https:", StringComparison.OrdinalIgnoreCase);

    private static string Reason(Exception error) => error switch
    {
        OperationCanceledException => "context deadline exceeded",
        JsonException json => $"the response is not the expected JSON at {json.Path}",
        _ => error.GetBaseException().Message,
    };
}

/// <summary>An extender cannot be reached, reports an error, or gives a response that cannot be used.</summary>
internal sealed class ExtenderException(string message) : Exception(message);
