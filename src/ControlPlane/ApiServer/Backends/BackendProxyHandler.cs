using Microsoft.Extensions.DependencyInjection;
using MiniKube.ControlPlane.ApiServer.Requests;

namespace MiniKube.ControlPlane.ApiServer.Backends;

/// <summary>pods/proxy and services/proxy: forwards any HTTP request to a pod.</summary>
public abstract class BackendProxyHandler : ISubresourceHandler
{
    public async ValueTask<SubresourceResult> HandleAsync(SubresourceRequest request, CancellationToken cancellationToken)
    {
        string backend = await LocateAsync(request.Context, cancellationToken);
        HttpMessageInvoker client = request.Context.Services.GetRequiredService<BackendClient>().Invoker;
        await ReverseProxy.ForwardAsync(request.Context, request.Http, backend, null, client, cancellationToken);
        return SubresourceResult.Responded;
    }

    /// <returns>The backend's URL without a path: <c>http://10.244.1.2:8080</c>.</returns>
    protected abstract ValueTask<string> LocateAsync(RequestContext context, CancellationToken cancellationToken);

    protected static string Url(string scheme, string address, int port) =>
        string.Create(System.Globalization.CultureInfo.InvariantCulture,
            $"{scheme}://{(address.Contains(':', StringComparison.Ordinal) ? $"[{address}]" : address)}:{port}");
}
