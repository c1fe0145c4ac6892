using System.Text.Json;
using MiniKube.ControlPlane.Scheduler.Configuration;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Preemption;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.Scheduler.Extenders;

/// <summary>The four calls of one extender. Each needs its verb, and may throw an <see cref="ExtenderException"/>.</summary>
internal sealed class HttpExtender(ExtenderConfiguration configuration) : IDisposable
{
    /// <summary>Extenders score from 0 to 10, and plugins from 0 to 100.</summary>
    private const int ScoreScale = 10;

    private readonly ExtenderConnection _connection = new(configuration);

    public ExtenderConfiguration Configuration => configuration;

    public string Name => configuration.UrlPrefix;

    public bool IsInterested(PodInfo pod) => configuration.ManagedResources.Count == 0
        || (pod.Spec.Containers ?? []).Concat(pod.Spec.InitContainers ?? []).Any(c => configuration.ManagedResources.Any(
            r => c.Resources?.Requests?.ContainsKey(r.Name) == true || c.Resources?.Limits?.ContainsKey(r.Name) == true));

    /// <returns>The nodes that it rejects.</returns>
    public async Task<Dictionary<string, PluginStatus>> FilterAsync(PodInfo pod, IReadOnlyList<NodeInfo> nodes,
        CancellationToken cancellationToken)
    {
        var result = await _connection.PostAsync<ExtenderFilterResult>(configuration.FilterVerb!, Offer(pod, nodes), cancellationToken);
        if (result?.Error is { Length: > 0 } error) throw new ExtenderException(error);
        var offered = nodes.Select(n => n.Name).ToList();
        var kept = (configuration.NodeCacheCapable ? result?.NodeNames : null)
            ?? result?.Nodes?.Items?.Select(n => n?.Metadata?.Name ?? "").ToArray() ?? [];
        if (kept.Except(offered).FirstOrDefault() is { } unknown)
            throw new ExtenderException(
                $"extender \"{Name}\" claims a filtered node \"{unknown}\" which is not found in the input node list");
        return offered.Except(kept).ToDictionary(node => node, node => Rejection(result, node));
    }

    /// <returns>The weighted points of each node.</returns>
    public async Task<long[]> PrioritizeAsync(PodInfo pod, IReadOnlyList<NodeInfo> nodes, CancellationToken cancellationToken)
    {
        var result = await _connection.PostAsync<HostPriority?[]>(configuration.PrioritizeVerb!, Offer(pod, nodes), cancellationToken);
        var scores = (result ?? []).OfType<HostPriority>().ToLookup(p => p.Host, p => p.Score);
        return [.. nodes.Select(n => scores[n.Name].Sum() * configuration.Weight * ScoreScale)];
    }

    /// <returns>The candidates that it accepts, with the victims that it wants, and without penalties.</returns>
    public async Task<List<Candidate>> PreemptAsync(PodInfo pod, List<Candidate> candidates, ClusterSnapshot snapshot,
        CancellationToken cancellationToken)
    {
        var arguments = configuration.NodeCacheCapable
            ? new ExtenderPreemptionArgs(Json(pod), null,
                candidates.ToDictionary(c => c.Node, c => new MetaVictims([.. c.Victims.Select(v => new MetaPod(v.Uid))], c.Violations)))
            : new ExtenderPreemptionArgs(Json(pod),
                candidates.ToDictionary(c => c.Node, c => new WholeVictims([.. c.Victims.Select(Json)], c.Violations)), null);
        var result = await _connection.PostAsync<ExtenderPreemptionResult>(configuration.PreemptVerb!, arguments, cancellationToken);
        var accepted = (result?.NodeNameToMetaVictims ?? []).Select(c => CandidateOf(c.Key, c.Value, snapshot)).ToList();
        if (!configuration.Ignorable && accepted.Find(c => c.Victims.Count == 0) is { } empty)
            throw new ExtenderException($"expected at least one victim pod on node \"{empty.Node}\"");
        return accepted.FindAll(c => c.Victims.Count > 0);
    }

    public async Task BindAsync(PodInfo pod, string node, CancellationToken cancellationToken)
    {
        var arguments = new ExtenderBindingArgs(pod.Name, pod.Namespace, pod.Uid, node);
        var result = await _connection.PostAsync<ExtenderBindingResult>(configuration.BindVerb!, arguments, cancellationToken);
        if (result?.Error is { Length: > 0 } error) throw new ExtenderException(error);
    }

    public void Dispose() => _connection.Dispose();

    private static JsonElement Json(PodInfo pod) =>
        ApiJson.ToElement(new Pod { Metadata = pod.Metadata, Spec = pod.Spec, Status = pod.Status });

    private ExtenderArgs Offer(PodInfo pod, IReadOnlyList<NodeInfo> nodes) => configuration.NodeCacheCapable
        ? new(Json(pod), null, [.. nodes.Select(n => n.Name)])
        : new(Json(pod), new OfferedNodes([], [.. nodes.Select(n => ApiJson.ToElement(n.Node!))]), null);

    private PluginStatus Rejection(ExtenderFilterResult? result, string node)
    {
        if (result?.FailedAndUnresolvableNodes?.GetValueOrDefault(node) is { } lasting) return PluginStatus.Unresolvable(lasting);
        if (result?.FailedNodes?.GetValueOrDefault(node) is { } reason) return PluginStatus.Unschedulable(reason);
        return PluginStatus.Unresolvable($"node(s) were filtered out by extender {Name}");
    }

    private Candidate CandidateOf(string node, MetaVictims? victims, ClusterSnapshot snapshot)
    {
        var pods = (victims?.Pods ?? []).Select(v => v?.UID).Distinct().Select(uid =>
            snapshot.Get(node)?.Pods.FirstOrDefault(p => p.Uid == uid) ?? throw new ExtenderException(
                $"extender: {Name} claims to preempt pod (UID: {uid}) on node: {node}, but the pod is not found on that node"));
        return new Candidate(node, [.. CandidateChoice.ByImportance(pods)], victims?.NumPDBViolations ?? 0, default);
    }
}
