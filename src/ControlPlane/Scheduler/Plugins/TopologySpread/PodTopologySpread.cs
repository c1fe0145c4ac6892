using MiniKube.ControlPlane.Scheduler.Configuration;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ControlPlane.Scheduler.Plugins.TopologySpread;

/// <summary>
/// Spreads similar pods over topology domains. Constraints with DoNotSchedule filter nodes, those with ScheduleAnyway score them.
/// </summary>
/// <param name="spreadsUpTo">Pods without constraints are spread, too, if no more nodes than this are compared.</param>
public sealed class PodTopologySpread(int spreadsUpTo = PodTopologySpread.UsualLimit)
    : IPreFilterPlugin, IFilterPlugin, IPreScorePlugin, IScorePlugin, IEventHintPlugin
{
    public const string PluginName = "PodTopologySpread";

    /// <summary>Unless <c>defaultingType</c> is set. With more nodes, spreading doubles the CPU time per pod.</summary>
    public const int UsualLimit = 200;

    public const string Reason = "node(s) didn't match pod topology spread constraints";
    public const string MissingLabel = Reason + " (missing required label)";
    private const string ScoreNote = PluginName + "/score";

    public string Name => PluginName;

    /// <exception cref="ConfigurationException">There are default constraints, which are not supported.</exception>
    public static object ReadArguments(YamlObject arguments)
    {
        if (arguments.List("defaultConstraints").Any()) throw new ConfigurationException("defaultConstraints are not supported");
        return arguments.Text("defaultingType") switch
        {
            null => UsualLimit,
            "System" => int.MaxValue,
            "List" => 0,
            var other => throw new ConfigurationException(
                $"defaultingType: Unsupported value: \"{other}\": supported values: \"List\", \"System\""),
        };
    }

    public IReadOnlyList<EventHint> Hints { get; } =
    [
        new(ClusterEvent.PodAssigned | ClusterEvent.PodDeleted | ClusterEvent.PodLabel | ClusterEvent.PodUpdated),
        new(ClusterEvent.NodeAdd | ClusterEvent.NodeDelete | ClusterEvent.NodeLabel | ClusterEvent.NodeTaint),
    ];

    public PreFilterResult PreFilter(CycleState state, PodInfo pod, ClusterSnapshot snapshot)
    {
        var constraints = SpreadConstraint.Of(pod, pod.Spec, "DoNotSchedule");
        if (constraints.Count == 0) return PreFilterResult.Skip;
        state.Write(PluginName, new SpreadCounts(pod, constraints, snapshot));
        return PreFilterResult.Continue;
    }

    public PluginStatus Filter(CycleState state, PodInfo pod, NodeInfo node)
    {
        if (state.Read<SpreadCounts>(PluginName) is not { } counts) return PluginStatus.Success;
        for (var i = 0; i < counts.Constraints.Count; i++)
        {
            if (!node.Labels.ContainsKey(counts.Constraints[i].Key)) return PluginStatus.Unresolvable(MissingLabel);
            if (!counts.Keeps(node, i)) return PluginStatus.Unschedulable(Reason);
        }

        return PluginStatus.Success;
    }

    public PluginStatus PreScore(CycleState state, PodInfo pod, IReadOnlyList<NodeInfo> nodes, ClusterSnapshot snapshot)
    {
        var constraints = SpreadConstraint.Of(pod, pod.Spec, "ScheduleAnyway");
        if (constraints.Count == 0) return SpreadByDefault(state, pod, nodes, snapshot);
        state.Write(ScoreNote, new SpreadCounts(pod, constraints, snapshot));
        return PluginStatus.Success;
    }

    /// <summary>The number of pods in the node's domains, weighted by the number of domains. Normalizing reverses the order.</summary>
    public long Score(CycleState state, PodInfo pod, NodeInfo node)
    {
        if (state.Read<SpreadCounts>(ScoreNote) is not { } counts) return state.Read<DefaultSpread>(ScoreNote)?.Score(node) ?? 0;
        double score = 0;
        for (var i = 0; i < counts.Constraints.Count; i++)
        {
            if (!node.Labels.ContainsKey(counts.Constraints[i].Key)) return -1;
            score += (counts.InDomainOf(node, i) * Math.Log(counts.Domains(i) + 2)) + (counts.Constraints[i].MaxSkew - 1);
        }

        return (long)Math.Round(score);
    }

    // A node without the label is not in any domain and scores 0.
    public void Normalize(CycleState state, PodInfo pod, Span<long> scores)
    {
        var (least, most) = (long.MaxValue, 0L);
        foreach (var score in scores)
        {
            if (score >= 0) (least, most) = (Math.Min(least, score), Math.Max(most, score));
        }

        foreach (ref var score in scores) score = score < 0 ? 0 : most == 0 ? Scores.Max : Scores.Max * (most + least - score) / most;
    }

    private PluginStatus SpreadByDefault(CycleState state, PodInfo pod, IReadOnlyList<NodeInfo> nodes, ClusterSnapshot snapshot)
    {
        if (nodes.Count > spreadsUpTo || pod.Owner is null || pod.Spec.TopologySpreadConstraints is { Count: > 0 })
            return PluginStatus.Skip;
        // In a large cluster, counting the pods of all nodes would take too long.
        state.Write(ScoreNote, new DefaultSpread(pod.Owner, snapshot.Nodes.Count > spreadsUpTo ? nodes : snapshot.Nodes));
        return PluginStatus.Success;
    }
}
