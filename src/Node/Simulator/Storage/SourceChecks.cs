using System.Globalization;
using System.Text.Json.Nodes;

namespace MiniKube.Node.Simulator.Storage;

/// <summary>What the CSI external-provisioner checks before it fills a volume from a data source, with its errors. Each check returns
/// null if the source can be used. Pure.</summary>
internal static class SourceChecks
{
    /// <param name="source">The claim with the given name, if it exists.</param>
    /// <param name="volume">The volume of <paramref name="source"/>.</param>
    public static string? OfClaim(PersistentVolumeClaim claim, string name, PersistentVolumeClaim? source, PersistentVolume? volume)
    {
        if (source is null)
        {
            return $"error getting PVC {name} (namespace \"{claim.Namespace}\") from api server: "
                + $"persistentvolumeclaim \"{name}\" not found";
        }

        if (source.Status?.Phase != "Bound") return $"the PVC DataSource {name} must have a status of Bound.  Got {source.Status?.Phase}";
        if (source.IsBeingDeleted) return $"the PVC DataSource {name} is currently being deleted";
        if (claim.RequestedStorage < source.RequestedStorage)
        {
            return "error, new PVC request must be greater than or equal in size to the specified PVC data source, "
                + $"requested {Bytes(claim.RequestedStorage)} but source is {Bytes(source.RequestedStorage)}";
        }

        if (volume is null || !volume.IsReservedFor(source)) return "claim in dataSource not bound or invalid";
        if (!VolumePlan.IsOurs(volume))
            return $"claim in dataSource not bound or invalid: volume {volume.Name} was not provisioned by {VolumePlan.Provisioner}";
        var (mode, wanted) = (volume.Spec?.VolumeMode ?? "Filesystem", claim.Spec?.VolumeMode ?? "Filesystem");
        return mode == wanted ? null : "the source PVC and destination PVCs must have the same volume mode for cloning.  "
            + $"Source is {mode}, but new PVC requested {wanted}";
    }

    /// <summary>Unlike Kubernetes, this needs no VolumeSnapshotContent. The cluster has no snapshot controller, so a test sets the
    /// snapshot's status itself.</summary>
    public static string? OfSnapshot(PersistentVolumeClaim claim, string name, JsonNode? snapshot)
    {
        if (snapshot is null)
            return $"error getting snapshot {name} from api server: volumesnapshots.snapshot.storage.k8s.io \"{name}\" not found";
        if (snapshot["metadata"]?["deletionTimestamp"] is not null) return $"snapshot {name} is currently being deleted";
        var status = snapshot["status"] as JsonObject;
        if (status?["readyToUse"]?.ToJsonString() != "true")
            return $"snapshot {name} is not Ready; the simulator takes no snapshots, so set its status.readyToUse to true";
        return Quantity.TryParse($"{status["restoreSize"]}", out var size) && claim.RequestedStorage < size
            ? $"requested volume size {Bytes(claim.RequestedStorage)} is less than the size {Bytes(size)} for the source snapshot {name}"
            : null;
    }

    private static string Bytes(Quantity size) => size.Value.ToString(CultureInfo.InvariantCulture);
}
