using MiniKube.ControlPlane.ControllerManager.Controllers.AttachDetach;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Testing.Host.Rehearsing;

/// <summary>A ReadWriteOnce disk is attached to one node at a time. Simulated nodes do not wait for disks, so a new pod with a disk gets a
/// readiness gate, which is opened when no other node holds the disk. Pure.</summary>
internal static class DiskAttachment
{
    private const string Gate = ObjectAdapter.Prefix + "attached";

    /// <param name="unattachedDrivers">The CSI drivers whose volumes need no attachment.</param>
    public static bool IsDisk(PersistentVolume volume, IReadOnlySet<string> unattachedDrivers)
    {
        if (!AttachmentPlan.IsExclusive(volume)) return false;
        if (volume.Spec?.Csi is { } csi) return !unattachedDrivers.Contains(csi.Driver);
        return volume.Spec is { AwsElasticBlockStore: not null } or { GcePersistentDisk: not null } or { AzureDisk: not null }
            or { Cinder: not null } or { VsphereVolume: not null } or { Fc: not null } or { Iscsi: not null } or { Rbd: not null };
    }

    public static Pod WithGate(Pod pod) => pod with { Spec = pod.Spec! with { ReadinessGates = [new() { ConditionType = Gate }] } };

    public static bool IsWaiting(Pod pod) => pod.Spec?.ReadinessGates is { Count: > 0 } && pod.Condition(Gate) is null;

    /// <summary>Returns a disk of the pod that another node holds, and the pod that uses it there.</summary>
    public static (PersistentVolume Disk, Pod Holder)? FindConflict(Pod pod, CopySnapshot snapshot) =>
        FindConflict(pod, snapshot, snapshot.PodsIn(pod.Namespace).Where(other => !IsWaiting(other)));

    /// <summary>Returns the waiting pods whose disks are free, with their gates opened.</summary>
    public static List<Pod> Attach(CopySnapshot snapshot)
    {
        List<Pod> attached = [];
        foreach (var pod in snapshot.Pods.Where(pod => IsWaiting(pod) && pod.Phase == PodPhase.Running))
        {
            if (FindConflict(pod, snapshot) is not null) continue;
            if (FindConflict(pod, snapshot, attached) is not null) continue;
            var open = new PodCondition { Type = Gate, Status = "True" };
            attached.Add(pod with { Status = pod.Status! with { Conditions = [.. pod.Status.Conditions ?? [], open] } });
        }

        return attached;
    }

    private static (PersistentVolume Disk, Pod Holder)? FindConflict(Pod pod, CopySnapshot snapshot, IEnumerable<Pod> holders)
    {
        var elsewhere = holders
            .Where(other => !other.IsTerminal && !CopySnapshot.IsUnplaced(other))
            .Where(other => CopySnapshot.NodeOf(other) != CopySnapshot.NodeOf(pod));
        foreach (var disk in snapshot.DisksOf(pod))
        {
            var holder = elsewhere.FirstOrDefault(other => snapshot.DisksOf(other).Any(used => used.Name == disk.Name));
            if (holder is not null) return (disk, holder);
        }

        return null;
    }
}
