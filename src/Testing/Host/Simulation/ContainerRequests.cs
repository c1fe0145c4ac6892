using Microsoft.Extensions.DependencyInjection;
using MiniKube.ControlPlane.ApiServer.Backends.Kubelets;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Node.Simulator.Running;
using MiniKube.Testing.Host.Api;

namespace MiniKube.Testing.Host.Simulation;

/// <summary>Takes the requests that the API server would forward to a simulated node, on whose address nothing listens. It answers those
/// for logs and commands, and refuses the others. They are authorized first, so that a test still notices a missing permission.</summary>
internal sealed class ContainerRequests(SimulatorControl control, IObjectReader objects)
{
    public void AddTo(TestingApi api) => api.InsertBefore("context", Stage.OfAsync("requests for simulated nodes", TakeAsync));

    private async ValueTask TakeAsync(Exchange exchange)
    {
        var info = exchange.Info;
        switch (info)
        {
            case { Group: "", ResourceName: "nodes", Subresource: "proxy" }:
                // The target is NAME, NAME:PORT or SCHEME:NAME:PORT.
                var name = info.Name.Split(':') switch { [_, var middle, _] => middle, var parts => parts[0] };
                if (control.Simulates(name)) throw Unavailable(info, name);
                break;
            case { Group: "", ResourceName: "pods", Subresource: "log" or "exec" or "attach" or "portforward" }:
                var pods = await objects.FreshSnapshotAsync(objects.Resource("", "pods"), exchange.Http.RequestAborted);
                var node = pods.Find(info.Namespace, info.Name)?.As<Pod>().Spec?.NodeName;

                // A pod without a node may get a simulated one before the API server looks for it.
                if (string.IsNullOrEmpty(node) ? control.Nodes > 0 : control.Simulates(node))
                    exchange.Http.Features.Set<KubeletStandIn>((request, aborted) => AnswerAsync(info, request, aborted));
                break;
        }
    }

    private async Task AnswerAsync(RequestInfo info, SubresourceRequest request, CancellationToken cancellationToken)
    {
        var (context, http) = (request.Context, request.Http);
        var pod = await PodTarget.PodAsync(context, cancellationToken);
        var node = pod.Spec?.NodeName ?? "";
        if (info.Subresource is not ("log" or "exec")) throw Unavailable(info, node);
        if (!control.IsAlive(node)) throw ApiErrors.InternalError($"error dialing backend: the simulated node {node} is dead");
        var container = new RequestedContainer(control, pod, PodTarget.Container(pod, ListQuery.Text(http.Request.Query, "container")));
        var draining = context.Services.GetRequiredService<ServerLifetime>().Draining;
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, draining);
        try
        {
            await (info.Subresource == "log"
                ? SimulatedLog.ServeAsync(request, container, stop.Token)
                : SimulatedCommand.ServeAsync(http, container, context.Time, stop.Token));
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            http.Abort();
        }
    }

    private static StatusException Unavailable(RequestInfo info, string node) => ApiErrors.BadRequest(
        $"{info.ResourceName}/{info.Subresource} is not available for \"{info.Name}\": "
        + $"{node} is a simulated node, which runs no containers");
}
