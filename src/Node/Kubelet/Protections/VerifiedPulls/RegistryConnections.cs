using System.Net;
using MiniKube.Machinery.Hosting.Streams;
using MiniKube.Node.Kubelet.Images;

namespace MiniKube.Node.Kubelet.Protections.VerifiedPulls;

/// <summary>Keeps a registry from directing the node, by a redirect or a token realm, to its loopback and link-local addresses. Servers
/// there, such as a cloud's metadata service, often trust whoever can reach them.</summary>
internal sealed class RegistryConnections(RegistryHost registry, string owner)
{
    public async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        var request = context.InitialRequestMessage;
        var isExpected = IsRegistry(request.RequestUri!) || IsForProxy(request);
        return await RemoteAddress.ConnectAsync(context.DnsEndPoint, owner, address => isExpected || Allows(address), cancellationToken)
            ?? throw new HttpRequestException("a registry must not refer to a loopback or link-local address");
    }

    /// <summary>The scheme counts too: the registry's name may now resolve to another address, which only TLS would detect.</summary>
    private bool IsRegistry(Uri url) => url.Scheme == registry.Url.Scheme && url.Authority == registry.Url.Authority;

    private static bool IsForProxy(HttpRequestMessage request) =>
        request.Method == HttpMethod.Connect || !EnvironmentProxy.OfProcess.IsBypassed(request.RequestUri!);

    /// <summary>A loopback address alone does not make a registry trustworthy: a node port there leads to a pod.</summary>
    private bool Allows(IPAddress address) =>
        RemoteAddress.IsRemote(address) || (registry is { IsConfigured: true, Url.IsLoopback: true } && IPAddress.IsLoopback(address));
}
