using Microsoft.Extensions.Logging;
using MiniKube.Addons.Gateway.Planning;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Networking;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Machinery.Controllers.Gateways;

namespace MiniKube.Addons.Gateway.Watching;

/// <summary>Writes the statuses and warnings of the latest plan while it runs, which it does in one pod at a time.</summary>
internal sealed class StatusWriter(KubeClient client, IEventRecorder events, TimeProvider time, ILogger log)
{
    private readonly Lock _gate = new();
    private GatewayPlan? _plan;
    private WorkQueue<string>? _queue;
    private HashSet<(string Uid, Problem Problem)> _warned = [];

    public void Publish(GatewayPlan plan)
    {
        lock (_gate)
        {
            _plan = plan;
            if (_queue is null) return;
            foreach (var uid in plan.Updates.Keys) _queue.Add(uid);
            foreach (var (about, problem) in plan.Warnings.Where(w => _warned.Add((w.About.Uid, w.Problem))))
                events.Event(about, "Warning", problem.Reason, problem.Message);
            _warned = [.. plan.Warnings.Select(w => (w.About.Uid, w.Problem))];
        }
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var queue = new WorkQueue<string>(time);
        lock (_gate)
        {
            _queue = queue;
            if (_plan is not null) Publish(_plan);
        }

        try
        {
            await ReconcileLoop.RunAsync(queue, workers: 2, WriteAsync, log, cancellationToken);
        }
        finally
        {
            lock (_gate) _queue = null;
        }
    }

    private async Task WriteAsync(string uid, CancellationToken cancellationToken)
    {
        IKubeObject? updated;
        lock (_gate) updated = _plan?.Updates.GetValueOrDefault(uid);
        try
        {
            await (updated switch
            {
                Ingress ingress => client.Resource<Ingress>().UpdateStatusAsync(ingress, cancellationToken),
                GatewayClass of => WriteAsync(of, cancellationToken),
                GatewayObject gateway => UpdateAsync(GatewayApi.Gateways, gateway),
                ListenerSet set => UpdateAsync(GatewayApi.ListenerSets, set),
                BackendTlsPolicy policy => UpdateAsync(GatewayApi.BackendTlsPolicies, policy),
                RouteObject route => UpdateAsync(GatewayApi.Routes.First(type => type.Kind == route.Kind), route),
                _ => Task.CompletedTask,
            });
        }
        catch (StatusException e) when (e.IsConflict || e.IsNotFound)
        {
            // The object has changed, so another plan follows.
        }

        Task UpdateAsync<T>(ResourceType type, T item)
            where T : class, IKubeObject => client.Custom<T>(type).UpdateStatusAsync(item, cancellationToken);
    }

    private async Task WriteAsync(GatewayClass updated, CancellationToken cancellationToken)
    {
        var classes = client.Custom<GatewayClass>(GatewayApi.Classes);
        try
        {
            await classes.UpdateStatusAsync(updated, cancellationToken);
        }
        catch (StatusException e) when (e.IsInvalid)
        {
            // The experimental definitions before Gateway API 1.2 have another format for the features.
            var status = updated.Status! with { SupportedFeatures = null };
            await classes.UpdateStatusAsync(updated with { Status = status }, cancellationToken);
        }
    }
}
