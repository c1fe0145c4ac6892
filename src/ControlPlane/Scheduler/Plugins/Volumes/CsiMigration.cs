using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Storage;

namespace MiniKube.ControlPlane.Scheduler.Plugins.Volumes;

/// <summary>A volume as its CSI driver knows it.</summary>
internal sealed record CsiVolume(string Driver, string Handle);

/// <summary>Translates the disks of in-tree plugins into volumes of the CSI drivers that have replaced them.</summary>
internal static class CsiMigration
{
    private const string MigratedPlugins = "storage.alpha.kubernetes.io/migrated-plugins";

    private static readonly Plugin Ebs = new("kubernetes.io/aws-ebs", "ebs.csi.aws.com", "topology.ebs.csi.aws.com/zone");
    private static readonly Plugin Gce = new("kubernetes.io/gce-pd", "pd.csi.storage.gke.io", "topology.gke.io/zone");
    private static readonly Plugin Azure = new("kubernetes.io/azure-disk", "disk.csi.azure.com", null);
    private static readonly Plugin Portworx = new("kubernetes.io/portworx-volume", "pxd.portworx.com", null);
    private static readonly Plugin Cinder =
        new("kubernetes.io/cinder", "cinder.csi.openstack.org", "topology.cinder.csi.openstack.org/zone");
    private static readonly Plugin[] All = [Ebs, Gce, Azure, Portworx, Cinder];

    /// <summary>The driver that creates the volumes of a class.</summary>
    public static string DriverOf(string provisioner) => Array.Find(All, p => p.Name == provisioner)?.Driver ?? provisioner;

    /// <summary>Null if no CSI driver attaches the volume.</summary>
    public static CsiVolume? Of(PersistentVolume volume) => volume.Spec switch
    {
        { Csi: { } csi } => new(csi.Driver, csi.VolumeHandle),
        { AwsElasticBlockStore: { } disk } => Of(disk),
        { GcePersistentDisk: { } disk } =>
            Of(disk, volume.Labels.GetValueOrDefault(NodeInfo.OldZoneLabel) ?? volume.Labels.GetValueOrDefault(WellKnownLabels.Zone)),
        { AzureDisk: { } disk } => Of(disk),
        { PortworxVolume: { } disk } => new(Portworx.Driver, disk.VolumeID),
        { Cinder: { } disk } => new(Cinder.Driver, disk.VolumeID),
        _ => null,
    };

    /// <inheritdoc cref="Of(PersistentVolume)"/>
    public static CsiVolume? Of(Volume volume) => volume switch
    {
        { AwsElasticBlockStore: { } disk } => Of(disk),
        { GcePersistentDisk: { } disk } => Of(disk, zone: null),
        { AzureDisk: { } disk } => Of(disk),
        { PortworxVolume: { } disk } => new(Portworx.Driver, disk.VolumeID),
        { Cinder: { } disk } => new(Cinder.Driver, disk.VolumeID),
        _ => null,
    };

    /// <summary>On a node that has migrated the volume's plugin, the driver's own label says which zone the node is in.</summary>
    public static bool IsReachable(PersistentVolume volume, Node node, CSINode? drivers)
    {
        var plugin = volume.Spec switch
        {
            { AwsElasticBlockStore: not null } => Ebs,
            { GcePersistentDisk: not null } => Gce,
            { Cinder: not null } => Cinder,
            _ => null,
        };
        if (plugin is null) return volume.IsReachableFrom(node);
        var migrated = drivers?.Annotations.GetValueOrDefault(MigratedPlugins)?.Split(',') ?? [];
        return migrated.Contains(plugin.Name) ? IsReachable(volume, node, plugin.ZoneLabel!) : volume.IsReachableFrom(node);
    }

    private static bool IsReachable(PersistentVolume volume, Node node, string driverLabel)
    {
        var terms = volume.Spec!.NodeAffinity?.Required?.NodeSelectorTerms ?? [];
        string[] labels = [WellKnownLabels.Zone, NodeInfo.OldZoneLabel];
        var inAffinity = Array.Find(labels, label => terms.Any(t => t.MatchExpressions?.Any(e => e.Key == label) == true));
        var zoneLabel = inAffinity ?? Array.Find(labels, volume.Labels.ContainsKey);
        if (inAffinity is null && zoneLabel is not null
            && !volume.Labels[zoneLabel].Split(VolumeZone.Separator).Contains(node.Labels.GetValueOrDefault(driverLabel)))
            return false;
        return terms.Count == 0 || terms.Any(term => Translated(term).Matches(node));

        NodeSelectorTerm Translated(NodeSelectorTerm term) =>
            term with { MatchExpressions = [.. (term.MatchExpressions ?? []).Select(e => e with { Key = Renamed(e.Key) })] };

        string Renamed(string key)
        {
            if (key == zoneLabel) return driverLabel;
            return key == NodeInfo.OldRegionLabel && zoneLabel == NodeInfo.OldZoneLabel ? WellKnownLabels.Region : key;
        }
    }

    /// <summary>The ID may have the form <c>aws://zone/vol-1</c>.</summary>
    private static CsiVolume Of(AWSElasticBlockStoreVolumeSource disk) =>
        new(Ebs.Driver, disk.VolumeID.StartsWith("aws://", StringComparison.Ordinal) ? disk.VolumeID.Split('/')[^1] : disk.VolumeID);

    /// <summary>A disk in several zones belongs to their region. Kubernetes cannot translate it if they have none in common.</summary>
    private static CsiVolume? Of(GCEPersistentDiskVolumeSource disk, string? zone)
    {
        var zones = (zone ?? "UNSPECIFIED").Split(VolumeZone.Separator);
        if (zones is [var only]) return new(Gce.Driver, $"projects/UNSPECIFIED/zones/{only}/disks/{disk.PdName}");
        var regions = zones.Select(name => name.Split('-') is [var area, var place, _] ? $"{area}-{place}" : null).Distinct().ToList();
        return regions is [{ } region] ? new(Gce.Driver, $"projects/UNSPECIFIED/regions/{region}/disks/{disk.PdName}") : null;
    }

    private static CsiVolume? Of(AzureDiskVolumeSource disk) =>
        string.Equals(disk.Kind, "Managed", StringComparison.OrdinalIgnoreCase) ? new(Azure.Driver, disk.DiskURI) : null;

    /// <param name="ZoneLabel">The label that replaces Kubernetes' zone label in the node affinity of a volume, if any.</param>
    private sealed record Plugin(string Name, string Driver, string? ZoneLabel);
}
