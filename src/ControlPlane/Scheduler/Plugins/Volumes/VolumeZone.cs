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
    private const string Separator = "__";

    // Each label with the name that it had before.
    private static readonly (string Label, string Old)[] Topology =
    [
        (WellKnownLabels.Zone, "failure-domain.beta.kubernetes.io/zone"),
        (WellKnownLabels.Region, "failure-domain.beta.kubernetes.io/region"),
    ];

    public string Name => PluginName;

    public IReadOnlyList<EventHint> Hints { get; } =
    [
        new(ClusterEvent.Claim, (pod, change) => change.Storage is PersistentVolumeClaim claim && pod.Uses(claim)),
        new(ClusterEvent.Volume,
            (pod, change) => PodClaims.Existing(storage.Cache.Latest, pod).Any(c => c.Spec?.VolumeName == change.Storage?.Metadata?.Name)),
        new(ClusterEvent.NodeAdd | ClusterEvent.NodeLabel),
    ];

    public PreFilterResult PreFilter(CycleState state, PodInfo pod, ClusterSnapshot snapshot)
    {
        if (pod.Claims.Count == 0) return PreFilterResult.Skip;
        var places = PodClaims.Existing(snapshot.Storage, pod)
            .Where(c => !string.IsNullOrEmpty(c.Spec?.VolumeName))
            .Select(c => snapshot.Storage.Volumes.Get(c.Spec!.VolumeName!))
            .OfType<PersistentVolume>()
            .SelectMany(v => Topology.Select(t => (Topology: t, Values: Value(v.Labels, t))))
            .Where(p => p.Values is not null)
            .Select(p => new Place(p.Topology, p.Values!.Split(Separator)))
            .ToArray();
        if (places.Length == 0) return PreFilterResult.Skip;
        state.Write(PluginName, places);
        return PreFilterResult.Continue;
    }

    // A cluster whose nodes do not name their zone has none.
    public PluginStatus Filter(CycleState state, PodInfo pod, NodeInfo node)
    {
        if (state.Read<Place[]>(PluginName) is not { } places || Array.TrueForAll(Topology, t => Value(node.Labels, t) is null))
            return PluginStatus.Success;
        return Array.TrueForAll(places, p => p.Values.Contains(Value(node.Labels, p.Topology)))
            ? PluginStatus.Success
            : PluginStatus.Unresolvable(Reason);
    }

    private static string? Value(IReadOnlyDictionary<string, string> labels, (string Label, string Old) topology) =>
        labels.GetValueOrDefault(topology.Label) ?? labels.GetValueOrDefault(topology.Old);

    private sealed record Place((string Label, string Old) Topology, string?[] Values);
}
