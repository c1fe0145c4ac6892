using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Storage;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Storage;

namespace MiniKube.ControlPlane.Scheduler.Plugins.Volumes;

/// <summary>Requires that the CSI drivers of the node can attach the pod's volumes in addition to those that it has.</summary>
public sealed class NodeVolumeLimits(StorageObjects storage) : IPreFilterPlugin, IFilterPlugin, IEventHintPlugin
{
    public const string PluginName = "NodeVolumeLimits";
    public const string Reason = "node(s) exceed max volume count";
    public const string NoDriver = "node(s) did not have the CSI driver of a volume";

    public string Name => PluginName;

    public IReadOnlyList<EventHint> Hints { get; } =
    [
        new(ClusterEvent.PodDeleted, (_, change) => change.Pod?.Claims.Count > 0),
        new(ClusterEvent.Claim, (pod, change) => change.Storage is PersistentVolumeClaim claim && pod.Uses(claim)),
        new(ClusterEvent.CsiNode | ClusterEvent.CsiDriver | ClusterEvent.VolumeAttachment | ClusterEvent.NodeAdd),
    ];

    public PreFilterResult PreFilter(CycleState state, PodInfo pod, ClusterSnapshot snapshot)
    {
        if (pod.Claims.Count == 0) return PreFilterResult.Skip;
        var volumes = VolumesOf(pod, snapshot.Storage).ToHashSet();
        if (volumes.Count == 0) return PreFilterResult.Skip;
        state.Write(PluginName, new Wanted(volumes, snapshot.Storage));
        return PreFilterResult.Continue;
    }

    public PluginStatus Filter(CycleState state, PodInfo pod, NodeInfo node)
    {
        if (state.Read<Wanted>(PluginName) is not var (wanted, snapshot)) return PluginStatus.Success;
        var drivers = storage.Nodes.Get(node.Name)?.Spec?.Drivers ?? [];
        if (wanted.Any(v => drivers.All(d => d.Name != v.Driver) && IsNeeded(v.Driver))) return PluginStatus.Unresolvable(NoDriver);
        var limits = drivers.Where(d => d.Allocatable?.Count is not null && wanted.Any(v => v.Driver == d.Name)).ToList();
        if (limits.Count == 0) return PluginStatus.Success;
        var attached = node.PodsWithClaims.SelectMany(p => VolumesOf(p, snapshot)).Concat(AttachedTo(node.Name, snapshot)).ToHashSet();
        return limits.TrueForAll(d => Fits(d, wanted, attached)) ? PluginStatus.Success : PluginStatus.Unschedulable(Reason);
    }

    private static bool Fits(CSINodeDriver driver, HashSet<CsiVolume> wanted, HashSet<CsiVolume> attached)
    {
        var added = wanted.Count(v => v.Driver == driver.Name && !attached.Contains(v));
        return added == 0 || attached.Count(v => v.Driver == driver.Name) + added <= driver.Allocatable!.Count;
    }

    private bool IsNeeded(string driver) => storage.Drivers.Get(driver)?.Spec?.PreventPodSchedulingIfMissing == true;

    private IEnumerable<CsiVolume> AttachedTo(string node, StorageSnapshot snapshot) => storage.Attachments
        .ByIndex(StorageObjects.ByNode, node)
        .Select(a => a.Spec?.Source?.PersistentVolumeName)
        .Select(name => name is null ? null : Of(snapshot.Volumes.Get(name)))
        .OfType<CsiVolume>();

    private IEnumerable<CsiVolume> VolumesOf(PodInfo pod, StorageSnapshot snapshot) =>
        PodClaims.Existing(snapshot, pod).Select(c => Of(c, snapshot)).OfType<CsiVolume>();

    // A claim without a volume counts for the driver that will create one.
    private CsiVolume? Of(PersistentVolumeClaim claim, StorageSnapshot snapshot)
    {
        if (!string.IsNullOrEmpty(claim.Spec?.VolumeName)) return Of(snapshot.Volumes.Get(claim.Spec.VolumeName));
        return snapshot.Classes.Get(claim.StorageClass)?.Provisioner is { } driver && storage.Drivers.Get(driver) is not null
            ? new CsiVolume(driver, claim.Key)
            : null;
    }

    private static CsiVolume? Of(PersistentVolume? volume) =>
        volume?.Spec?.Csi is { } csi ? new CsiVolume(csi.Driver, csi.VolumeHandle) : null;

    private sealed record CsiVolume(string Driver, string Handle);

    private sealed record Wanted(HashSet<CsiVolume> Volumes, StorageSnapshot Snapshot);
}
