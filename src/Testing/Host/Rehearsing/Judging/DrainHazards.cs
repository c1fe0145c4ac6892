using MiniKube.ControlPlane.ControllerManager.Controllers.Disruption;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Simulated;
using MiniKube.Testing.Reporting;

namespace MiniKube.Testing.Host.Rehearsing.Judging;

/// <summary>What a drain does to a workload that no count of ready pods in the copy shows. Pure.</summary>
internal sealed class DrainHazards(FaultRun run, CopyFacts facts, string workload)
{
    private readonly List<Pod> _drained = [.. run.Before.Workloads[workload].Where(pod => run.IsOnFailedNode(pod) && run.Hits(pod))];

    public IEnumerable<WorkloadVerdict> Verdicts() =>
        run.Fault.IsDrain && _drained.Count > 0 ? new[] { LostData(), UntriedRevision(), ScaledDown() }.OfType<WorkloadVerdict>() : [];

    private WorkloadVerdict? LostData()
    {
        if (!run.Fault.ReplacesNodes) return null;
        var lost =
            from pod in _drained
            from source in pod.Spec?.Volumes ?? []
            let claim = $"{pod.Namespace}/{source.PersistentVolumeClaim?.ClaimName}"
            let volume = run.Before.Claims.GetValueOrDefault(claim).Volume
            where volume is not null && (volume.Spec?.HostPath is not null || !run.After.Nodes.Values.Any(volume.IsReachableFrom))
            select $"The claim {claim} has its volume on the disk of {CopySnapshot.NodeOf(pod)}, which the upgrade removes";
        if (lost.FirstOrDefault() is not { } reason) return null;

        return Verdict(Harm.LosesData, "loses its data", CauseCategory.LosesData, new("lost data", Weakness.LostData, reason,
            "Upgrade these nodes in place, or move the data to storage that outlives a node."));
    }

    private WorkloadVerdict? UntriedRevision()
    {
        if (_drained.Find(pod => pod.Annotations.ContainsKey(ObjectAdapter.ReplacedByUpdate)) is not { } outdated) return null;
        var updated = facts.Original.Workloads[workload].Where(pod => !pod.Annotations.ContainsKey(ObjectAdapter.Outdated)).ToList();
        if (updated.Exists(facts.Original.Serves)) return null;

        var evidence = updated is [var first, ..] ? $"with which {first.Name} is not ready" : "which no pod runs yet";
        return Verdict(Harm.Outage, "restarts with an untried revision", CauseCategory.StaysDown, new(WorkloadVerdict.UntriedRevision,
            "StatefulSets whose update a drain would carry out", $"{outdated.Name} comes back with the newest revision, {evidence}",
            "Finish or undo its update before the upgrade."));
    }

    private WorkloadVerdict? ScaledDown()
    {
        var scaler = facts.PodAutoscalers.FirstOrDefault(scaler =>
            $"{scaler.Spec?.ScaleTargetRef?.Kind} {scaler.Namespace}/{scaler.Spec?.ScaleTargetRef?.Name}" == workload);
        if (scaler is null || facts.Needs.BudgetsOf(workload) is not [{ Status.DisruptionsAllowed: > 0 } budget]) return null;

        // Without the controller, the copy has a fixed count in place of the budget's real rule.
        if (run.Before.LacksController(_drained[0])) return null;

        var minimum = Math.Max(1, scaler.Spec!.MinReplicas ?? 1);
        var surplus = facts.Original.Workloads[workload].OrderByDescending(facts.Original.Serves).Skip(minimum);
        var left = facts.Original.PodsOf(budget).ExceptBy(surplus.Select(pod => pod.Uid), pod => pod.Uid).ToList();
        if (DisruptionPlan.Status(budget, left, left.Count, DateTimeOffset.UnixEpoch).DisruptionsAllowed > 0) return null;

        var pods = Report.Count(minimum, "pod");
        return Verdict(Harm.BlocksDrain, $"blocks the drain when it is scaled down to {pods}", CauseCategory.StopsUpgrade,
            new(WorkloadVerdict.ScaledDown, "Autoscalers that leave a budget no spare pod",
                $"The autoscaler {scaler.Key} may go down to {pods}, and then the budget {budget.Key} allows no eviction",
                "Give the budget maxUnavailable: 1, and the autoscaler at least minReplicas: 2."));
    }

    private WorkloadVerdict Verdict(Harm harm, string summary, CauseCategory category, Weakness weakness)
    {
        var verdict = new WorkloadVerdict(workload, harm, Ready(run.Before), Ready(run.During), summary)
        {
            Category = category,
            IsLasting = harm == Harm.LosesData,
            ManagedBy = facts.ManagerOf(_drained[0]),
        };
        return WorkloadJudge.Explained(verdict, weakness);

        int Ready(CopySnapshot snapshot) => snapshot.Workloads[workload].Count(snapshot.Serves);
    }
}
