using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Testing.Host.Rehearsing.Judging;

/// <summary>Explains why a pod finds no node, from what the scheduler has said. Pure.</summary>
internal static class PendingPods
{
    public static readonly Weakness PinnedVolume = new("pinned volume", "Volumes that no other node can reach", "",
        "Use storage that other nodes can reach, or make sure that other replicas can serve without this one.");

    private static readonly Weakness NoRoom = new("no room", "No other node has room", "", "Add a node, or lower the requests.");

    private static readonly Weakness Volume =
        new("volume", "No other node can use the volumes", "", "Give its claims volumes that another node can use.");

    private static readonly Weakness NoOtherNode = new("no other node", "No other node accepts the pods", "",
        "Add a node whose taints it tolerates, uncordon or repair one, or drain fewer nodes at once.");

    /// <summary>By the plugin that has rejected a node, and the kind of its rejection if that matters. The first row that matches names
    /// the weakness.</summary>
    private static readonly (string Plugin, RejectionKind? Kind, Weakness Weakness)[] Obstacles =
    [
        ("VolumeBinding", RejectionKind.VolumeAffinity, PinnedVolume),
        ("VolumeZone", null, PinnedVolume),
        ("PodTopologySpread", null, new("spread constraint", "A spread constraint counts nodes that are gone", "",
            "In its spread constraint, set nodeTaintsPolicy: Honor, or whenUnsatisfiable: ScheduleAnyway.")),
        ("InterPodAffinity", RejectionKind.Other, new("anti-affinity", "An anti-affinity leaves no node for a new pod", "",
            "Make the anti-affinity preferred instead of required, or have more nodes or zones than replicas.")),
        ("InterPodAffinity", RejectionKind.PodAffinity, new("pod affinity", "An affinity leaves no node for a new pod", "",
            "Make the affinity preferred instead of required, or spread the pods that it needs.")),
        ("NodeResourcesFit", RejectionKind.Other, NoRoom),
        ("NodeResourcesFit", RejectionKind.TooManyPods, NoRoom with { Advice = "Add a node." }),
        ("NodePorts", null, new("host port", "A host port is taken on all other nodes", "",
            "Do without the hostPort, or have more nodes than replicas.")),
        ("VolumeBinding", null, Volume),
        ("VolumeRestrictions", null, Volume),
        ("NodeVolumeLimits", null, Volume),
        ("DynamicResources", null, new("devices", "No other node has free devices", "", "Add a node with such devices.")),
        ("NodeDeclaredFeatures", null, new("node features", "No other node has the features", "",
            "Add a node whose kubelet has the features that it uses.")),
        ("NodeAffinity", null, new("node selector", "No other node matches the selector", "",
            "Add a node that its selector or affinity allows, in another zone.")),
    ];

    /// <summary>Without the part about preemption, which only repeats that no node helps.</summary>
    public static string SchedulerSays(Pod pod, CopySnapshot snapshot)
    {
        var message = snapshot.Rejections.GetValueOrDefault(pod.Uid)?.Message ?? pod.Condition("PodScheduled")?.Message;
        return message?.TrimEnd('.') ?? "the scheduler has not placed it";
    }

    public static Weakness Explain(Pod pending, CopySnapshot snapshot)
    {
        var causes = snapshot.Rejections.GetValueOrDefault(pending.Uid)?.Causes;
        var matching = Obstacles
            .Where(row => causes?.Any(cause => cause.Plugin == row.Plugin && cause.Kind == (row.Kind ?? cause.Kind)) == true)
            .Select(row => row.Weakness)
            .ToList();
        var first = matching.FirstOrDefault(NoOtherNode);
        var alsoLacksRoom = first != PinnedVolume && first.Name != NoRoom.Name && matching.Exists(other => other.Name == NoRoom.Name);
        var isLocal = first == PinnedVolume
            && snapshot.VolumesOf(pending).Any(volume => volume.Spec is { Local: not null } or { HostPath: not null });
        var isRemoved = isLocal
            && !snapshot.Nodes.Values.Any(node => snapshot.VolumesOf(pending).All(volume => volume.IsReachableFrom(node)));
        var reason = $"Its new pod stays Pending: {SchedulerSays(pending, snapshot)}";
        return first with
        {
            Cause = isRemoved ? Weakness.LostData : first.Cause,
            Reason = isRemoved ? $"The data of its local volume is lost with the old node. {reason}" : reason,
            Advice = alsoLacksRoom ? $"{first.Advice} Some nodes also lack room." : first.Advice,
            NeedsNode = !isLocal && CanUseNewNode(pending, snapshot),
        };
    }

    private static bool CanUseNewNode(Pod pending, CopySnapshot snapshot)
    {
        if (pending.Spec?.NodeSelector?.ContainsKey(WellKnownLabels.Hostname) == true) return false;
        if (DiskAttachment.FindConflict(pending, snapshot) is { } conflict && snapshot.IsOnDeadNode(conflict.Holder)) return false;

        // An autoscaler cannot add the node that it needs to run.
        return !Autoscaler.IsRunBy(pending) || snapshot.Workloads[snapshot.WorkloadOf(pending)].Any(snapshot.Serves);
    }
}
