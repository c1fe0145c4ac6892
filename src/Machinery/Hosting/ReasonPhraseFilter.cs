namespace MiniKube.Machinery.Hosting;

/// <summary>For proxies: replaces the text of a backend's status line by the usual one unless it is plain ASCII.
/// Kestrel refuses any other text, and the whole response would be lost.</summary>
public sealed class ReasonPhraseFilter : HttpMessageHandler
{
    private readonly HttpMessageInvoker _backend;

    private ReasonPhraseFilter(HttpMessageInvoker backend) => _backend = backend;

    /// <summary>Disposing the result leaves <paramref name="backend"/> open.</summary>
    public static HttpMessageInvoker Around(HttpMessageInvoker backend) => new(new ReasonPhraseFilter(backend));

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var response = await _backend.SendAsync(request, cancellationToken).ConfigureAwait(false);
        if (response.ReasonPhrase.AsSpan().ContainsAnyExceptInRange(' ', '~')) response.ReasonPhrase = null;
        return response;
    }
}
