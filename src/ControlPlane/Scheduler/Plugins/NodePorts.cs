using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Machinery.Api.Rules;

namespace MiniKube.ControlPlane.Scheduler.Plugins;

/// <summary>Requires that the host ports of the pod are free on the node.</summary>
public sealed class NodePorts : IPreFilterPlugin, IFilterPlugin, IEventHintPlugin
{
    public const string PluginName = "NodePorts";
    public const string Reason = "node(s) didn't have free ports for the requested pod ports";

    public string Name => PluginName;

    public IReadOnlyList<EventHint> Hints { get; } =
    [
        new(ClusterEvent.PodDeleted, (pod, change) => change.Pod is { } gone && HostPort.AnyConflict(gone.Ports, pod.Ports)),
        new(ClusterEvent.NodeAdd),
    ];

    public PreFilterResult PreFilter(CycleState state, PodInfo pod, ClusterSnapshot snapshot) =>
        pod.Ports.Count == 0 ? PreFilterResult.Skip : PreFilterResult.Continue;

    public PluginStatus Filter(CycleState state, PodInfo pod, NodeInfo node) =>
        pod.Ports.Count == 0 || node.HasFree(pod.Ports) ? PluginStatus.Success : PluginStatus.Unschedulable(Reason);
}
