using System.Text;
using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Backends.Kubelets;

/// <summary>pods/exec and pods/attach: an upgraded connection to the kubelet.</summary>
public sealed class PodSessionHandler(string endpoint) : ISubresourceHandler
{
    /// <summary>The parameters of the API and those of kubelets.</summary>
    private static readonly (string Api, string Kubelet)[] Streams =
        [("stdin", "input"), ("stdout", "output"), ("stderr", "error"), ("tty", "tty")];

    public static PodSessionHandler Exec { get; } = new("exec");

    public static PodSessionHandler Attach { get; } = new("attach");

    public async ValueTask<SubresourceResult> HandleAsync(SubresourceRequest request, CancellationToken cancellationToken)
    {
        IQueryCollection query = request.Http.Request.Query;
        var (target, container) = await FindAsync(request.Context, ListQuery.Text(query, "container"), cancellationToken);
        await SessionRequest.RunAsync(request, target, target.Url(endpoint, container, Query(query)), cancellationToken);
        return SubresourceResult.Responded;
    }

    /// <summary>A method of its own, so that the session does not keep the pod.</summary>
    private static async ValueTask<(PodTarget Target, string Container)> FindAsync(RequestContext context, string wanted,
        CancellationToken cancellationToken)
    {
        Pod pod = await PodTarget.PodAsync(context, cancellationToken);
        string container = PodTarget.Container(pod, wanted);
        PodTarget target = await PodTarget.FindAsync(context, pod, cancellationToken);
        return pod.IsTerminal
            ? throw ApiErrors.BadRequest($"cannot exec into a container in a completed pod; current phase is {pod.Phase}")
            : (target, container);
    }

    private static string Query(IQueryCollection query)
    {
        var text = new StringBuilder();
        foreach (string? word in query["command"])
            Add(text, "command", word ?? "");
        foreach ((string api, string kubelet) in Streams)
            if (ListQuery.Flag(query, api))
                Add(text, kubelet, "1");
        return text.ToString();
    }

    private static void Add(StringBuilder text, string name, string value) =>
        text.Append(text.Length > 0 ? "&" : "").Append(name).Append('=').Append(Uri.EscapeDataString(value));
}

/// <summary>pods/portforward: an upgraded connection to the kubelet.</summary>
public sealed class PodPortForwardHandler : ISubresourceHandler
{
    public async ValueTask<SubresourceResult> HandleAsync(SubresourceRequest request, CancellationToken cancellationToken)
    {
        Pod pod = await PodTarget.PodAsync(request.Context, cancellationToken);
        PodTarget target = await PodTarget.FindAsync(request.Context, pod, cancellationToken);
        string ports = string.Join('&', request.Http.Request.Query["ports"].Select(p => $"port={Uri.EscapeDataString(p ?? "")}"));
        await SessionRequest.RunAsync(request, target, target.Url("portForward", null, ports), cancellationToken);
        return SubresourceResult.Responded;
    }
}
