namespace MiniKube.Machinery.Client.Rest;

/// <summary>Asks for <c>tls-server-name</c> in the handshake, by which a gateway chooses the cluster. The platform takes that name from
/// the Host header.</summary>
internal sealed class NamedServer(string name, HttpMessageHandler connections) : DelegatingHandler(connections)
{
    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (request.RequestUri is { Scheme: "https" or "wss" } && Uri.CheckHostName(name) == UriHostNameType.Dns)
            request.Headers.Host = name;
        return base.SendAsync(request, cancellationToken);
    }
}
