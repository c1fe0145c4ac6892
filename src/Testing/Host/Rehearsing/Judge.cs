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
    private readonly Weaknesses _weaknesses = new(trial, gaps);

    /// <summary>The workloads of which a pod has been preempted, or could have been.</summary>
    private readonly HashSet<string> _threatened = [.. trial.Before.Pods.Where(trial.CouldBePreempted).Select(trial.Before.WorkloadOf)];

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
        .. trial.Before.Workloads.Where(pods => pods.Any(IsTouched) || _threatened.Contains(pods.Key))
            .Select(pods => Verdict(pods.Key, [.. pods])),
    ];

    private static WorkloadVerdict AtRisk(WorkloadVerdict verdict) => verdict with { Harm = Harm.AtRisk, Summary = "at risk" };

    private bool IsTouched(Pod pod) => trial.IsPreempted(pod) || (trial.IsStruck(pod) && !(trial.Fault.IsDrain && Moment.IsPerNode(pod)));

    private WorkloadVerdict Verdict(string workload, List<Pod> pods)
    {
        var (before, during) = (pods.Count(trial.Before.Serves), Serving(trial.During, workload));
        var unharmed = new WorkloadVerdict(workload, Harm.Unharmed, before, during, "unharmed")
        {
            MayDiffer = _threatened.Contains(workload) && (_threatened.Count > 1 || !pods.Exists(trial.IsPreempted)),
        };
        if (!pods.Exists(IsTouched) || (Moment.IsPerNode(pods[0]) && !pods.Exists(trial.IsPreempted))) return unharmed;
        var replacements = trial.During.Workloads[workload].Where(pod => !trial.Before.PodsByUid.ContainsKey(pod.Uid)).ToList();
        var verdict = Observed(unharmed, pods) with { MayDiffer = unharmed.MayDiffer || replacements.Exists(trial.HasLastRoom) };
        var gap = gaps.Hiding(workload, pods, trial.Before) ?? (before == 0 && verdict.Harm != Harm.BlocksDrain
            ? "None of its pods was ready before the fault"
            : gaps.Doubting(verdict, trial.Fault, pods.FindAll(IsTouched), replacements));
        return gap is null ? verdict : unharmed with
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
            return With(Harm.Down, "down until somebody acts", Weaknesses.OfBarePod()) with { After = 0 };
        if (Math.Min(during, after) < before)
        {
            var (left, until) = after < before ? (after, "until somebody acts") : (during, "while the node is drained");
            var weakness = _weaknesses.OfMissingPods(verdict.Workload, pods, after < before ? trial.After : trial.During);
            return left > 0 ? With(Harm.Degraded, Invariant($"degraded to {left} of {before} pods {until}"), weakness)
                : With(after < before ? Harm.Down : Harm.Outage, $"down {until}", weakness);
        }

        return before == 0 || pods.Exists(pod => trial.Before.Serves(pod) && trial.Survives(pod)) || IsSpared(pods) ? verdict
            : With(Harm.Outage, OutageOf(pods), _weaknesses.OfOutage(pods));

        WorkloadVerdict With(Harm harm, string summary, Weakness weakness) => verdict with
        {
            Harm = harm,
            Summary = summary,
            Weakness = weakness.Name,
            Reason = weakness.Reason,
            Advice = weakness.Advice + OperatorOf(pods[0]),
        };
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
        var hasSiblings = trial.Before.Owners.Values.Count(other => other.ControllerRef?.Uid == above.Uid) > 1;
        return $" Make any change in {above.Kind} {above.Name}, which manages it"
            + (hasSiblings ? " together with others that may serve in its place." : ".");
    }

    private string Place(List<Pod> replacements) => replacements switch
    {
        _ when replacements is [] || replacements.Exists(trial.During.LacksVolume) => "",
        _ when replacements.Find(Moment.IsUnplaced) is { } pending => $"A new pod would find no node: {Weaknesses.SchedulerSays(pending)}",
        _ => $"A new pod would find room on {Moment.NodeOf(replacements[0])}",
    };
}
