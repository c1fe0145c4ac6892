using Microsoft.Extensions.DependencyInjection;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.ApiServer.Backends.Kubelets;

/// <summary>nodes/proxy: forwards any request to a kubelet.</summary>
public sealed class NodeProxyHandler : ISubresourceHandler
{
    public async ValueTask<SubresourceResult> HandleAsync(SubresourceRequest request, CancellationToken cancellationToken)
    {
        (string node, string? port) = Split(request.Context.Name);
        string address = await KubeletClient.AddressAsync(request.Context, node, cancellationToken);
        if (port is not null && !address.EndsWith($":{port}", StringComparison.Ordinal))
            throw ApiErrors.BadRequest($"node \"{node}\" is proxied on the kubelet's port only");
        HttpMessageInvoker client = request.Context.Services.GetRequiredService<KubeletClient>().Invoker;
        await ReverseProxy.ForwardAsync(request.Context, request.Http, address, node, client, cancellationToken);
        return SubresourceResult.Responded;
    }

    private static (string Node, string? Port) Split(string name)
    {
        int colon = name.LastIndexOf(':');
        return colon < 0 ? (name, null) : (name[..colon], name[(colon + 1)..]);
    }
}
