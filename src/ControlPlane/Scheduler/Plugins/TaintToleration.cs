using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.Scheduler.Plugins;

/// <summary>Keeps pods off nodes whose taints they do not tolerate, and prefers nodes with fewer PreferNoSchedule taints.</summary>
public sealed class TaintToleration : IFilterPlugin, IScorePlugin, IEventHintPlugin
{
    public const string PluginName = "TaintToleration";

    private static readonly PluginStatus Rejection = PluginStatus.Unresolvable("node(s) had untolerated taint(s)");

    public string Name => PluginName;

    public IReadOnlyList<EventHint> Hints { get; } =
    [
        new(ClusterEvent.NodeAdd | ClusterEvent.NodeTaint,
            (pod, change) => change.Node is { } node && Untolerated(pod, node.Spec?.Taints ?? []) is null),
        new(ClusterEvent.PodUpdated),
    ];

    public PluginStatus Filter(CycleState state, PodInfo pod, NodeInfo node) =>
        node.Taints.IsEmpty || Untolerated(pod, node.Taints) is null ? PluginStatus.Success : Rejection;

    /// <summary>The number of PreferNoSchedule taints that the pod does not tolerate. Normalizing reverses the order.</summary>
    public long Score(CycleState state, PodInfo pod, NodeInfo node) => node.Taints.IsEmpty ? 0 : CountUntolerated(pod, node);

    public void Normalize(CycleState state, PodInfo pod, Span<long> scores) => Scores.Normalize(scores, reverse: true);

    private static int CountUntolerated(PodInfo pod, NodeInfo node)
    {
        var tolerations =
            (pod.Spec.Tolerations ?? []).Where(t => string.IsNullOrEmpty(t.Effect) || t.Effect == Taints.PreferNoSchedule).ToList();
        return node.Taints.Count(taint => taint.Effect == Taints.PreferNoSchedule && !tolerations.Exists(t => t.Tolerates(taint)));
    }

    private static Taint? Untolerated(PodInfo pod, IReadOnlyList<Taint> taints) =>
        pod.Spec.Tolerations.FirstUntolerated(taints, Taints.NoSchedule, Taints.NoExecute);
}
