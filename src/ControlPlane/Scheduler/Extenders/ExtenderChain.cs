using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.Scheduler.Configuration;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Logging;
using MiniKube.ControlPlane.Scheduler.Preemption;

namespace MiniKube.ControlPlane.Scheduler.Extenders;

/// <summary>Calls the extenders that are interested in a pod, the ignorable ones last, and decides what their failures mean.</summary>
public sealed class ExtenderChain(IEnumerable<ExtenderConfiguration> configurations, ILogger log) : IExtenders, IDisposable
{
    /// <summary>Stands for a plugin in rejections. It has no hints, so any change of the cluster returns the pod to the queue.</summary>
    private const string PluginName = "Extender";

    private readonly HttpExtender[] _extenders = [.. configurations.OrderBy(c => c.Ignorable).Select(c => new HttpExtender(c))];

    public void Dispose()
    {
        foreach (var extender in _extenders) extender.Dispose();
    }

    public async Task<PluginStatus?> FilterAsync(PodInfo pod, List<NodeInfo> nodes, FilterDiagnosis diagnosis,
        CancellationToken cancellationToken)
    {
        foreach (var extender in For(pod, c => c.FilterVerb).TakeWhile(_ => nodes.Count > 0))
        {
            try
            {
                var rejected = await extender.FilterAsync(pod, nodes, cancellationToken);
                foreach (var (node, status) in rejected) diagnosis.Reject(node, status with { Plugin = PluginName });
                nodes.RemoveAll(node => rejected.ContainsKey(node.Name));
            }
            catch (ExtenderException e)
            {
                if (FaultOf(extender, pod, e) is { } fault) return fault;
            }
        }

        return null;
    }

    public Task<(string Extender, long[] Points)[]> PrioritizeAsync(PodInfo pod, IReadOnlyList<NodeInfo> nodes,
        CancellationToken cancellationToken) => Task.WhenAll(For(pod, c => c.PrioritizeVerb).Select(async extender =>
        {
            try
            {
                return (extender.Name, await extender.PrioritizeAsync(pod, nodes, cancellationToken));
            }
            catch (ExtenderException e)
            {
                SchedulerLog.ExtenderSkipped(log, extender.Name, pod.Key, e.Message);
                return (extender.Name, new long[nodes.Count]);
            }
        }));

    /// <summary>Each extender gets the candidates that the one before it has left.</summary>
    internal async Task<(List<Candidate> Candidates, PluginStatus? Fault)> PreemptAsync(PodInfo pod, List<Candidate> candidates,
        ClusterSnapshot snapshot, CancellationToken cancellationToken)
    {
        foreach (var extender in For(pod, c => c.PreemptVerb).TakeWhile(_ => candidates.Count > 0))
        {
            try
            {
                candidates = await extender.PreemptAsync(pod, candidates, snapshot, cancellationToken);
            }
            catch (ExtenderException e)
            {
                if (FaultOf(extender, pod, e) is { } fault) return ([], fault);
            }
        }

        return (candidates, null);
    }

    public async Task<PluginStatus> BindAsync(PodInfo pod, string node, CancellationToken cancellationToken)
    {
        if (For(pod, c => c.BindVerb).FirstOrDefault() is not { } binder) return PluginStatus.Skip;
        try
        {
            await binder.BindAsync(pod, node, cancellationToken);
            return PluginStatus.Success;
        }
        catch (ExtenderException e)
        {
            return FaultOf(binder, pod, e) ?? PluginStatus.Skip;
        }
    }

    private IEnumerable<HttpExtender> For(PodInfo pod, Func<ExtenderConfiguration, string?> verb) =>
        _extenders.Where(e => verb(e.Configuration) is not null && e.IsInterested(pod));

    private PluginStatus? FaultOf(HttpExtender extender, PodInfo pod, ExtenderException error)
    {
        if (!extender.Configuration.Ignorable) return PluginStatus.Error(error.Message, error);
        SchedulerLog.ExtenderSkipped(log, extender.Name, pod.Key, error.Message);
        return null;
    }
}
