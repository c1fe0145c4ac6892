using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.Scheduler.Plugins;

/// <summary>Keeps pods off cordoned nodes, unless they tolerate the unschedulable taint.</summary>
public sealed class NodeUnschedulable : IFilterPlugin, IEventHintPlugin
{
    public const string PluginName = "NodeUnschedulable";
    public const string Reason = "node(s) were unschedulable";
    private static readonly Taint Cordoned = new() { Key = Taints.Unschedulable, Effect = Taints.NoSchedule };

    public string Name => PluginName;

    public IReadOnlyList<EventHint> Hints { get; } =
    [
        new(ClusterEvent.NodeAdd | ClusterEvent.NodeTaint, (_, change) => change.Node?.Spec?.Unschedulable != true),
        new(ClusterEvent.PodUpdated),
    ];

    public PluginStatus Filter(CycleState state, PodInfo pod, NodeInfo node)
    {
        if (!node.IsUnschedulable) return PluginStatus.Success;
        return (pod.Spec.Tolerations ?? []).Any(t => t.Tolerates(Cordoned)) ? PluginStatus.Success : PluginStatus.Unresolvable(Reason);
    }
}
