using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Policy;

namespace MiniKube.Testing.Host.Rehearsing.Judging;

/// <summary>A number of pods that must be ready: of the workload, or of all that a budget selects.</summary>
internal sealed record Need(string Workload, int Pods, PodDisruptionBudget? Budget = null)
{
    public IEnumerable<Pod> PodsIn(CopySnapshot snapshot) => Budget is null ? snapshot.Workloads[Workload] : snapshot.PodsOf(Budget);
}

/// <summary>What each workload needs. Pure.</summary>
internal sealed class Needs(CopySnapshot original)
{
    private const int SmallestQuorum = 3;

    /// <summary>A workload needs one pod, and what its budgets say. Without a budget, it may need a majority.</summary>
    public List<Need> Of(string workload)
    {
        var budgets = BudgetsOf(workload);
        var own = new Need(workload, budgets.Count == 0 && MayVote(workload) ? (original.Workloads[workload].Count() / 2) + 1 : 1);
        return [own, .. budgets.Select(budget => new Need(workload, budget.Status?.DesiredHealthy ?? 0, budget))];
    }

    public List<PodDisruptionBudget> BudgetsOf(string workload) =>
    [
        .. original.Workloads[workload].Where(pod => !CopySnapshot.IsPerNode(pod))
            .SelectMany(original.BudgetsOf).DistinctBy(budget => budget.Uid),
    ];

    /// <summary>The number of its ready pods that evictions must leave. A budget can also be satisfied by other workloads.</summary>
    public int KeptByBudgets(string workload)
    {
        var kept = 0;
        foreach (var budget in BudgetsOf(workload))
        {
            var others = original.PodsOf(budget).Count(pod => original.Serves(pod) && original.WorkloadOf(pod) != workload);
            kept = Math.Max(kept, (budget.Status?.DesiredHealthy ?? 0) - others);
        }

        return kept;
    }

    private bool MayVote(string workload)
    {
        var pods = original.Workloads[workload].ToList();
        if (pods.Count < SmallestQuorum || CopySnapshot.IsPerNode(pods[0])) return false;
        return CopySnapshot.OwnerReferenceOf(pods[0])?.Kind is not ("ReplicaSet" or "ReplicationController" or "Job");
    }
}
