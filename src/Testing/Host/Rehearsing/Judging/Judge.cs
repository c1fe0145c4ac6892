using MiniKube.Machinery.Cluster.Simulated;

namespace MiniKube.Testing.Host.Rehearsing.Judging;

/// <summary>Says what a fault has done to each workload that it has touched. Pure.</summary>
internal sealed class Judge(FaultRun run, CopyFacts facts)
{
    private readonly Competition _competition = new(run);
    private List<WorkloadVerdict>? _verdicts;

    /// <summary>Whether another order of the new pods could change a verdict.</summary>
    public bool DependsOnOrder => _competition.Exists && Verdicts().Exists(verdict => verdict.Harm > Harm.Unharmed);

    /// <summary>The worst that any attempt has shown for each workload.</summary>
    public static List<WorkloadVerdict> Worst(IReadOnlyList<List<WorkloadVerdict>> attempts)
    {
        List<WorkloadVerdict> result = [];
        foreach (var all in attempts.SelectMany(verdicts => verdicts).GroupBy(verdict => verdict.Workload, StringComparer.Ordinal))
        {
            var worst = all.OrderByDescending(verdict => verdict.Harm).ThenBy(verdict => verdict.After).First();
            var attemptsDisagree = all.Count() < attempts.Count || all.Any(verdict => verdict.Harm != worst.Harm);
            result.Add(WorkloadJudge.Doubted(worst, attemptsDisagree || all.Any(verdict => verdict.MayDiffer)));
        }

        return result;
    }

    public List<WorkloadVerdict> Verdicts()
    {
        if (_verdicts is not null) return _verdicts;
        _verdicts = [];
        if (OfControlPlane() is { } controlPlane) _verdicts.Add(controlPlane);
        foreach (var pods in run.Before.Workloads)
        {
            var isInDoubt = _competition.Threatened.Contains(pods.Key) || facts.Gaps.Restless.Contains(pods.Key);
            if (!isInDoubt && !pods.Any(run.Hits)) continue;

            var hazards = new DrainHazards(run, facts, pods.Key).Verdicts().ToList();
            var counted = new WorkloadJudge(run, facts, _competition, pods.Key).Verdicts();
            _verdicts.AddRange([.. counted.Where(verdict => hazards.Count == 0 || verdict.Harm != Harm.Unharmed), .. hazards]);
        }

        return _verdicts;
    }

    private WorkloadVerdict? OfControlPlane()
    {
        if (facts.ControlPlane.WhyDown(run.Fault.Nodes) is not { } reason) return null;
        var weakness = Weakness.OfControlPlane(reason);
        if (facts.ControlPlane.LacksMember) weakness = weakness with { Advice = "First repair the nodes of etcd that are NotReady." };
        var down = new WorkloadVerdict(ControlPlaneNodes.Workload, Harm.Down, 1, 0, "down until somebody acts");
        down = WorkloadJudge.Explained(down, weakness) with { Category = CauseCategory.AffectsCluster, IsLasting = true };
        if (!run.Fault.IsDrain) return down;

        // A drain leaves static pods running, but an upgrade restarts them. A control plane of one node expects that.
        if (!facts.ControlPlane.LacksMember) return null;
        return down with { Harm = Harm.Outage, Summary = "down while the node is upgraded", IsLasting = false };
    }
}
