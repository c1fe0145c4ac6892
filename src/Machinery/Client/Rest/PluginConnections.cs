using System.Net;

namespace MiniKube.Machinery.Client.Rest;

/// <summary>Sends requests with the credential of a plugin. A connection keeps the certificate of its handshake, so a new certificate gets
/// new connections. Unlike Kubernetes, repeats a request that was answered with 401 if the plugin then has another credential.</summary>
internal sealed class PluginConnections(CredentialSource credentials, Func<ClientCredential, HttpMessageHandler> connect)
    : HttpMessageHandler
{
    private readonly Lock _gate = new();
    private HttpMessageInvoker? _current;
    private PemSource? _certificate;

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var credential = await credentials.GetAsync(refused: null, cancellationToken);
        var response = await SendAsync(request, credential, cancellationToken);
        if (response.StatusCode != HttpStatusCode.Unauthorized) return response;
        ClientCredential renewed;
        try
        {
            renewed = await credentials.GetAsync(credential, cancellationToken);
        }
        catch
        {
            response.Dispose();
            throw;
        }

        if (renewed.Token == credential.Token && renewed.Certificate == credential.Certificate) return response;
        response.Dispose();
        return await SendAsync(request, renewed, cancellationToken);
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing) _current?.Dispose();
        base.Dispose(disposing);
    }

    private Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, ClientCredential credential,
        CancellationToken cancellationToken)
    {
        request.Headers.Remove("Authorization");
        if (credential.Token is { } token) request.Headers.TryAddWithoutValidation("Authorization", $"Bearer {token}");
        return ConnectionsFor(credential).SendAsync(request, cancellationToken);
    }

    // Earlier connections may still carry a watch. They close when they have been idle for a while.
    private HttpMessageInvoker ConnectionsFor(ClientCredential credential)
    {
        lock (_gate)
        {
            if (_current is null || _certificate != credential.Certificate)
                (_current, _certificate) = (new HttpMessageInvoker(connect(credential)), credential.Certificate);
            return _current;
        }
    }
}
