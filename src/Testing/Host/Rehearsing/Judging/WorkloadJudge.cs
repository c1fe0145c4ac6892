using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Simulated;
using static System.FormattableString;

namespace MiniKube.Testing.Host.Rehearsing.Judging;

/// <summary>Judges one workload in one fault: its lowest point, against what it needs. Pure.</summary>
internal sealed class WorkloadJudge(FaultRun run, CopyFacts facts, Competition competition, string workload)
{
    private readonly List<Pod> _pods = [.. run.Before.Workloads[workload]];
    private readonly List<Need> _needs = facts.Needs.Of(workload);
    private readonly Outages _outages = new(run, facts);

    private PodCounts Own => field ??= Count(_needs[0]);

    private WorkloadVerdict Unharmed => new(workload, Harm.Unharmed, Own.Before, Own.During, "unharmed");

    private IEnumerable<Pod> NewPods => run.During.Workloads[workload].Where(pod => !run.Before.PodsByUid.ContainsKey(pod.Uid));

    /// <summary>A pod that only a ConfigMap owns, and that never restarts, is a task too. OpenShift's installers are such pods.</summary>
    private bool IsJob => _pods[0].ControllerRef?.Kind == "Job"
        || (CopySnapshot.OwnerReferenceOf(_pods[0])?.Kind == "ConfigMap" && _pods[0].Spec?.RestartPolicy == "Never");

    private bool IsPreempted => _pods.Exists(run.IsPreempted);

    public static WorkloadVerdict Explained(WorkloadVerdict verdict, Weakness weakness) =>
        verdict with { Weakness = weakness.Name, Cause = weakness.Cause, Reason = weakness.Reason, Advice = weakness.Advice };

    /// <param name="mayDiffer">Whether the scheduler could have chosen in another way.</param>
    public static WorkloadVerdict Doubted(WorkloadVerdict verdict, bool mayDiffer) => mayDiffer && verdict.Harm == Harm.Unharmed
        ? verdict with { Harm = Harm.AtRisk, Summary = "at risk", MayDiffer = true }
        : verdict with { MayDiffer = mayDiffer };

    /// <summary>A block has a second verdict if the workload stays below its need once the drain has been forced.</summary>
    public IEnumerable<WorkloadVerdict> Verdicts()
    {
        var block = new BlockedDrains(run, facts).Explain(workload, _pods);
        yield return WithCompetition(Decide(block));
        if (block is not null && Decide(block: null) is { IsLasting: true } forced) yield return WithCompetition(forced);
    }

    private WorkloadVerdict WithCompetition(WorkloadVerdict verdict)
    {
        // The scheduler could have preempted another workload in its place, or this one in the place of another.
        var mayBeVictim = competition.Threatened.Contains(workload) && (competition.Threatened.Count > 1 || !IsPreempted);
        var needsNewPods = verdict.Harm != Harm.Unharmed || run.Fault.IsDrain || IsJob;
        var tookLastRoom = needsNewPods && NewPods.Any(competition.HasLastRoom);
        return Doubted(verdict, mayBeVictim || tookLastRoom);
    }

    private WorkloadVerdict Decide(Weakness? block)
    {
        // 1. Find what the copy shows.
        var seen = block switch
        {
            null => FindShortage(),
            { WaitsForOperator: true } => new Finding(Harm.WaitsForOperator, "waits for its operator", block),
            _ => new Finding(Harm.BlocksDrain, "blocks the drain", block),
        };
        var outage = FindOutage();
        if (block is not { IsCertain: true })
        {
            if (facts.Gaps.Restless.Contains(workload)) return NotJudged("Its pods change in the copy even without a fault", seen);
            if (block is null && IsUnaffected()) return Unharmed;
            if (block is null && Own.Before == 0) return NotJudged("None of its pods was ready before the fault", seen);
        }

        // 2. What is certain is said, whoever owns the pods.
        if (seen is { Weakness.IsCertain: true }) return Harmed(WithRootCause(seen, outage));
        var mayHaveBudget = run.Fault.IsDrain && facts.Gaps.LacksBudgets;
        if (mayHaveBudget && outage?.Weakness.Name == Weakness.NoBudget) outage = null;
        if (mayHaveBudget && seen is null && outage?.Weakness.Name != Weakness.OneReplica)
            return NotJudged("The copy lacks the kind PodDisruptionBudget", seen);

        // 3. In a loss, the pods that are left can prove it unharmed. The next drain will need the new pods too.
        var needsNewPods = seen is not null || outage is not null || run.Fault.IsDrain || IsJob;
        if (!needsNewPods) return Unharmed;

        // 4. The rest depends on new pods. If they are in doubt, an outage is still certain, and only its end is not.
        if (WhyUncertain(seen) is not { } doubt) return (seen ?? outage) is { } finding ? Harmed(finding) : Unharmed;
        if (outage is null || block is not null) return NotJudged(doubt, seen);
        var reason = $"{outage.Weakness.Reason}. It may stay down. {doubt}";
        return Harmed(outage with { Weakness = outage.Weakness with { Reason = reason } });
    }

    /// <summary>A pod that stays Terminating would do no harm if the replicas were spread.</summary>
    private static Finding WithRootCause(Finding seen, Finding? outage)
    {
        if (seen.Weakness.Name != Weakness.TerminatingPod || outage?.Weakness is not { Name: Weakness.Together } together) return seen;
        var reason = $"{together.Reason}. {seen.Weakness.Reason}";
        return seen with { Weakness = seen.Weakness with { Cause = together.Cause, Reason = reason, Advice = together.Advice } };
    }

    /// <summary>These are static pods, OpenShift's guards of static pods, and Longhorn's instance managers.</summary>
    private static bool ServesOnlyItsNode(Pod pod) => CopySnapshot.OwnerReferenceOf(pod)?.Kind switch
    {
        "DaemonSet" => false,
        "InstanceManager" => true,
        null when pod.Labels.GetValueOrDefault("app") == "guard" => pod.Namespace.StartsWith("openshift-", StringComparison.Ordinal),
        _ => CopySnapshot.IsPerNode(pod),
    };

    private bool IsUnaffected() => !_pods.Exists(run.Hits) || (ServesOnlyItsNode(_pods[0]) && !IsPreempted);

    private string? WhyUncertain(Finding? seen)
    {
        if (facts.Gaps.WhyNewPodsAreUnknown(workload, _pods, run) is { } unknown) return unknown;
        if (seen is null) return facts.Gaps.WhyRecoveryIsUnproven(workload, _pods.FindAll(run.Hits));
        if (!seen.Weakness.NeedsNode) return seen.Weakness.Doubt;

        var autoscaler = facts.Gaps.Autoscaler;
        var mayGetNode = autoscaler.Exists && NewPods.Where(CopySnapshot.IsUnplaced).All(pod => autoscaler.MayAddNodeFor(pod, run));
        return mayGetNode ? CopyGaps.NeedsNode : null;
    }

    /// <summary>Returns the worst need that is not met at rest, with the fault or after it.</summary>
    private Finding? FindShortage()
    {
        const string Lasting = "until somebody acts";
        var isBare = CopySnapshot.OwnerReferenceOf(_pods[0]) is null && !CopySnapshot.IsPerNode(_pods[0]);
        if (isBare && Own.Before > 0 && _pods.Exists(run.Hits))
            return new(Harm.Down, $"down {Lasting}", Weakness.OfBarePod(), IsLasting: true);

        // A budget can also lack the pods of another workload, which then has the finding.
        if (Own.After < Own.Before && FindUnmet(counts => counts.After) is var (need, after))
        {
            var weakness = new MissingPods(run, facts, run.After).Explain(workload, _pods);
            return new(Own.After == 0 ? Harm.Down : Harm.Degraded, Summary("degraded", need, after, Lasting), weakness, IsLasting: true);
        }

        if (Own.During < Own.Before && FindUnmet(counts => counts.During) is var (drained, during))
        {
            var weakness = new MissingPods(run, facts, run.During).Explain(workload, _pods);
            var summary = Summary("degraded", drained, during, "while the node is drained");
            return new(Own.During == 0 ? Harm.Outage : Harm.Degraded, summary, weakness);
        }

        return null;
    }

    /// <summary>Returns the need that is not met at the lowest point, before new pods have started.</summary>
    private Finding? FindOutage()
    {
        // A Job serves nobody while it runs.
        if (IsJob || Own.Lowest == Own.Before) return null;
        if (FindUnmet(counts => counts.Lowest) is not var (need, lowest)) return null;
        return new(Harm.Outage, Summary("down", need, lowest, _outages.Duration(need, _pods)), _outages.Explain(need, _pods));
    }

    private (Need Need, int Ready)? FindUnmet(Func<PodCounts, int> at)
    {
        foreach (var need in _needs)
        {
            var counts = Count(need);
            if (at(counts) < need.Pods && at(counts) < counts.Before) return (need, at(counts));
        }

        return null;
    }

    private PodCounts Count(Need need)
    {
        var before = need.PodsIn(run.Before).Where(run.Before.Serves).ToList();
        var lowest = before.Count(pod => run.Survives(pod) && !run.Starting.Contains(pod.Uid));

        // An eviction waits for as many new pods as a budget needs. A preemption does not.
        if (run.Fault.IsDrain && !before.Exists(run.IsPreempted))
        {
            var kept = need.Budget is null ? facts.Needs.KeptByBudgets(workload) : need.Pods;
            lowest = Math.Max(lowest, Math.Min(kept, before.Count));
        }

        var during = need.PodsIn(run.During).Count(run.During.Serves);
        var after = need.PodsIn(run.After).Count(run.After.Serves);
        return new PodCounts(before.Count, lowest, during, after);
    }

    private string Summary(string verb, Need need, int ready, string duration)
    {
        if (need.Budget is null && ready == 0) return $"down {duration}";
        var all = need.PodsIn(facts.Original).Count();
        var counted = Invariant($"{verb} to {ready} of {all} {(all == 1 ? "pod" : "pods")} {duration}");
        return need.IsGuess
            ? $"{counted}, which is too few if it needs a majority"
            : Invariant($"{counted}, and {(need.Budget is null ? "it" : "its budget")} needs {need.Pods}");
    }

    private WorkloadVerdict Harmed(Finding finding)
    {
        var verdict = Explained(Unharmed with { Harm = finding.Harm, Summary = finding.Summary }, finding.Weakness) with
        {
            After = finding.Harm == Harm.Down ? 0 : Own.During,
            Category = CategoryOf(finding),
            IsLasting = finding.IsLasting,
            ManagedBy = facts.ManagerOf(_pods[0]),
        };
        var hasNoPod = Own.Lowest == 0 && verdict.Category != CauseCategory.StopsUpgrade;
        return hasNoPod && finding.Weakness.Name != "control plane" ? WithDependents(verdict) : verdict;
    }

    private CauseCategory CategoryOf(Finding finding)
    {
        if (finding.Harm is Harm.BlocksDrain or Harm.WaitsForOperator) return CauseCategory.StopsUpgrade;
        if (finding.Weakness.Name == Weakness.NoBudget) return CauseCategory.NoBudget;
        if (finding.Weakness.Name == Weakness.OneReplica) return CauseCategory.SingleReplica;

        var hasReplicas = facts.ReplicasOf(workload) > 1 && !CopySnapshot.IsPerNode(_pods[0]);
        var hasBudget = facts.Needs.BudgetsOf(workload).Count > 0;
        return hasReplicas || hasBudget ? CauseCategory.BuiltToSurvive : CauseCategory.StaysDown;
    }

    /// <summary>A webhook or DNS without a ready pod takes others with it.</summary>
    private WorkloadVerdict WithDependents(WorkloadVerdict verdict)
    {
        var ofCluster = verdict with { Category = CauseCategory.AffectsCluster };
        if (CopyFacts.IsDns(_pods[0]))
            return ofCluster with { Cause = "The cluster's DNS fails, so no pod can resolve a name" };
        if (facts.Webhooks.FirstOrDefault(webhook => webhook.IsServedBy(_pods[0])) is not { } served) return verdict;

        var dependents = served.Dependents.Count;
        var reason = Invariant($"{verdict.Reason}. The new pods of {dependents} {(dependents == 1 ? "workload" : "workloads")} need it");
        if (served.Dependents.ContainsKey(workload))
        {
            reason += verdict.Harm == Harm.Down
                ? ", and so do its own"
                : ", and so do its own. So it stays down for good if a drain evicts its new pods before they are ready";
        }

        return ofCluster with { Cause = Weakness.CauseOf(served), Reason = reason };
    }

    private WorkloadVerdict NotJudged(string gap, Finding? seen)
    {
        var mayBlock = seen?.Harm == Harm.BlocksDrain;
        var shown = mayBlock ? $"It blocks the drain in the copy. {seen!.Weakness.Reason}" : WhereNewPodsGo();
        if (run.During.RefusalOf(workload) is { By: Refuser.Other } && mayBlock) shown = "It blocks the drain in the copy";
        return Unharmed with
        {
            Harm = Harm.NotJudged,
            Summary = "not judged",
            Weakness = gap,
            Reason = $"{gap}. {shown}".TrimEnd(' ', '.'),
            Category = mayBlock ? CauseCategory.StopsUpgrade : null,
        };
    }

    private string WhereNewPodsGo()
    {
        var made = NewPods.ToList();
        if (made.Count == 0 || made.Exists(run.During.LacksVolume)) return "";
        return made.Find(CopySnapshot.IsUnplaced) is { } pending
            ? $"A new pod would find no node: {PendingPods.SchedulerSays(pending, run.During)}"
            : $"A new pod would find room on {CopySnapshot.NodeOf(made[0])}";
    }

    /// <summary>Numbers of ready pods: before the fault, at the lowest point, at rest with the fault, and after it.</summary>
    private sealed record PodCounts(int Before, int Lowest, int During, int After);

    private sealed record Finding(Harm Harm, string Summary, Weakness Weakness, bool IsLasting = false);
}
