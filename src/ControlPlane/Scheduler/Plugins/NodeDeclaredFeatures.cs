using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Machinery.Api.Rules;

namespace MiniKube.ControlPlane.Scheduler.Plugins;

/// <summary>Requires that the node declares the newer features of the kubelet that the pod uses.</summary>
internal sealed class NodeDeclaredFeatures : IPreFilterPlugin, IFilterPlugin, IEventHintPlugin
{
    public const string PluginName = "NodeDeclaredFeatures";

    private static readonly PluginStatus Missing = PluginStatus.Unresolvable("node(s) didn't match Pod's required features");

    public string Name => PluginName;

    public IReadOnlyList<EventHint> Hints { get; } =
        [new(ClusterEvent.NodeAdd | ClusterEvent.NodeDeclaredFeature | ClusterEvent.PodUpdated)];

    public PreFilterResult PreFilter(CycleState state, PodInfo pod, ClusterSnapshot snapshot)
    {
        List<string> needed = [];
        var rules = pod.Spec.Containers.Concat(pod.Spec.InitContainers ?? []).SelectMany(c => c.RestartPolicyRules ?? []);
        if (rules.Any(rule => rule.Action == RestartRules.RestartAll)) needed.Add("RestartAllContainersOnContainerExits");
        if (pod.Spec is { HostNetwork: true, HostUsers: false }) needed.Add("UserNamespacesHostNetworkSupport");
        if (needed.Count == 0) return PreFilterResult.Skip;
        state.Write(PluginName, needed);
        return PreFilterResult.Continue;
    }

    public PluginStatus Filter(CycleState state, PodInfo pod, NodeInfo node)
    {
        var declared = node.Node?.Status?.DeclaredFeatures ?? [];
        return state.Read<List<string>>(PluginName)?.TrueForAll(declared.Contains) == false ? Missing : PluginStatus.Success;
    }
}
