using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Backends.Kubelets;

/// <summary>Answers in the place of a kubelet, once a request for a pod is admitted and valid. A program that embeds the server sets it
/// as a feature of the HTTP request.</summary>
internal delegate Task KubeletStandIn(SubresourceRequest request, CancellationToken cancellationToken);

/// <summary>The pod of a request and the address of its kubelet. It contains only names, because sessions last for hours and
/// could each retain a different version of a large pod.</summary>
public sealed record PodTarget(string Namespace, string Name, string Node, string Kubelet)
{
    /// <exception cref="StatusException">404: there is no such node; 400: the pod has not been scheduled.</exception>
    public static async ValueTask<PodTarget> FindAsync(RequestContext context, Pod pod, CancellationToken cancellationToken)
    {
        if (string.IsNullOrEmpty(pod.Spec?.NodeName))
            throw ApiErrors.BadRequest($"pod {pod.Name} does not have a host assigned");
        string kubelet = await KubeletClient.AddressAsync(context, pod.Spec.NodeName, cancellationToken);
        return new PodTarget(pod.Namespace, pod.Name, pod.Spec.NodeName, kubelet);
    }

    public static async ValueTask<Pod> PodAsync(RequestContext context, CancellationToken cancellationToken)
    {
        StoredObject found =
            await context.Objects.FindAsync(context.Objects.Resource("", "pods"), context.Namespace, context.Name, cancellationToken)
                ?? throw ApiErrors.NotFound(new GroupResource("", "pods"), context.Name);
        return found.As<Pod>();
    }

    /// <summary>The requested container, or the only one.</summary>
    /// <exception cref="StatusException">400: the pod has several containers and none was requested, or there is no such
    /// container.</exception>
    public static string Container(Pod pod, string wanted)
    {
        string[] names = [.. (pod.Spec?.Containers ?? []).Select(c => c.Name)];
        string[] all = [.. names, .. (pod.Spec?.InitContainers ?? []).Select(c => c.Name),
            .. (pod.Spec?.EphemeralContainers ?? []).Select(c => c.Name)];
        if (wanted.Length > 0)
            return all.Contains(wanted, StringComparer.Ordinal)
                ? wanted
                : throw ApiErrors.BadRequest($"container {wanted} is not valid for pod {pod.Name}");
        if (names.Length == 1)
            return names[0];
        string init = pod.Spec?.InitContainers is { Count: > 0 } inits
            ? $" or one of the init containers: [{string.Join(' ', inits.Select(c => c.Name))}]"
            : "";
        throw ApiErrors.BadRequest(string.Create(
            CultureInfo.InvariantCulture,
            $"a container name must be specified for pod {pod.Name}, choose one of: [{string.Join(' ', names)}]{init}"));
    }

    /// <summary>The kubelet's URL for this pod: <c>/exec/NS/POD/CONTAINER</c> and the like.</summary>
    public string Url(string endpoint, string? container, string query)
    {
        string path = $"{Kubelet}/{endpoint}/{Uri.EscapeDataString(Namespace)}/{Uri.EscapeDataString(Name)}";
        if (container is not null)
            path += "/" + Uri.EscapeDataString(container);
        return query.Length > 0 ? $"{path}?{query}" : path;
    }

    /// <summary>Forwards a request to the pod's kubelet, until one side closes its connection or this server shuts down.</summary>
    /// <exception cref="StatusException">500: the kubelet cannot be reached; or the error of the kubelet.</exception>
    internal async Task ForwardAsync(SubresourceRequest request, KubeletRequest forwarded, CancellationToken cancellationToken)
    {
        if (request.Http.Features.Get<KubeletStandIn>() is { } standIn)
        {
            await standIn(request, cancellationToken);
            return;
        }
        HttpMessageInvoker client = request.Context.Services.GetRequiredService<KubeletClient>().Invoker;
        await ReverseProxy.SendUntilDrainingAsync(request.Context, request.Http, Kubelet, client, forwarded, cancellationToken);
        if (forwarded.Error is { } error)
            throw error;
    }
}
