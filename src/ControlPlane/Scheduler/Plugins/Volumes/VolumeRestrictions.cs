using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.Scheduler.Plugins.Volumes;

/// <summary>Allows only one pod in the cluster to use a claim with the access mode ReadWriteOncePod, and only one pod on a
/// node to write to an inline disk.</summary>
public sealed class VolumeRestrictions : IPreFilterPlugin, IFilterPlugin, IEventHintPlugin
{
    public const string PluginName = "VolumeRestrictions";
    public const string Reason =
        "node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access mode already in-use by another pod";

    public const string DiskReason = "node(s) had no available disk";

    public string Name => PluginName;

    public IReadOnlyList<EventHint> Hints { get; } =
    [
        new(ClusterEvent.PodDeleted,
            (pod, change) => change.Pod is { } gone && gone.Namespace == pod.Namespace && gone.Claims.Intersect(pod.Claims).Any()),
        new(ClusterEvent.Claim, (pod, change) => change.Storage is PersistentVolumeClaim claim && pod.Uses(claim)),
        new(ClusterEvent.PodDeleted, (pod, change) => pod.Disks.Count > 0 && change.Pod?.Disks.Count > 0),
        new(ClusterEvent.NodeAdd | ClusterEvent.NodeDelete),
    ];

    public PreFilterResult PreFilter(CycleState state, PodInfo pod, ClusterSnapshot snapshot)
    {
        if (!pod.HasStorage) return PreFilterResult.Skip;
        List<PersistentVolumeClaim> exclusive = [];
        foreach (var wanted in pod.Claims.Where(c => !c.IsEphemeral))
        {
            if (snapshot.Storage.Claims.Get($"{pod.Namespace}/{wanted.Name}") is not { } claim)
                return new PreFilterResult(PluginStatus.Unresolvable(PodClaims.NotFound(wanted)));
            if (claim.Spec?.AccessModes?.Contains("ReadWriteOncePod") == true) exclusive.Add(claim);
        }

        if (exclusive.Count > 0) state.Write(PluginName, new Uses(exclusive, snapshot));
        return exclusive.Count > 0 || pod.Disks.Count > 0 ? PreFilterResult.Continue : PreFilterResult.Skip;
    }

    public PluginStatus Filter(CycleState state, PodInfo pod, NodeInfo node)
    {
        if (pod.Disks.Count > 0 && SharesDisk(pod, node)) return PluginStatus.Unschedulable(DiskReason);
        return state.Read<Uses>(PluginName)?.Conflicts(node) > 0 ? PluginStatus.Unschedulable(Reason) : PluginStatus.Success;
    }

    private static bool SharesDisk(PodInfo pod, NodeInfo node)
    {
        var taken = node.PodsWithClaims.SelectMany(other => other.Disks).SelectMany(UsesOf).ToHashSet();
        return pod.Disks.SelectMany(UsesOf)
            .Any(use => taken.Contains((use.Disk, true)) || (use.Writes && taken.Contains((use.Disk, false))));
    }

    /// <summary>An EBS volume cannot be shared even by readers. An RBD image is the same if any of its monitors is.</summary>
    private static IEnumerable<(string Disk, bool Writes)> UsesOf(Volume volume) => volume switch
    {
        { AwsElasticBlockStore: { } disk } => [($"ebs {disk.VolumeID}", true)],
        { GcePersistentDisk: { } disk } => [($"gce {disk.PdName}", disk.ReadOnly != true)],
        { Iscsi: { } disk } => [($"iscsi {disk.Iqn}", disk.ReadOnly != true)],
        { Rbd: { } disk } => disk.Monitors.Select(monitor => ($"rbd {monitor} {disk.Pool} {disk.Image}", disk.ReadOnly != true)),
        _ => [],
    };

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
