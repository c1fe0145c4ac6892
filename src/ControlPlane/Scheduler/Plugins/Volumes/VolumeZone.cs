using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Storage;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.Scheduler.Plugins.Volumes;

/// <summary>Requires that the node is in the zone and region that the labels of the pod's volumes name.</summary>
public sealed class VolumeZone(StorageObjects storage) : IPreFilterPlugin, IFilterPlugin, IEventHintPlugin
{
    public const string PluginName = "VolumeZone";
    public const string Reason = "node(s) had no available volume zone";

    // A volume that is copied to several zones names all of them in one label.
    internal const string Separator = "__";

    // Each label with the one that a node may have instead.
    private static readonly (string Label, string Successor)[] Topology =
    [
        (NodeInfo.OldZoneLabel, WellKnownLabels.Zone),
        (NodeInfo.OldRegionLabel, WellKnownLabels.Region),
        (WellKnownLabels.Zone, WellKnownLabels.Zone),
        (WellKnownLabels.Region, WellKnownLabels.Region),
    ];

    public string Name => PluginName;

    public IReadOnlyList<EventHint> Hints { get; } =
    [
        new(ClusterEvent.Claim, (pod, change) => change.Storage is PersistentVolumeClaim claim && pod.Uses(claim)),
        new(ClusterEvent.Volume,
            (pod, change) => PodClaims.Existing(storage.Cache.Latest, pod).Any(c => c.Spec?.VolumeName == change.Storage?.Metadata?.Name)),
        new(ClusterEvent.StorageClass | ClusterEvent.NodeAdd | ClusterEvent.NodeLabel),
    ];

    public PreFilterResult PreFilter(CycleState state, PodInfo pod, ClusterSnapshot snapshot)
    {
        if (pod.Claims.Count == 0) return PreFilterResult.Skip;
        List<Place> places = [];
        foreach (var used in pod.Claims.Where(c => !c.IsEphemeral))
        {
            var (volume, problem) = VolumeOf(pod, used, snapshot.Storage);
            if (problem is not null) return new PreFilterResult(PluginStatus.Unresolvable(problem));
            if (volume is null) continue;
            places.AddRange(Topology
                .Select(t => new Place(t.Label, t.Successor, volume.Labels.GetValueOrDefault(t.Label, "").Split(Separator)))
                .Where(place => !place.Values.Contains("")));
        }

        if (places.Count == 0) return PreFilterResult.Skip;
        state.Write(PluginName, places);
        return PreFilterResult.Continue;
    }

    // A cluster whose nodes do not name their zone has none.
    public PluginStatus Filter(CycleState state, PodInfo pod, NodeInfo node)
    {
        if (state.Read<List<Place>>(PluginName) is not { } places || !Array.Exists(Topology, t => node.Labels.ContainsKey(t.Label)))
            return PluginStatus.Success;
        return places.TrueForAll(place => place.Includes(node)) ? PluginStatus.Success : PluginStatus.Unresolvable(Reason);
    }

    /// <summary>Neither a volume nor a problem if the claim waits for its first consumer.</summary>
    private static (PersistentVolume? Volume, string? Problem) VolumeOf(PodInfo pod, PodClaim used, StorageSnapshot storage)
    {
        if (storage.Claims.Get($"{pod.Namespace}/{used.Name}") is not { } claim) return (null, PodClaims.NotFound(used));
        if (claim.Spec?.VolumeName is { Length: > 0 } name)
            return storage.Volumes.Get(name) is { } volume ? (volume, null) : (null, $"persistentvolume \"{name}\" not found");
        if (claim.StorageClass.Length == 0) return (null, "PersistentVolumeClaim had no pv name and storageClass name");
        if (storage.Classes.Get(claim.StorageClass) is not { } storageClass)
            return (null, $"storageclass.storage.k8s.io \"{claim.StorageClass}\" not found");
        return (null, storageClass.WaitsForFirstConsumer ? null : "PersistentVolume had no name");
    }

    private sealed record Place(string Label, string Successor, string?[] Values)
    {
        public bool Includes(NodeInfo node) =>
            Values.Contains(node.Labels.GetValueOrDefault(Label) ?? node.Labels.GetValueOrDefault(Successor));
    }
}
