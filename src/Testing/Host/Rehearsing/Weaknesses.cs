using MiniKube.ControlPlane.ControllerManager.Controllers.AttachDetach;
using MiniKube.ControlPlane.ControllerManager.Controllers.Disruption;
using MiniKube.ControlPlane.ControllerManager.Controllers.NodeLifecycle;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Testing.Host.Rehearsing;

/// <param name="Name">Faults that show weaknesses of the same name in a workload make one finding.</param>
/// <param name="Advice">Whole sentences.</param>
internal sealed record Weakness(string Name, string Reason, string Advice);

/// <summary>Finds why a workload is harmed, and what would help. Where the scheduler or the API server gives a reason, it is quoted.
/// </summary>
internal sealed class Weaknesses(Trial trial, CopyGaps gaps)
{
    public const string NoRoom = "no room";

    private const string Pinned = "pinned volume";
    private const string Unpin = "Use storage that other nodes can reach, or make sure that other replicas can serve without this one.";
    private const string OtherVolumes = "Give its claims volumes that another node can use.";
    private const string OutOfService = "When a node is off for good, give it the taint node.kubernetes.io/out-of-service, or delete it.";

    /// <summary>By the plugin that has rejected a node, and the kind of its rejection if that matters. The first row that matches names
    /// the weakness.</summary>
    private static readonly (string Plugin, RejectionKind? Kind, string Name, string Advice)[] Obstacles =
    [
        ("VolumeBinding", RejectionKind.VolumeAffinity, Pinned, Unpin),
        ("VolumeZone", null, Pinned, Unpin),
        ("PodTopologySpread", null, "spread constraint",
            "In its spread constraint, set nodeTaintsPolicy: Honor, or whenUnsatisfiable: ScheduleAnyway."),
        ("InterPodAffinity", RejectionKind.Other, "anti-affinity",
            "Make the anti-affinity preferred instead of required, or have more nodes or zones than replicas."),
        ("InterPodAffinity", RejectionKind.PodAffinity, "pod affinity",
            "Make the affinity preferred instead of required, or spread the pods that it needs."),
        ("NodeResourcesFit", RejectionKind.Other, NoRoom, "Add a node, or lower the requests."),
        ("NodeResourcesFit", RejectionKind.TooManyPods, NoRoom, "Add a node."),
        ("NodePorts", null, "host port", "Do without the hostPort, or have more nodes than replicas."),
        ("VolumeBinding", null, "volume", OtherVolumes),
        ("VolumeRestrictions", null, "volume", OtherVolumes),
        ("NodeVolumeLimits", null, "volume", OtherVolumes),
        ("DynamicResources", null, "devices", "Add a node with such devices."),
        ("NodeDeclaredFeatures", null, "node features", "Add a node whose kubelet has the features that it uses."),
        ("NodeAffinity", null, "node selector", "Add a node that its selector or affinity allows, in another zone."),
    ];

    /// <summary>Without the part about preemption, which only repeats that no node helps.</summary>
    public static string SchedulerSays(Pod pod, Moment moment) =>
        (moment.Rejections.GetValueOrDefault(pod.Uid)?.Message ?? pod.Condition("PodScheduled")?.Message)?.TrimEnd('.')
        ?? "the scheduler has not placed it";

    public static Weakness OfScheduling(Pod pending, Moment moment, string prefix)
    {
        var reason = $"{prefix} new pod stays Pending: {SchedulerSays(pending, moment)}";
        var causes = moment.Rejections.GetValueOrDefault(pending.Uid)?.Causes;
        var matching = Array.FindAll(Obstacles, o => causes?.Any(c => c.Plugin == o.Plugin && c.Kind == (o.Kind ?? c.Kind)) == true);
        if (matching is not [var first, .. var others]) return new("no other node", reason, "Add a node whose taints it tolerates.");
        var alsoLacksRoom = first.Name is not (NoRoom or Pinned) && others.Any(o => o.Name == NoRoom);
        return new(first.Name, reason, alsoLacksRoom ? $"{first.Advice} Some nodes also lack room." : first.Advice);
    }

    /// <param name="pods">Those before the fault.</param>
    public Weakness OfMissingPods(string workload, List<Pod> pods, Moment moment)
    {
        var lost = pods.Find(trial.IsStruck) ?? pods.Find(trial.IsPreempted) ?? pods[0];
        if (lost.ControllerRef is null) return OfBarePod();
        if (Moment.IsPerNode(lost) && trial.IsStruck(lost))
            return new("last node", "No node that is left runs it", "Let it run on more nodes, unless it only serves its own node.");
        if (trial.LosesControlPlane) return OfControlPlane();
        var present = moment.Workloads[workload].ToList();
        if (present.Find(pod => Moment.IsUnplaced(pod) && !trial.Before.PodsByUid.ContainsKey(pod.Uid)) is { } pending)
        {
            return pods.Find(trial.IsPreempted) is { } victim
                ? OfScheduling(pending, moment, $"A pod of higher priority preempts it on {Moment.NodeOf(victim)}, and its")
                : OfScheduling(pending, moment, "Its");
        }

        return OfHeldVolume(present, moment) ?? OfDeadPod(present, moment) ?? OfRefusal(lost, workload, moment);
    }

    public static Weakness OfControlPlane() => new("control plane", "The control plane fails with these nodes, so no pod is replaced",
        "Run the control plane on three nodes in three zones.");

    public static Weakness OfBarePod() => new("no controller",
        "The pod has no controller, so nothing replaces it. kubectl drain stops at such a pod, or deletes it with --force",
        "Run it in a Deployment or a Job.");

    public Weakness OfOutage(List<Pod> pods)
    {
        var victim = pods.Find(trial.IsPreempted);
        var nodes = string.Join(", ", pods.Where(trial.Before.Serves).Select(Moment.NodeOf).Distinct().Order(StringComparer.Ordinal));
        return pods.Count(trial.Before.Serves) == 1
            ? new("one replica",
                victim is null ? "It has only one ready pod" : $"Its only ready pod is preempted on {Moment.NodeOf(victim)}",
                "Run at least two replicas, spread over nodes and zones.")
            : new("replicas together", victim is null ? $"All its ready pods are on {nodes}" : "Its pods are lost or preempted together",
                "Add topologySpreadConstraints for kubernetes.io/hostname and topology.kubernetes.io/zone.");
    }

    public Weakness OfBudget(Pod blocked, string workload)
    {
        var refusal = trial.Blocked[blocked.Uid];
        if (trial.During.Workloads[workload].FirstOrDefault(Moment.IsUnplaced) is { } pending)
            return OfScheduling(pending, trial.During, $"{refusal}, because a") with { Name = "budget" };
        var budgets = trial.During.Budgets
            .FindAll(b => b.Namespace == blocked.Namespace && b.Spec?.Selector?.Matches(blocked.Labels) == true);
        if (budgets.Count > 1) return new("budget", refusal, "Let only one budget select its pods.");
        return new("budget", refusal, budgets.Exists(b => DisruptionPlan.FailureOf(b) is not null)
            ? "Let the budget select only pods whose controller has replicas, or give it a number as minAvailable."
            : "Run more ready replicas than the budget needs, or give the budget maxUnavailable: 1.");
    }

    /// <summary>A disk that a new pod needs, and that stays attached to a dead node. Simulated nodes do not wait for disks.</summary>
    public PersistentVolume? HeldVolume(Pod pod, Moment moment) => trial.Before.PodsByUid.ContainsKey(pod.Uid) ? null
        : moment.VolumesOf(pod).FirstOrDefault(volume => AttachmentPlan.IsExclusive(volume) && gaps.IsAttached(volume)
            && moment.VolumesOnDeadNodes.Contains(volume.Name));

    private Weakness? OfHeldVolume(List<Pod> present, Moment moment) =>
        present.Select(pod => HeldVolume(pod, moment)).FirstOrDefault(volume => volume is not null) is not { } held ? null
            : new("attached volume", $"Its new pod cannot start, because the volume {held.Name} stays attached to the lost node",
                OutOfService);

    private Weakness? OfDeadPod(List<Pod> present, Moment moment)
    {
        var dead = present.FindAll(pod => moment.IsOnDeadNode(pod) && trial.IsStruck(pod));
        if (dead.Find(pod => !pod.IsBeingDeleted) is { } staying)
        {
            return NodeTaintPlan.HasNoExecute(moment.Nodes[Moment.NodeOf(staying)])
                ? new("toleration", $"{staying.Name} tolerates an unreachable node without a limit, so it is never replaced",
                    "Give its toleration of node.kubernetes.io/unreachable a tolerationSeconds.")
                : new("no eviction", "The node controller evicts no pods when all nodes, or most nodes of a small zone, are down",
                    "Add nodes, and give each group of nodes that can fail together its own topology.kubernetes.io/zone.");
        }

        if (dead.Find(pod => pod.ControllerRef?.Kind is "StatefulSet" or "Job") is not { } stuck || FailureOf(stuck, moment) is not null)
            return null;
        var reason = $"{stuck.Name} stays Terminating on {Moment.NodeOf(stuck)}, and its {stuck.ControllerRef!.Kind} waits for its end";
        return moment.VolumesOf(stuck).FirstOrDefault(v => !moment.Nodes.Values.Any(n => n.IsReady && v.IsReachableFrom(n))) is { } pinned
            ? new(Pinned, $"{reason}. No other node can reach its volume {pinned.Name}", Unpin)
            : new("terminating pod", reason, OutOfService);
    }

    private Weakness OfRefusal(Pod lost, string workload, Moment moment)
    {
        if (FailureOf(lost, moment) is { } failure)
            return new("failed job", $"The Job fails: {failure}",
                "Raise its backoffLimit, or ignore DisruptionTarget in a podFailurePolicy.");
        var name = $"\"{workload[(workload.IndexOf('/', StringComparison.Ordinal) + 1)..]}-";
        var refusals = trial.Refusals.Where(refusal => refusal.Namespace == lost.Namespace).Select(refusal => refusal.Message!);
        if (refusals.LastOrDefault(message => message.Contains(name, StringComparison.Ordinal)) is not { } why)
        {
            return new("no new pod", "No new pod becomes ready. A StatefulSet, for example, first waits for its pods that are not ready",
                "Mend its pods that are not ready.");
        }

        return new("refused pod", $"The API server refuses its new pod: {why}", why.Contains("quota", StringComparison.Ordinal)
            ? "Raise the quota, or give the pod the requests and limits that the quota needs."
            : "Change its template so that the API server accepts it.");
    }

    private static string? FailureOf(Pod pod, Moment moment) =>
        (moment.OwnerOf(pod) as Job)?.Status?.Conditions?.FirstOrDefault(c => c.Type is "Failed" or "FailureTarget")?.Message;
}
