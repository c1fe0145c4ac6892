using MiniKube.ControlPlane.Scheduler.Cache;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Machinery.Api.Rules;

namespace MiniKube.ControlPlane.Scheduler.Plugins.TopologySpread;

/// <summary>
/// Spreads similar pods over topology domains. Constraints with DoNotSchedule filter nodes, those with ScheduleAnyway score them.
/// </summary>
internal sealed class PodTopologySpread(SpreadArguments arguments, PodSelectors selectors)
    : IPreFilterPlugin, IFilterPlugin, IPreScorePlugin, IScorePlugin, IEventHintPlugin
{
    public const string PluginName = "PodTopologySpread";

    public const string Reason = "node(s) didn't match pod topology spread constraints";
    public const string MissingLabel = Reason + " (missing required label)";
    private const string ScoreNote = PluginName + "/score";

    private readonly IReadOnlyList<SpreadConstraint> _hardDefaults = arguments.DefaultsFor(SpreadArguments.Hard);
    private readonly IReadOnlyList<SpreadConstraint> _softDefaults = arguments.DefaultsFor(SpreadArguments.Soft);

    public string Name => PluginName;

    public IReadOnlyList<EventHint> Hints { get; } =
    [
        new(ClusterEvent.PodAssigned | ClusterEvent.PodDeleted | ClusterEvent.PodLabel | ClusterEvent.PodUpdated),
        new(ClusterEvent.NodeAdd | ClusterEvent.NodeDelete | ClusterEvent.NodeLabel | ClusterEvent.NodeTaint),
    ];

    public PreFilterResult PreFilter(CycleState state, PodInfo pod, ClusterSnapshot snapshot)
    {
        var constraints = ConstraintsOf(pod, SpreadArguments.Hard);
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
        var constraints = ConstraintsOf(pod, SpreadArguments.Soft);
        if (constraints.Count == 0) return PluginStatus.Skip;
        var requiresAllLabels = HasOwnConstraints(pod) || !arguments.IsSystem;
        state.Write(ScoreNote, new SpreadScores(pod, constraints, requiresAllLabels, nodes, snapshot));
        return PluginStatus.Success;
    }

    /// <summary>The number of pods in the node's domains, weighted by the number of domains. Normalizing reverses the order.</summary>
    public long Score(CycleState state, PodInfo pod, NodeInfo node) => state.Read<SpreadScores>(ScoreNote)?.Of(node) ?? 0;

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

    private static bool HasOwnConstraints(PodInfo pod) => pod.Spec.TopologySpreadConstraints is { Count: > 0 };

    private IReadOnlyList<SpreadConstraint> ConstraintsOf(PodInfo pod, string whenUnsatisfiable)
    {
        if (HasOwnConstraints(pod)) return SpreadConstraint.Of(pod, pod.Spec, whenUnsatisfiable);
        var defaults = whenUnsatisfiable == SpreadArguments.Hard ? _hardDefaults : _softDefaults;
        return defaults.Count > 0 && selectors.PeersOf(pod) is { } peers ? [.. defaults.Select(c => c with { Selector = peers })] : [];
    }
}
