using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Storage;

namespace MiniKube.Cli.Mk.Describing;

/// <summary>PersistentVolumes, StorageClasses, VolumeAttributesClasses and CSINodes.</summary>
internal static class StorageDescription
{
    public static TabbedText Volume(PersistentVolume volume, DateTimeOffset now)
    {
        var spec = volume.Spec ?? new();
        var text = Pieces.Head(volume).LabelsAndAnnotations(volume).Fields(0,
            ("Finalizers", Pieces.Bracketed(volume.Metadata?.Finalizers)),
            ("StorageClass", volume.StorageClass),
            ("Status", ClaimDescription.Phase(volume, volume.Status?.Phase, now)),
            ("Claim", spec.ClaimRef is { } claim ? $"{claim.Namespace}/{claim.Name}" : ""),
            ("Reclaim Policy", spec.PersistentVolumeReclaimPolicy ?? ""),
            ("Access Modes", VolumeAccess.Abbreviate(spec.AccessModes)),
            ("VolumeMode", spec.VolumeMode),
            ("Capacity", spec.Capacity?.GetValueOrDefault("storage").ToString() ?? "0"),
            ("Node Affinity", spec.NodeAffinity?.Required is null ? Pieces.None : ""));
        if (spec.NodeAffinity?.Required?.NodeSelectorTerms is { } terms)
            text.Fields(1, ("Required Terms", terms.Count == 0 ? Pieces.None : ""))
                .Terms(2, terms.Select(t => t.MatchExpressions?.Select(e => Expression(e.Key, e.Operator, e.Values))));
        text.Add(0, $"Message:\t{volume.Status?.Message}").Add(0, "Source:").Source(ApiJson.ToDocument(spec), isPersistent: true);
        return text;
    }

    public static TabbedText Class(StorageClass item)
    {
        var text = Pieces.Head(item).Fields(0, ("IsDefaultClass", item.IsDefault ? "Yes" : "No"),
                ("Annotations", Pieces.Pairs(item.Annotations)), ("Provisioner", item.Provisioner),
                ("Parameters", Pieces.Pairs(item.Parameters)), ("AllowVolumeExpansion", Pieces.OrUnset(item.AllowVolumeExpansion)))
            .Add(0, item.MountOptions is { Count: > 0 } ? "MountOptions:" : "MountOptions:\t<none>").Lines(1, item.MountOptions)
            .Fields(0, ("ReclaimPolicy", item.ReclaimPolicy), ("VolumeBindingMode", item.VolumeBindingMode));
        return item.AllowedTopologies is { Count: > 0 } terms
            ? text.Add(0, "AllowedTopologies:\t")
                .Terms(1, terms.Select(t => t.MatchLabelExpressions?.Select(e => Expression(e.Key, "In", e.Values))))
            : text;
    }

    public static TabbedText AttributesClass(VolumeAttributesClass item) => Pieces.Head(item).Fields(0,
        ("Annotations", Pieces.Pairs(item.Annotations)), ("DriverName", item.DriverName), ("Parameters", Pieces.Pairs(item.Parameters)));

    public static TabbedText CsiNode(CSINode node)
    {
        var text = Pieces.Head(node).LabelsAndAnnotations(node).Created(node).Add(0, "Spec:");
        if (node.Spec?.Drivers is not { Count: > 0 } drivers) return text;
        text.Add(1, "Drivers:");
        foreach (var driver in drivers)
        {
            text.Add(2, driver.Name + ":").Fields(3, ("Node ID", driver.NodeID));
            if (driver.Allocatable?.Count is { } count) text.Add(3, "Allocatables:").Fields(4, ("Count", count));
            if (driver.TopologyKeys is { Count: > 0 } keys) text.Fields(3, ("Topology Keys", Pieces.Bracketed(keys)));
        }

        return text;
    }

    private static TabbedText Terms(this TabbedText text, int level, IEnumerable<IEnumerable<string>?> terms)
    {
        foreach (var (index, expressions) in terms.Index()) text.Column(level, $"Term {index}", expressions);
        return text;
    }

    private static string Expression(string key, string relation, IReadOnlyList<string>? values) =>
        $"{key} {relation.ToLowerInvariant()}{(values is { Count: > 0 } ? $" [{string.Join(", ", values)}]" : "")}";
}
