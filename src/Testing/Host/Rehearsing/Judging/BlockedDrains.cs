using MiniKube.ControlPlane.ControllerManager.Controllers.Disruption;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Policy;
using KubeNode = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Testing.Host.Rehearsing.Judging;

/// <summary>Explains why a drain does not finish. Pure.</summary>
internal sealed class BlockedDrains(FaultRun run, CopyFacts facts)
{
    private const string Budget = "budget";

    /// <summary>Returns null if the workload lets the drain finish.</summary>
    /// <param name="pods">The workload's pods before the fault.</param>
    public Weakness? Explain(string workload, List<Pod> pods)
    {
        if (!run.Fault.IsDrain) return null;
        if (pods.Find(pod => run.Blocked.ContainsKey(pod.Uid)) is { } blocked)
            return run.Blocked[blocked.Uid] is { } refusal ? ExplainRefusal(blocked, refusal) : ExplainKarpenter(blocked);

        var made = run.During.Workloads[workload].Where(pod => pod.IsActive && !run.Before.PodsByUid.ContainsKey(pod.Uid));
        var evicted = pods.Where(pod => run.IsOnFailedNode(pod) && !run.Survives(pod));
        if (!evicted.Any(old => made.Any(pod => MayReturn(pod, run.During.Nodes[CopySnapshot.NodeOf(old)])))) return null;
        var (reason, advice) = run.Before.FixedNodeOf(pods[0]) is { } node
            ? ($"Its template has nodeName: {node}", "Remove nodeName from its template.")
            : ("It tolerates the cordon", $"Remove its toleration of {Taints.Unschedulable} or of all taints.");
        return new("returns to the node", "Pods that return to a cordoned node",
            $"{reason}, so its new pod returns. kubectl drain ends, but an upgrade that waits for an empty node may not", advice);
    }

    private static Weakness ExplainKarpenter(Pod pod) => new("do-not-disrupt", "Karpenter does not replace the node",
        $"{(Karpenter.IsMarked(pod) ? "Its pod" : "Its node")} has the annotation {Karpenter.DoNotDisrupt}",
        "Remove the annotation, or give the NodePool a terminationGracePeriod.")
    {
        IsCertain = true,
    };

    /// <summary>The scheduler prefers an empty node, so a pod that can return counts, wherever it has landed in the copy.</summary>
    private bool MayReturn(Pod pod, KubeNode drained)
    {
        // OpenShift drains a node once, as kubectl does, and then reboots it.
        if (!run.Fault.ReplacesNodes && drained.Labels.ContainsKey("node.openshift.io/os_id")) return false;
        if (CopySnapshot.IsPerNode(pod)) return false;
        if (CopySnapshot.NodeOf(pod) == drained.Name) return true;

        Taint[] taints = [.. drained.Spec?.Taints ?? [], new() { Key = Taints.Unschedulable, Effect = Taints.NoSchedule }];
        return pod.Spec!.Selects(drained) && pod.Spec!.Tolerations.FirstUntolerated(taints, Taints.NoSchedule, Taints.NoExecute) is null;
    }

    private Weakness ExplainRefusal(Pod blocked, string refusal)
    {
        var budgets = run.Held.BudgetsOf(blocked).ToList();
        if (budgets is not [var budget])
        {
            var names = string.Join(" and ", budgets.Select(one => one.Key));
            return new(Budget, $"The budgets {names} overlap", refusal, "Let only one budget select its pods.") { IsCertain = true };
        }

        // The budget may wait for a new pod, also for one of another workload.
        var isStrict = budget.Status is { ExpectedPods: > 0 } status && status.DesiredHealthy >= status.ExpectedPods && AllServe(budget);
        var missing = new MissingPods(run, facts, run.Held);
        var workloads = facts.Original.PodsOf(budget).Select(facts.Original.WorkloadOf).Distinct(StringComparer.Ordinal);
        if (!isStrict && workloads.Select(missing.ExplainNewPods).FirstOrDefault(found => found is not null) is { } obstacle)
        {
            var cause = obstacle.Name == "webhook" ? obstacle.Cause : $"The budget {budget.Key} waits for a pod that cannot start";
            return obstacle with { Name = Budget, Cause = cause, Reason = $"{refusal.TrimEnd('.')}. {obstacle.Reason}" };
        }

        var block = new Weakness(Budget, $"The budget {budget.Key} allows no eviction", refusal, AdviceFor(blocked, budget));
        if (!isStrict && workloads.Any(run.HasNeglected)) return block with { Doubt = CopyGaps.Failure };
        if (!isStrict || !CanBeMoved(blocked, budget)) return block with { IsCertain = true };

        return new(Budget, "Drains that wait for an operator",
            $"The operator's budget {budget.Key} allows no eviction. "
            + "Another pod can take over, and the copy has no operator to arrange that",
            "Check that the operator moves the pod when its node is cordoned. If it does, accept this finding.")
        {
            IsCertain = true,
            WaitsForOperator = true,
        };
    }

    /// <summary>Whether the budget is an operator's, and a pod on another node can take over.</summary>
    private bool CanBeMoved(Pod blocked, PodDisruptionBudget budget)
    {
        // The pods of a Deployment are all alike, so no operator moves a role between them.
        if (blocked.ControllerRef?.Kind == "ReplicaSet") return false;

        // KubeVirt migrates a machine to a new pod, and Longhorn has a pod of its own for each node.
        var hasSuccessor = CopySnapshot.OwnerReferenceOf(blocked)?.Kind is "VirtualMachineInstance" or "InstanceManager";
        if (!hasSuccessor && !facts.Needs.IsOperators(budget)) return false;

        var state = hasSuccessor ? run.During : run.Held;
        return state.Workloads[state.WorkloadOf(blocked)].Concat(state.PodsOf(budget))
            .Any(pod => state.Serves(pod) && !run.IsOnFailedNode(pod));
    }

    private bool AllServe(PodDisruptionBudget budget) => run.Held.PodsOf(budget).All(run.Held.Serves);

    private string AdviceFor(Pod blocked, PodDisruptionBudget budget)
    {
        if (DisruptionPlan.FailureOf(budget) is not null)
            return "Let the budget select only pods whose controller has replicas, or give it a number as minAvailable.";
        if (!run.Held.Serves(blocked))
            return "Fix its pods that are not ready, or give the budget unhealthyPodEvictionPolicy: AlwaysAllow.";
        if (!AllServe(budget)) return "Fix the pods of the budget that are not ready.";
        if (budget.Status?.ExpectedPods == 0) return "The budget counts no pods without a controller, so give it a number as minAvailable.";
        if (facts.Needs.IsOperators(budget)) return "In its operator's settings, add an instance on another node, or relax the budget.";
        if (run.Held.LacksController(blocked)) return "Run more instances, or relax the budget.";

        var replicas = run.Held.PodsOf(budget).Count();
        if (facts.SharesDisk(blocked))
            return $"Remove the budget and accept an outage, because its pods share a disk. Or: {MissingPods.SharedDiskAdvice}";
        var rule = budget.Spec?.MinAvailable is null ? "maxUnavailable: 1" : "maxUnavailable: 1 instead of minAvailable";
        return replicas > 1 ? $"Give the budget {rule}." : $"Run two replicas, and give the budget {rule}.";
    }
}
