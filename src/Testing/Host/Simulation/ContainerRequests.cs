using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Testing.Host.Api;

namespace MiniKube.Testing.Host.Simulation;

/// <summary>Refuses the requests that the API server would forward to a simulated node or one of its pods. Nothing listens on their
/// addresses, so these requests would time out. They are authorized first, so that a test still notices a missing permission.</summary>
internal sealed class ContainerRequests(ClusterSimulation simulation, KubeClient admin)
{
    public void AddTo(TestingApi api) => api.InsertBefore("context", Stage.OfAsync("requests for simulated nodes", RefuseAsync));

    private async ValueTask RefuseAsync(Exchange exchange)
    {
        var info = exchange.Info;
        if (info is not { Group: "", Subresource: "log" or "exec" or "attach" or "portforward" or "proxy" }) return;
        if (!simulation.IsRunning) return;
        var nodes = await NodesAsync(info, exchange.Http.RequestAborted);
        if (nodes.FirstOrDefault(node => node is not null && simulation.Control.Simulates(node)) is { } simulated)
        {
            throw ApiErrors.BadRequest($"{info.ResourceName}/{info.Subresource} is not available for \"{info.Name}\": "
                + $"{simulated} is a simulated node, which runs no containers");
        }
    }

    /// <summary>The nodes to which the request could go.</summary>
    private async Task<IEnumerable<string?>> NodesAsync(RequestInfo info, CancellationToken cancellationToken)
    {
        // The target of a proxy request is NAME, NAME:PORT or SCHEME:NAME:PORT.
        var name = info.Name.Split(':') switch { [_, var middle, _] => middle, var parts => parts[0] };
        if (name.Length == 0) return [];
        switch (info.ResourceName)
        {
            case "nodes":
                return [name];
            case "pods":
                return [(await admin.Resource<Pod>().FindAsync(info.Namespace, name, cancellationToken))?.Spec?.NodeName];
            case "services" when await admin.Resource<Service>().FindAsync(info.Namespace, name, cancellationToken)
                is { Spec.Selector: { Count: > 0 } labels }:
                var selected = new ListOptions { LabelSelector = Selector.From(labels).ToString() };
                var pods = await admin.Resource<Pod>().ListAsync(info.Namespace, selected, cancellationToken);
                return pods.Items.Select(pod => pod.Spec?.NodeName);
            default:
                return [];
        }
    }
}
