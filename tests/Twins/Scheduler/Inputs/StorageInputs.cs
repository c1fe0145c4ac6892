using System.Text.Json.Nodes;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Machinery.Api.Rules;

namespace MiniKube.Twins.Tests.Scheduler.Inputs;

/// <summary>Draws classes, drivers, volumes and claims, and adds them to the objects of a cluster.</summary>
internal sealed class StorageInputs(Draw draw, List<JsonObject> objects, IReadOnlyList<Dictionary<string, string>> nodeLabels)
{
    public const string EbsZone = "topology.ebs.csi.aws.com/zone";

    private const string Csi = "disk.example.com";
    private const string Ebs = "ebs.csi.aws.com";
    private const string Late = "WaitForFirstConsumer";

    private readonly List<(string Namespace, string Name)> _shareable = [];

    public void AddDrivers()
    {
        var zonal = new[] { new { matchLabelExpressions = new[] { new { key = WellKnownLabels.Zone, values = (string[])["z1"] } } } };
        Add("StorageClass", "late", new { provisioner = Csi, volumeBindingMode = Late });
        Add("StorageClass", "now", new { provisioner = Csi, volumeBindingMode = "Immediate" });
        Add("StorageClass", "old", new { provisioner = "kubernetes.io/aws-ebs", volumeBindingMode = Late });
        Add("StorageClass", "zonal", new { provisioner = Csi, volumeBindingMode = Late, allowedTopologies = zonal });
        var storageCapacity = draw.Chance(0, 0.4);
        if (storageCapacity || draw.Chance(0.6)) Add("CSIDriver", Csi, new { spec = new { storageCapacity } });
        foreach (var zone in storageCapacity ? draw.Sample(2, "z1", "z2", "z3") : [])
        {
            var nodeTopology = new { matchLabels = Draw.Map((WellKnownLabels.Zone, zone)) };
            var capacity = draw.Of("3Gi", "100Gi");
            objects.Add(Draw.Object("CSIStorageCapacity", zone, "a", new { storageClassName = "late", capacity, nodeTopology }));
        }

        var allocatable = new { count = draw.IsWild ? draw.Of(1, 2, 3, 25) : 25 };
        foreach (var labels in nodeLabels.Take(12).Where(_ => draw.Chance(0.9)))
        {
            var drivers = ((string[])[Csi, Ebs, "pd.csi.storage.gke.io"]).Select(name => new { name, nodeID = "x", allocatable });
            var annotations = Draw.Map(("storage.alpha.kubernetes.io/migrated-plugins", draw.Of(null, "kubernetes.io/aws-ebs")));
            Add("CSINode", labels[WellKnownLabels.Hostname], new { spec = new { drivers } }, new { annotations });
        }
    }

    /// <summary>Gives the pod a claim that is bound to a volume near the node.</summary>
    public void MountBound(JsonObject pod, Dictionary<string, string> node, bool isRunning)
    {
        var name = draw.Name("data");
        var mode = draw.Chance(0, 0.2) ? "ReadWriteOncePod" : "ReadWriteOnce";
        var key = draw.Of(WellKnownLabels.Zone, WellKnownLabels.Zone, WellKnownLabels.Hostname);
        var zoneLabel = draw.Of(WellKnownLabels.Zone, NodeInfo.OldZoneLabel);
        var labels = draw.Maybe(0, 0.25,
            () => Draw.Map((zoneLabel, draw.Of(node.GetValueOrDefault(WellKnownLabels.Zone, "z1"), "z1__z2"))));
        var volume = Volume(name, "late", mode, "5Gi",
            labels is null && node.TryGetValue(key, out var value) ? (key, value) : null, labels);
        if (mode == "ReadWriteOnce" && draw.Chance(0, 0.4))
        {
            var spec = volume["spec"]!.AsObject();
            spec.Remove("csi");
            if (draw.Chance(0.7)) spec["awsElasticBlockStore"] = Draw.Json(new { volumeID = $"{draw.Of("", "aws://z1/")}vol-{name}" });
            else spec["gcePersistentDisk"] = Draw.Json(new { pdName = name });
        }

        if (!draw.Chance(0, 0.04)) objects.Add(volume);
        AddClaim(pod, name, new { accessModes = new[] { mode }, storageClassName = "late", resources = Size("5Gi"), volumeName = name },
            Draw.Map((VolumeAnnotations.BindCompleted, "yes")));
        var attachment = new { attacher = Csi, nodeName = node[WellKnownLabels.Hostname], source = new { persistentVolumeName = name } };
        if (draw.Chance(0.5)) Add("VolumeAttachment", name, new { spec = attachment });
        if (isRunning) _shareable.Add((NamespaceOf(pod), name));
    }

    /// <summary>Gives the pod the claim of a running pod. False if its namespace has none.</summary>
    public bool TryShare(JsonObject pod)
    {
        var claims = _shareable.FindAll(claim => claim.Namespace == NamespaceOf(pod));
        if (claims.Count > 0) Mount(pod, draw.Of(claims).Name);
        return claims.Count > 0;
    }

    /// <summary>Gives the pod claims without a volume. Its local volumes have a class of their own, so no later pod misses them.</summary>
    public void MountUnbound(JsonObject pod)
    {
        var local = draw.Name("local");
        Add("StorageClass", local, new { provisioner = "kubernetes.io/no-provisioner", volumeBindingMode = Late });
        for (var claims = draw.Of(1, 1, 2); claims > 0; claims--)
        {
            var name = draw.Name("new");
            var storageClassName = draw.Chance(0, 0.3) ? draw.Of("now", "old", "old", "absent") : draw.Of("late", "late", "zonal", local);
            var selected = draw.Maybe(0, 0.15, () => draw.Of(nodeLabels)[WellKnownLabels.Hostname]);
            var spec = new { accessModes = (string[])["ReadWriteOnce"], storageClassName, resources = Size(draw.Of("2Gi", "5Gi")) };
            if (draw.Chance(0, 0.06)) Mount(pod, name);
            else if (draw.Chance(0, 0.06)) AddVolume(pod, new { name, ephemeral = new { volumeClaimTemplate = new { spec } } });
            else AddClaim(pod, name, spec, Draw.Map((VolumeAnnotations.SelectedNode, selected)));
            foreach (var node in draw.Sample(storageClassName == local ? 3 : 0, nodeLabels))
            {
                var place = (WellKnownLabels.Hostname, node[WellKnownLabels.Hostname]);
                var volume = Volume(draw.Name("pv"), local, "ReadWriteOnce", draw.Of("2Gi", "5Gi", "9Gi"), place, labels: null);
                volume["status"] = Draw.Json(new { phase = "Available" });
                objects.Add(volume);
            }
        }
    }

    private static string NamespaceOf(JsonObject pod) => (string)pod["metadata"]!["namespace"]!;

    private static object Size(string storage) => new { requests = new { storage } };

    private static void AddVolume(JsonObject pod, object volume) => pod["spec"]!["volumes"]!.AsArray().Add(Draw.Json(volume));

    private static void Mount(JsonObject pod, string name) =>
        AddVolume(pod, new { name, persistentVolumeClaim = new { claimName = name } });

    private static JsonObject Volume(string name, string storageClassName, string mode, string storage, (string Key, string Value)? place,
        Dictionary<string, string>? labels)
    {
        var spec = new
        {
            accessModes = new[] { mode },
            storageClassName,
            capacity = new { storage },
            csi = new { driver = Csi, volumeHandle = name },
            nodeAffinity = place is var (key, value) ? new { required = PodSpecs.NodeSelector(key, value) } : null,
        };
        return Draw.Object("PersistentVolume", name, null, new { spec }, new { labels });
    }

    private void AddClaim(JsonObject pod, string name, object spec, Dictionary<string, string> annotations)
    {
        objects.Add(Draw.Object("PersistentVolumeClaim", name, NamespaceOf(pod), new { spec }, new { annotations }));
        Mount(pod, name);
    }

    private void Add(string kind, string name, object rest, object? metadata = null) =>
        objects.Add(Draw.Object(kind, name, null, rest, metadata));
}
