using MiniKube.ControlPlane.ControllerManager.Controllers.NodeLifecycle;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Testing.Host.Rehearsing.Judging;

/// <summary>Explains why a workload lacks pods when the copy is at rest. Pure.</summary>
internal sealed class MissingPods(FaultRun run, CopyFacts facts, CopySnapshot snapshot)
{
    public const string SharedDiskAdvice =
        "Give it a ReadWriteMany volume, or run it as a StatefulSet with a disk for each pod.";

    private const string OutOfService = "When a node is off for good, give it the taint node.kubernetes.io/out-of-service, or delete it.";

    /// <param name="pods">The workload's pods before the fault.</param>
    public Weakness Explain(string workload, List<Pod> pods)
    {
        var hit = pods.Find(run.Hits) ?? pods[0];
        if (CopySnapshot.OwnerReferenceOf(hit) is null) return Weakness.OfBarePod();
        if (CopySnapshot.IsPerNode(hit) && run.IsOnFailedNode(hit))
        {
            return Certain(new("last node", "DaemonSets that run only on the lost nodes", "No node that is left runs it",
                "Let it run on more nodes, unless it only serves its own node."));
        }

        if (!run.Fault.IsDrain && facts.ControlPlane.WhyDown(run.Fault.Nodes) is { } reason) return Weakness.OfControlPlane(reason);
        if (run.Before.FixedNodeOf(hit) is { } node && run.IsOnFailedNode(hit))
        {
            return Certain(new("node name", "Templates that name their node", $"Its template has nodeName: {node}",
                "Remove nodeName from its template, and use a nodeSelector that several nodes match."));
        }

        if (FailureOf(hit) is { } failure)
        {
            return Certain(new("failed job", "Jobs that fail when they lose a pod", $"The Job fails: {failure}",
                "Raise its backoffLimit, or ignore DisruptionTarget in a podFailurePolicy."));
        }

        if (ExplainNewPods(workload) is { } weakness)
        {
            if (pods.Find(run.IsPreempted) is not { } victim) return weakness;
            return weakness with { Reason = $"A pod of higher priority preempts it on {CopySnapshot.NodeOf(victim)}. {weakness.Reason}" };
        }

        return ExplainDeadPod(workload) ?? new("no new pod", "Controllers that wait for pods that are not ready",
            "No new pod becomes ready. A StatefulSet, for example, first waits for its pods that are not ready",
            "Fix its pods that are not ready.")
        {
            Doubt = facts.Original.Workloads[workload].All(facts.Original.Serves) ? CopyGaps.Failure : null,
        };
    }

    /// <summary>Returns null unless a new pod is refused, is Pending, or waits for a disk.</summary>
    public Weakness? ExplainNewPods(string workload)
    {
        if (snapshot.RefusalOf(workload) is { } refusal) return Explain(refusal);

        var made = snapshot.Workloads[workload].Where(pod => pod.IsActive && !facts.Original.PodsByUid.ContainsKey(pod.Uid)).ToList();
        if (made.Find(CopySnapshot.IsUnplaced) is { } pending) return PendingPods.Explain(pending, snapshot);
        return made.Select(pod => ExplainDisk(pod, snapshot)).FirstOrDefault(weakness => weakness is not null);
    }

    /// <summary>Returns null unless the pod waits for a disk that another node holds.</summary>
    public static Weakness? ExplainDisk(Pod pod, CopySnapshot snapshot)
    {
        if (!DiskAttachment.IsWaiting(pod) || DiskAttachment.FindConflict(pod, snapshot) is not var (disk, holder)) return null;
        if (snapshot.IsOnDeadNode(holder))
        {
            return new("attached volume", "Disks that stay attached to a lost node",
                $"Its new pod cannot start, because the volume {disk.Name} stays attached to the lost node", OutOfService);
        }

        return new("shared disk", "Replicas that share a ReadWriteOnce disk",
            $"Its new pod cannot start, because another pod uses the volume {disk.Name} on {CopySnapshot.NodeOf(holder)}",
            SharedDiskAdvice);
    }

    public static Weakness Explain(Refusal refusal)
    {
        var reason = $"The API server refuses its new pod: {refusal.Message}";
        if (refusal.Webhook is not { } webhook)
        {
            return new("refused pod", "The API server refuses new pods", reason, refusal.By == Refuser.Quota
                ? "Raise the quota, or give the pod the requests and limits that the quota needs."
                : "Change its template so that the API server accepts it.");
        }

        var needsItself = webhook.Dependents.Keys.Any(name => name.Contains($" {webhook.Service.Namespace}/", StringComparison.Ordinal));
        return Certain(new("webhook", Weakness.CauseOf(webhook), $"{reason}, which has no ready pod", needsItself
            ? "Exempt the webhook's own namespace with a namespaceSelector, and give it two replicas and a budget."
            : "Bring the webhook's pods back, with two replicas and a budget. If it is no longer used, delete its configuration."));
    }

    private static Weakness Certain(Weakness weakness) => weakness with { IsCertain = true };

    private Weakness? ExplainDeadPod(string workload)
    {
        var dead = snapshot.Workloads[workload].Where(pod => snapshot.IsOnDeadNode(pod) && run.IsOnFailedNode(pod)).ToList();
        if (dead.Find(pod => !pod.IsBeingDeleted) is { } staying) return ExplainStayingPod(staying);
        if (dead.Find(pod => pod.ControllerRef?.Kind is "StatefulSet" or "Job") is not { } stuck) return null;

        var lostNode = CopySnapshot.NodeOf(stuck);
        var reason = $"{stuck.Name} stays Terminating on {lostNode}, and its {stuck.ControllerRef!.Kind} waits for its end";
        var living = snapshot.Nodes.Values.Where(node => node.IsReady).ToList();
        if (snapshot.VolumesOf(stuck).FirstOrDefault(volume => !living.Exists(volume.IsReachableFrom)) is { } pinned)
            return Certain(PendingPods.PinnedVolume with { Reason = $"{reason}. No other node can reach its volume {pinned.Name}" });
        return Certain(new(Weakness.TerminatingPod, "Pods that are not replaced while their lost node exists", reason, OutOfService));
    }

    private Weakness ExplainStayingPod(Pod pod)
    {
        if (NodeTaintPlan.HasNoExecute(snapshot.Nodes[CopySnapshot.NodeOf(pod)]))
        {
            return new("toleration", "Pods that tolerate a lost node forever",
                $"{pod.Name} tolerates an unreachable node without a limit, so it is never replaced",
                "Give its toleration of node.kubernetes.io/unreachable a tolerationSeconds.");
        }

        return new("no eviction", "Too many nodes are lost for any eviction",
            "The node controller evicts no pods when all nodes, or most nodes of a small zone, are down",
            "Add nodes, and give each group of nodes that can fail together its own topology.kubernetes.io/zone.");
    }

    private string? FailureOf(Pod pod) =>
        (snapshot.OwnerOf(pod) as Job)?.Status?.Conditions?.FirstOrDefault(c => c.Type is "Failed" or "FailureTarget")?.Message;
}
