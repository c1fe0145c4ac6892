using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.Scheduler.Plugins.Volumes;

/// <summary>Allows only one pod in the cluster to use a claim with the access mode ReadWriteOncePod.</summary>
public sealed class VolumeRestrictions : IPreFilterPlugin, IFilterPlugin, IEventHintPlugin
{
    public const string PluginName = "VolumeRestrictions";
    public const string Reason = "node has pod using PersistentVolumeClaim with the same name and ReadWriteOncePod access mode";

    public string Name => PluginName;

    public IReadOnlyList<EventHint> Hints { get; } =
    [
        new(ClusterEvent.PodDeleted,
            (pod, change) => change.Pod is { } gone && gone.Namespace == pod.Namespace && gone.Claims.Intersect(pod.Claims).Any()),
        new(ClusterEvent.Claim, (pod, change) => change.Storage is PersistentVolumeClaim claim && pod.Uses(claim)),
        new(ClusterEvent.NodeDelete),
    ];

    public PreFilterResult PreFilter(CycleState state, PodInfo pod, ClusterSnapshot snapshot)
    {
        if (pod.Claims.Count == 0) return PreFilterResult.Skip;
        var (claims, problem) = PodClaims.Find(snapshot.Storage, pod);
        if (problem is not null) return new PreFilterResult(PluginStatus.Unresolvable(problem));
        var exclusive = claims.Where(c => c.Spec?.AccessModes?.Contains("ReadWriteOncePod") == true).DistinctBy(c => c.Name).ToList();
        if (exclusive.Count == 0) return PreFilterResult.Skip;
        state.Write(PluginName, new Uses(exclusive, snapshot));
        return PreFilterResult.Continue;
    }

    public PluginStatus Filter(CycleState state, PodInfo pod, NodeInfo node) =>
        state.Read<Uses>(PluginName)?.Conflicts(node) > 0 ? PluginStatus.Unschedulable(Reason) : PluginStatus.Success;

    private sealed class Uses(IReadOnlyList<PersistentVolumeClaim> claims, ClusterSnapshot snapshot)
    {
        private readonly int _total = snapshot.Nodes.Sum(n => On(n, claims));

        /// <summary>The number of uses in the whole cluster. Preemption tries the node without some of its pods.</summary>
        public int Conflicts(NodeInfo node) =>
            _total == 0 ? 0 : _total + On(node, claims) - (snapshot.Get(node.Name) is { } known ? On(known, claims) : 0);

        private static int On(NodeInfo node, IReadOnlyList<PersistentVolumeClaim> claims) =>
            node.PodsWithClaims.Count == 0 ? 0 : node.PodsWithClaims.Sum(p => claims.Count(p.Uses));
    }
}
