using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Machinery.Api.Rules;

namespace MiniKube.ControlPlane.Scheduler.Plugins.InterPodAffinity;

/// <summary>
/// Filters and scores nodes by pod affinity and anti-affinity, both of the pod and of the pods that are already scheduled.
/// </summary>
public sealed class InterPodAffinityPlugin(NamespaceLabels labelsOf, AffinityArguments arguments)
    : IPreFilterPlugin, IFilterPlugin, IPreScorePlugin, IScorePlugin, IEventHintPlugin
{
    public const string PluginName = "InterPodAffinity";
    public const string AffinityReason = "node(s) didn't match pod affinity rules";
    public const string AntiAffinityReason = "node(s) didn't match pod anti-affinity rules";
    public const string ExistingReason = "node(s) didn't satisfy existing pods anti-affinity rules";
    internal static readonly PluginStatus LacksAffinity =
        PluginStatus.Unresolvable(AffinityReason) with { Kind = RejectionKind.PodAffinity };

    internal static readonly PluginStatus HasAvoided = PluginStatus.Unschedulable(AntiAffinityReason);
    internal static readonly PluginStatus IsForbidden = PluginStatus.Unschedulable(ExistingReason);

    private const string ScoreNote = PluginName + "/score";

    public string Name => PluginName;

    public IReadOnlyList<EventHint> Hints { get; } =
    [
        new(ClusterEvent.PodAssigned | ClusterEvent.PodDeleted | ClusterEvent.PodLabel | ClusterEvent.PodUpdated),
        new(ClusterEvent.NodeAdd | ClusterEvent.NodeDelete | ClusterEvent.NodeLabel),
    ];

    public PreFilterResult PreFilter(CycleState state, PodInfo pod, ClusterSnapshot snapshot)
    {
        var counts = new AffinityCounts(pod, snapshot, labelsOf);
        if (counts.IsIdle) return PreFilterResult.Skip;
        state.Write(PluginName, counts);
        return PreFilterResult.Continue;
    }

    public PluginStatus Filter(CycleState state, PodInfo pod, NodeInfo node) =>
        state.Read<AffinityCounts>(PluginName)?.Check(node) ?? PluginStatus.Success;

    public PluginStatus PreScore(CycleState state, PodInfo pod, IReadOnlyList<NodeInfo> nodes, ClusterSnapshot snapshot)
    {
        var own = AffinityTerm.Preferred(pod, pod.Spec);
        if (own.Count == 0 && arguments.IgnoresPreferredOfOthers) return PluginStatus.Skip;
        var weights = new Dictionary<(string Key, string Value), long>();
        foreach (var node in own.Count > 0 ? snapshot.Nodes : snapshot.NodesWithAffinity)
        {
            var others = own.Count > 0 ? node.Pods : node.PodsWithAffinity;
            if (others.Count == 0) continue;
            foreach (var other in others) Weigh(weights, node, pod, own, other);
        }

        if (weights.Count == 0) return PluginStatus.Skip;
        state.Write(ScoreNote, weights);
        return PluginStatus.Success;
    }

    public long Score(CycleState state, PodInfo pod, NodeInfo node)
    {
        var weights = state.Read<Dictionary<(string Key, string Value), long>>(ScoreNote);
        return weights is null ? 0 : node.Labels.Sum(l => weights.GetValueOrDefault((l.Key, l.Value)));
    }

    // Weights may be negative, so the whole range is scaled to 0 to 100. Floating point rounds as it does in Kubernetes.
    public void Normalize(CycleState state, PodInfo pod, Span<long> scores)
    {
        var (least, most) = (long.MaxValue, long.MinValue);
        foreach (var score in scores) (least, most) = (Math.Min(least, score), Math.Max(most, score));
        foreach (ref var score in scores) score = most > least ? (long)(Scores.Max * ((double)(score - least) / (most - least))) : 0;
    }

    private void Weigh(Dictionary<(string Key, string Value), long> weights, NodeInfo node, PodInfo pod, IReadOnlyList<AffinityTerm> own,
        PodInfo other)
    {
        foreach (var term in own.Where(t => t.Matches(other, labelsOf))) Add(weights, node, term.TopologyKey, term.Weight);
        if (!other.HasAffinity) return;
        foreach (var term in AffinityTerm.Preferred(other, other.Spec).Where(t => t.Matches(pod, labelsOf)))
            Add(weights, node, term.TopologyKey, term.Weight);
        if (arguments.HardWeight == 0) return;
        foreach (var term in AffinityTerm.Required(other, other.Spec).Where(t => t.Matches(pod, labelsOf)))
            Add(weights, node, term.TopologyKey, arguments.HardWeight);
    }

    private static void Add(Dictionary<(string Key, string Value), long> weights, NodeInfo node, string key, long weight)
    {
        if (node.Labels.TryGetValue(key, out var value)) weights[(key, value)] = weights.GetValueOrDefault((key, value)) + weight;
    }
}
