using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Machinery.Tracing;

namespace MiniKube.ControlPlane.Scheduler.Cycle;

/// <summary>Finds the best node for a pod by filtering and scoring. Not safe for concurrent use.</summary>
/// <param name="percentageOfNodes">For profiles without a percentage of their own.</param>
public sealed class NodeSearch(NominatedPods nominated, int percentageOfNodes, Random random, int parallelism = 16)
{
    private const int FewNodes = 100;

    /// <summary>For fewer nodes, waking another thread takes about as long as filtering them.</summary>
    private const int NodesPerThread = 512;
    private readonly ParallelOptions _parallel = new() { MaxDegreeOfParallelism = parallelism };
    private int _start;

    public async ValueTask<NodeChoice> SelectAsync(Profile profile, CycleState state, PodInfo pod, ClusterSnapshot snapshot,
        CancellationToken cancellationToken)
    {
        if (snapshot.Nodes.Count == 0) return new NodeChoice(null, new FilterDiagnosis(snapshot), null);
        using var step = TraceStep.Current?.Begin("filter", "Filters the nodes.");
        state.Timer?.Start();
        var (diagnosis, nodes, fault) = PreFilter(profile, state, pod, snapshot);
        state.Timer?.Ran("PreFilter", fault ?? (nodes.Count == 0 ? diagnosis.Absent : null));
        if (fault is not null) return new NodeChoice(null, null, fault);
        var (feasible, evaluated, broken) = await FindFeasibleAsync(profile, state, pod, nodes, diagnosis, cancellationToken);
        if (broken is not null) return new NodeChoice(null, null, broken);
        step?.Filtered(pod, feasible, diagnosis);
        step?.Dispose();
        if (feasible.Count == 0) return new NodeChoice(null, diagnosis, null, evaluated);
        if (feasible.Count == 1) return new NodeChoice(feasible[0].Name, null, null, evaluated, 1) { Candidates = feasible };
        var extended = profile.Extenders is { } extenders ? await extenders.PrioritizeAsync(pod, feasible, cancellationToken) : [];
        state.Timer?.Start();
        return Best(profile, state, pod, feasible, snapshot, extended) with { Evaluated = evaluated, Feasible = feasible.Count };
    }

    private static (FilterDiagnosis Diagnosis, IReadOnlyList<NodeInfo> Nodes, PluginStatus? Fault) PreFilter(Profile profile,
        CycleState state, PodInfo pod, ClusterSnapshot snapshot)
    {
        HashSet<string>? only = null;
        List<string> narrowing = [];
        foreach (var plugin in profile.PreFilter)
        {
            var result = plugin.PreFilter(state, pod, snapshot);
            if (result.Status.IsRejected)
            {
                var rejected = new FilterDiagnosis(snapshot)
                {
                    PreFilterMessage = result.Status.Message,
                    Absent = result.Status with { Plugin = plugin.Name },
                };
                rejected.Plugins.Add(plugin.Name);
                return (rejected, [], null);
            }

            if (result.Status.IsSkip) state.SkippedFilters.Add(plugin.Name);
            else if (!result.Status.IsSuccess) return (new FilterDiagnosis(snapshot), [], result.Status.From(plugin, "PreFilter"));
            if (result.Nodes is null) continue;
            narrowing.Add(plugin.Name);
            if (only is null) only = [.. result.Nodes];
            else only.IntersectWith(result.Nodes);
        }

        if (only is null) return (new FilterDiagnosis(snapshot), snapshot.Nodes, null);
        var diagnosis = new FilterDiagnosis(snapshot);
        diagnosis.Plugins.UnionWith(narrowing);
        return (diagnosis, [.. only.Select(snapshot.Get).OfType<NodeInfo>()], null);
    }

    private async ValueTask<(List<NodeInfo> Feasible, int Evaluated, PluginStatus? Fault)> FindFeasibleAsync(Profile profile,
        CycleState state, PodInfo pod, IReadOnlyList<NodeInfo> nodes, FilterDiagnosis diagnosis, CancellationToken cancellationToken)
    {
        if (diagnosis.PreFilterMessage.Length > 0) return ([], 0, null);

        // If the pod fits on its nominated node, no other node has to be evaluated.
        if (nominated.NodeOf(pod.Uid) is { } reserved && diagnosis.Snapshot.Get(reserved) is { } own)
        {
            var status = FilterRunner.RunWithNominated(profile, state, pod, own, nominated);
            if (status.IsRejected) diagnosis.Reject(own.Name, status);
            state.Timer?.Ran("Filter");
            List<NodeInfo> only = [own];
            if (status.IsSuccess && await AskExtendersAsync(only) is null && only.Count == 1) return (only, 1, null);
            state.Timer?.Start();
        }

        // As in Kubernetes, the reason also names a plugin that has just rejected the nominated node.
        if (nodes.Count < diagnosis.Snapshot.Nodes.Count)
        {
            var plugins = string.Join(' ', diagnosis.Plugins.Order(StringComparer.Ordinal));
            diagnosis.Absent = PluginStatus.Unresolvable($"node(s) didn't satisfy plugin(s) [{plugins}]");
        }

        var (feasible, evaluated, fault) = Filter(profile, state, pod, nodes, diagnosis);
        if (nodes.Count > 0) state.Timer?.Ran("Filter", fault);
        return (feasible, evaluated, fault ?? await AskExtendersAsync(feasible));

        async ValueTask<PluginStatus?> AskExtendersAsync(List<NodeInfo> left) =>
            profile.Extenders is { } extenders ? await extenders.FilterAsync(pod, left, diagnosis, cancellationToken) : null;
    }

    private (List<NodeInfo> Feasible, int Evaluated, PluginStatus? Fault) Filter(Profile profile, CycleState state, PodInfo pod,
        IReadOnlyList<NodeInfo> nodes, FilterDiagnosis diagnosis)
    {
        var hasNoPreference = profile.Score.Count == 0 && profile.Extenders is null;
        var enough = hasNoPreference ? 1 : Enough(nodes.Count, profile.PercentageOfNodesToScore ?? percentageOfNodes);
        var feasible = new List<NodeInfo>(enough);
        var (evaluated, isComplete) = (0, false);

        // As in Kubernetes, the search ends at the first feasible node that is not needed. The next search starts there, so that every
        // node is considered from time to time.
        while (evaluated < nodes.Count && !isComplete)
        {
            // Estimate how many more nodes are needed, from the share that was feasible so far.
            var expected = (long)(enough + 1 - feasible.Count) * (evaluated + 1) / (feasible.Count + 1);
            var count = (int)Math.Min(expected, nodes.Count - evaluated);
            foreach (var status in FilterRange(profile, state, pod, nodes, _start + evaluated, count))
            {
                isComplete = status.IsSuccess && feasible.Count == enough;
                if (isComplete) break;
                var node = nodes[(_start + evaluated++) % nodes.Count];
                if (status.IsSuccess) feasible.Add(node);
                else if (status.IsRejected) diagnosis.Reject(node.Name, status);
                else return (feasible, evaluated, status);
            }
        }

        _start = (_start + feasible.Count + diagnosis.ByNode.Count) % diagnosis.Snapshot.Nodes.Count;
        return (feasible, evaluated, null);
    }

    private PluginStatus[] FilterRange(Profile profile, CycleState state, PodInfo pod, IReadOnlyList<NodeInfo> nodes, int first, int count)
    {
        var results = new PluginStatus[count];
        var parts = (count + NodesPerThread - 1) / NodesPerThread;
        if (parts == 1) FilterPart(0);
        else Parallel.For(0, parts, _parallel, FilterPart);
        return results;

        void FilterPart(int part)
        {
            for (var i = part * NodesPerThread; i < Math.Min(count, (part + 1) * NodesPerThread); i++)
                results[i] = FilterRunner.RunWithNominated(profile, state, pod, nodes[(first + i) % nodes.Count], nominated);
        }
    }

    /// <summary>
    /// All nodes of a small cluster. In a large cluster the percentage decreases with its size, but it is at least 100 nodes.
    /// </summary>
    /// <param name="percentage">0 computes it from the size of the cluster.</param>
    private static int Enough(int nodes, int percentage)
    {
        if (nodes < FewNodes) return nodes;
        if (percentage == 0) percentage = Math.Max(5, 50 - (nodes / 125));
        return percentage >= 100 ? nodes : Math.Max(FewNodes, nodes * percentage / 100);
    }

    private NodeChoice Best(Profile profile, CycleState state, PodInfo pod, List<NodeInfo> nodes, ClusterSnapshot snapshot,
        (string Extender, long[] Points)[] extended)
    {
        using var step = TraceStep.Current?.Begin("score", "Scores the nodes.");
        List<(string, long[])>? points = step is null ? null : [.. extended];
        foreach (var plugin in profile.PreScore)
        {
            var status = plugin.PreScore(state, pod, nodes, snapshot);
            if (status.IsSkip) state.SkippedScores.Add(plugin.Name);
            if (status.IsSkip || status.IsSuccess) continue;
            state.Timer?.Ran("PreScore", status);
            return new NodeChoice(null, null, status.From(plugin, "PreScore"));
        }

        state.Timer?.Ran("PreScore");
        var totals = new long[nodes.Count];
        var scores = new long[nodes.Count];
        foreach (var (plugin, weight) in profile.Score.Where(s => !state.SkippedScores.Contains(s.Plugin.Name)))
        {
            for (var i = 0; i < nodes.Count; i++) scores[i] = plugin.Score(state, pod, nodes[i]);
            plugin.Normalize(state, pod, scores);
            for (var i = 0; i < nodes.Count; i++) totals[i] += scores[i] *= weight;
            points?.Add((plugin.Name, [.. scores]));
        }

        state.Timer?.Ran("Score");
        foreach (var (_, added) in extended)
        {
            for (var i = 0; i < nodes.Count; i++) totals[i] += added[i];
        }

        var best = IndexOfBest(totals);
        step?.Scored(nodes, best, totals, points!);
        return new NodeChoice(nodes[best].Name, null, null) { Candidates = nodes, Totals = totals };
    }

    // One of several equally good nodes is chosen at random, so that names do not matter.
    private int IndexOfBest(long[] totals)
    {
        var (best, equals) = (0, 1);
        for (var i = 1; i < totals.Length; i++)
        {
            if (totals[i] > totals[best]) (best, equals) = (i, 1);
            else if (totals[i] == totals[best] && random.Next(++equals) == 0) best = i;
        }

        return best;
    }
}
