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

    public string Name => PluginName;

    public IReadOnlyList<EventHint> Hints { get; } =
    [
        new(ClusterEvent.PodDeleted, (_, change) => change.Pod?.HasStorage == true),
        new(ClusterEvent.Claim, (pod, change) => change.Storage is PersistentVolumeClaim claim && pod.Uses(claim)),
        new(ClusterEvent.CsiNode | ClusterEvent.CsiDriver | ClusterEvent.VolumeAttachment | ClusterEvent.NodeAdd),
    ];

    public PreFilterResult PreFilter(CycleState state, PodInfo pod, ClusterSnapshot snapshot)
    {
        if (!pod.HasStorage) return PreFilterResult.Skip;
        var volumes = VolumesOf(pod, snapshot.Storage).ToHashSet();
        var missing = pod.Claims.FirstOrDefault(claim => snapshot.Storage.Claims.Get($"{pod.Namespace}/{claim.Name}") is null);
        if (volumes.Count == 0 && missing is null) return PreFilterResult.Skip;
        state.Write(PluginName, new Wanted(volumes, missing, snapshot.Storage));
        return PreFilterResult.Continue;
    }

    public PluginStatus Filter(CycleState state, PodInfo pod, NodeInfo node)
    {
        if (state.Read<Wanted>(PluginName) is not var (wanted, missing, snapshot)) return PluginStatus.Success;
        if (missing is not null)
            return PluginStatus.Unresolvable($"looking up PVC {pod.Namespace}/{missing.Name}: {PodClaims.NotFound(missing)}");
        var drivers = storage.Nodes.Get(node.Name)?.Spec?.Drivers ?? [];
        if (wanted.FirstOrDefault(v => drivers.All(d => d.Name != v.Driver) && IsNeeded(v.Driver)) is { } orphan)
            return PluginStatus.Unschedulable($"{orphan.Driver} CSI driver is not installed on the node");
        var limits = drivers.Where(d => d.Allocatable?.Count is not null && wanted.Any(v => v.Driver == d.Name)).ToList();
        if (limits.Count == 0) return PluginStatus.Success;
        var used = node.PodsWithClaims.SelectMany(p => VolumesOf(p, snapshot)).ToHashSet();
        var attached = used.Union(AttachedTo(node.Name, snapshot)).ToList();
        return limits.TrueForAll(Fits) ? PluginStatus.Success : PluginStatus.Unschedulable(Reason);

        // As in Kubernetes, a volume that is still attached but that no pod uses counts twice if the pod wants it.
        bool Fits(CSINodeDriver driver)
        {
            var added = wanted.Count(v => v.Driver == driver.Name && !used.Contains(v));
            return added == 0 || attached.Count(v => v.Driver == driver.Name) + added <= driver.Allocatable!.Count;
        }
    }

    private bool IsNeeded(string driver) => storage.Drivers.Get(driver)?.Spec?.PreventPodSchedulingIfMissing == true;

    private IEnumerable<CsiVolume> AttachedTo(string node, StorageSnapshot snapshot) =>
        from attachment in storage.Attachments.ByIndex(StorageObjects.ByNode, node)
        let csi = snapshot.Volumes.Get(attachment.Spec?.Source?.PersistentVolumeName ?? "")?.Spec?.Csi
        where csi is not null
        select new CsiVolume(attachment.Spec!.Attacher, csi.VolumeHandle);

    private static IEnumerable<CsiVolume> VolumesOf(PodInfo pod, StorageSnapshot snapshot) =>
        PodClaims.Existing(snapshot, pod).Select(c => Of(c, snapshot)).Concat(pod.Disks.Select(CsiMigration.Of)).OfType<CsiVolume>();

    // A claim without a volume counts for the driver that will create one.
    private static CsiVolume? Of(PersistentVolumeClaim claim, StorageSnapshot snapshot)
    {
        if (snapshot.Volumes.Get(claim.Spec?.VolumeName ?? "") is { } volume) return CsiMigration.Of(volume);
        return snapshot.Classes.Get(claim.StorageClass) is { } storageClass
            ? new CsiVolume(CsiMigration.DriverOf(storageClass.Provisioner), claim.Key)
            : null;
    }

    private sealed record Wanted(HashSet<CsiVolume> Volumes, PodClaim? Missing, StorageSnapshot Snapshot);
}
