using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Simulated;
using static System.FormattableString;

namespace MiniKube.Testing.Host.Rehearsing;

/// <summary>Says what a fault has done to each workload. Pure.</summary>
internal sealed class Judge(Trial trial, CopyGaps gaps)
{
    /// <summary>Counts as a workload if it runs on the cluster's own nodes.</summary>
    public const string ControlPlane = "Control plane";

    private const string UntilSomebodyActs = "until somebody acts";

    private readonly Weaknesses _weaknesses = new(trial, gaps);
    private readonly Competition _competition = new(trial);

    /// <summary>The worst that any attempt has shown for each workload.</summary>
    public static List<WorkloadVerdict> Worst(IReadOnlyList<List<WorkloadVerdict>> attempts) =>
    [
        .. attempts.SelectMany(verdicts => verdicts).GroupBy(verdict => verdict.Workload, StringComparer.Ordinal).Select(all =>
            all.OrderByDescending(verdict => verdict.Harm).ThenBy(verdict => verdict.After).First() with
            {
                MayDiffer = all.Count() < attempts.Count || all.Any(v => v.MayDiffer) || all.DistinctBy(v => (v.Harm, v.After)).Count() > 1,
            }).Select(verdict => verdict is { Harm: Harm.Unharmed, MayDiffer: true } ? AtRisk(verdict) : verdict),
    ];

    public List<WorkloadVerdict> Verdicts() =>
    [
        .. trial.LosesControlPlane
            ? [Harmed(new(ControlPlane, Harm.Down, 1, 0, $"down {UntilSomebodyActs}"), Weaknesses.OfControlPlane())]
            : Array.Empty<WorkloadVerdict>(),
        .. trial.Before.Workloads
            .Where(pods => pods.Any(IsTouched) || _competition.Threatened.Contains(pods.Key) || gaps.Restless.Contains(pods.Key))
            .Select(pods => Verdict(pods.Key, [.. pods])),
    ];

    private static WorkloadVerdict AtRisk(WorkloadVerdict verdict) => verdict with { Harm = Harm.AtRisk, Summary = "at risk" };

    private static WorkloadVerdict Harmed(WorkloadVerdict verdict, Weakness weakness) =>
        verdict with { Weakness = weakness.Name, Reason = weakness.Reason, Advice = weakness.Advice };

    private bool IsTouched(Pod pod) => trial.IsPreempted(pod) || (trial.IsStruck(pod) && !(trial.Fault.IsDrain && Moment.IsPerNode(pod)));

    private WorkloadVerdict Verdict(string workload, List<Pod> pods)
    {
        var (before, during) = (pods.Count(trial.Before.Serves), Serving(trial.During, workload));
        var (threatened, isPreempted) = (_competition.Threatened, pods.Exists(trial.IsPreempted));
        var unharmed = new WorkloadVerdict(workload, Harm.Unharmed, before, during, "unharmed")
        {
            MayDiffer = threatened.Contains(workload) && (threatened.Count > 1 || !isPreempted),
        };
        var isExpected = Moment.IsPerNode(pods[0]) && !isPreempted
            && (during > 0 || before == 0 || pods[0].ControllerRef?.Kind != "DaemonSet");
        if (!gaps.Restless.Contains(workload) && (isExpected || !pods.Exists(IsTouched))) return unharmed;

        var replacements = trial.During.Workloads[workload].Where(pod => !trial.Before.PodsByUid.ContainsKey(pod.Uid)).ToList();
        var verdict = Observed(unharmed, pods) with { MayDiffer = unharmed.MayDiffer || replacements.Exists(_competition.HasLastRoom) };
        if (gaps.Hiding(workload, pods, trial.Before) is { } hiding) return NotJudged(hiding);
        if (before == 0 && verdict.Harm != Harm.BlocksDrain) return NotJudged("None of its pods was ready before the fault");
        if (gaps.Doubting(verdict, trial.Fault, pods.FindAll(IsTouched), replacements) is not { } doubt) return verdict;

        // An outage is certain, and only its end is in doubt.
        return verdict.Harm == Harm.Outage && verdict.After > 0
            ? verdict with { Reason = $"{verdict.Reason}. It may stay down. {doubt}" }
            : NotJudged(doubt);

        WorkloadVerdict NotJudged(string gap) => unharmed with
        {
            Harm = Harm.NotJudged,
            Summary = "not judged",
            Weakness = gap,
            Reason = $"{gap}. {(verdict.Harm == Harm.BlocksDrain ? verdict.Reason : Place(replacements))}".TrimEnd(' ', '.'),
        };
    }

    /// <summary>The verdict if the copy lacked nothing.</summary>
    private WorkloadVerdict Observed(WorkloadVerdict verdict, List<Pod> pods)
    {
        var (before, during, after) = (verdict.Before, verdict.After, Serving(trial.After, verdict.Workload));
        if (pods.Find(pod => trial.Blocked.ContainsKey(pod.Uid)) is { } blocked)
            return With(Harm.BlocksDrain, "blocks the drain", _weaknesses.OfBudget(blocked, verdict.Workload));
        if (trial.Fault.IsDrain && pods[0].ControllerRef is null)
            return With(Harm.Down, $"down {UntilSomebodyActs}", Weaknesses.OfBarePod()) with { After = 0 };
        if (Math.Min(during, after) < before)
        {
            var (left, until) = after < before ? (after, UntilSomebodyActs) : (during, "while the node is drained");
            var weakness = _weaknesses.OfMissingPods(verdict.Workload, pods, after < before ? trial.After : trial.During);
            return left > 0 ? With(Harm.Degraded, Invariant($"degraded to {left} of {before} pods {until}"), weakness)
                : With(after < before ? Harm.Down : Harm.Outage, $"down {until}", weakness);
        }

        return before == 0 || pods.Exists(pod => trial.Before.Serves(pod) && trial.Survives(pod)) || IsSpared(pods) ? verdict
            : With(Harm.Outage, OutageOf(pods), _weaknesses.OfOutage(pods));

        WorkloadVerdict With(Harm harm, string summary, Weakness weakness) =>
            Harmed(verdict with { Harm = harm, Summary = summary }, weakness with { Advice = weakness.Advice + OperatorOf(pods[0]) });
    }

    /// <summary>A Job serves nobody while it runs. A budget makes a drain wait for each replacement.</summary>
    private bool IsSpared(List<Pod> pods) => pods[0].ControllerRef?.Kind == "Job"
        || (trial.Fault.IsDrain && !pods.Exists(trial.IsPreempted) && trial.Before.Budgets.Exists(budget =>
            budget.Namespace == pods[0].Namespace && budget is { Spec.Selector: { } selector, Status.DesiredHealthy: > 0 }
            && Selector.From(selector).Matches(pods[0].Labels) && pods.Count > 1));

    private string OutageOf(List<Pod> pods)
    {
        var waits = pods.Where(pod => trial.Evictions.ContainsKey(pod.Uid)).Select(pod => trial.Evictions[pod.Uid]).ToList();
        return waits.Count == 0 ? "down until a new pod has started" : Math.Round(waits.Min().TotalMinutes) switch
        {
            <= 1 => "down for about a minute",
            var minutes => Invariant($"down for about {minutes:0} minutes"),
        };
    }

    private int Serving(Moment moment, string workload) =>
        moment.Workloads[workload].Count(pod => moment.Serves(pod) && _weaknesses.HeldVolume(pod, moment) is null);

    private string OperatorOf(Pod pod)
    {
        IKubeObject top = pod;
        for (var depth = 0; depth < 2 && trial.Before.OwnerOf(top) is { } owner; depth++) top = owner;
        if (top.ControllerRef is not { Kind: not ("Deployment" or "ReplicaSet" or "StatefulSet") } above) return "";
        var hasSiblings = trial.Before.Controlled[above.Uid].Count() > 1;
        return $" Make any change in {above.Kind} {above.Name}, which manages it"
            + (hasSiblings ? " together with others that may serve in its place." : ".");
    }

    private string Place(List<Pod> replacements) => replacements switch
    {
        _ when replacements is [] || replacements.Exists(trial.During.LacksVolume) => "",
        _ when replacements.Find(Moment.IsUnplaced) is { } pending =>
            $"A new pod would find no node: {Weaknesses.SchedulerSays(pending, trial.During)}",
        _ => $"A new pod would find room on {Moment.NodeOf(replacements[0])}",
    };
}
