using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using static System.FormattableString;

namespace MiniKube.Testing.Host.Rehearsing.Judging;

/// <summary>Explains why a workload falls below its need until new pods have started, and says for how long. Pure.</summary>
internal sealed class Outages(FaultRun run, CopyFacts facts)
{
    /// <param name="pods">The workload's pods before the fault.</param>
    public Weakness Explain(Need need, List<Pod> pods)
    {
        var victim = pods.Find(run.IsPreempted);
        var isSingle = need.Budget is null && facts.Original.Workloads[need.Workload].Count(facts.Original.Serves) == 1;
        if (isSingle) return ExplainSingle(pods[0], need.Workload, victim);
        if (victim is not null)
        {
            return new("preempted", "Pods that others preempt", $"A pod of higher priority preempts it on {CopySnapshot.NodeOf(victim)}",
                "Add a node, or give it a higher priority.");
        }

        if (facts.SharesDisk(pods[0]))
        {
            return new("shared disk", "Replicas that share a ReadWriteOnce disk", "Its pods share a disk, so they run on one node",
                MissingPods.SharedDiskAdvice);
        }

        return run.Fault.IsDrain ? ExplainDrain(need, pods[0]) : ExplainLoss(need, pods[0]);
    }

    /// <summary>Such as <c>for about 6 minutes</c>.</summary>
    public string Duration(Need need, List<Pod> pods)
    {
        if (run.Before.LacksController(pods[0])) return "until its operator acts";
        var waits = pods.Where(pod => run.Evictions.ContainsKey(pod.Uid)).Select(pod => run.Evictions[pod.Uid]).ToList();
        if (waits.Count == 0) return "until a new pod has started";

        var eviction = need.Pods == 1 ? waits.Min() : waits.Max();
        var minutes = Math.Round((eviction + facts.StartTimes.GetValueOrDefault(need.Workload)).TotalMinutes);
        return minutes <= 1 ? "for about a minute" : Invariant($"for about {minutes:0} minutes");
    }

    private Weakness ExplainSingle(Pod pod, string workload, Pod? victim)
    {
        var reason = victim is null ? "It has only one ready pod" : $"Its only ready pod is preempted on {CopySnapshot.NodeOf(victim)}";
        var advice = "Run two replicas, spread over nodes and zones, with a budget of maxUnavailable: 1.";
        if (facts.SharesDisk(pod)) advice = $"A second replica could not attach its disk. {MissingPods.SharedDiskAdvice}";
        else if (facts.ReplicasOf(workload) > 1) advice = "Fix its pods that are not ready.";
        return new(Weakness.OneReplica, "Single replicas", reason, advice);
    }

    private Weakness ExplainDrain(Need need, Pod pod)
    {
        var workload = need.Workload;
        var start = facts.StartTimes.TryGetValue(workload, out var known)
            ? Invariant($"Its pods took {known.TotalSeconds:0} seconds to start")
            : Invariant($"Its pods are assumed to take {StartingPods.UsualStart.TotalSeconds:0} seconds to start");
        var hasBudget = facts.Needs.BudgetsOf(workload).Count > 0;
        var advice = hasBudget
            ? Invariant($"Replace its budget by one that selects only its pods and keeps at least {need.Pods} of them ready.")
            : "Give it a PodDisruptionBudget with maxUnavailable: 1.";
        if (run.Before.LacksController(pod) && !hasBudget) advice = "Give it a PodDisruptionBudget whose minAvailable leaves one pod free.";
        if (need.IsGuess && facts.Needs.BudgetsOf(workload).Exists(facts.Needs.IsOperators))
            advice = "If it needs no majority, state its need with --need. Otherwise let its operator make a stricter budget.";

        // A budget would wait forever for a new pod that cannot start.
        if (new MissingPods(run, facts, run.During).ExplainNewPods(workload) is { } obstacle)
            advice = $"First let its new pods start during a drain: {obstacle.Advice} {advice}";
        var wait = hasBudget ? "its budget lets a drain go on without enough of them" : "no budget makes a drain wait for them";
        return new(Weakness.NoBudget, "Replicas that no budget protects", $"{start}, and {wait}", advice);
    }

    /// <summary>Spreading is only advised if an even spread over the nodes or zones that the pods may use would be enough.</summary>
    private Weakness ExplainLoss(Need need, Pod pod)
    {
        var ready = need.PodsIn(run.Before).Where(run.Before.Serves).ToList();
        var lost = ready.FindAll(run.IsOnFailedNode);
        var nodes = string.Join(", ", lost.Select(CopySnapshot.NodeOf).Distinct().Order(StringComparer.Ordinal));
        var reason = lost.Count == ready.Count
            ? $"All its ready pods are on {nodes}"
            : Invariant($"{lost.Count} of its {ready.Count} ready pods {(lost.Count == 1 ? "is" : "are")} on {nodes}");
        if (need.Pods >= ready.Count)
        {
            return new("no spare pod", "Replicas without a spare", $"{reason}, and it needs all of them",
                "Run one more replica than it needs.");
        }

        var (label, unit) = run.Fault.Nodes.Count > 1 ? (WellKnownLabels.Zone, "zone") : (WellKnownLabels.Hostname, "node");
        var places = run.Before.Nodes.Values
            .Where(node => node.IsReady && pod.Spec!.Selects(node))
            .Where(node => pod.Spec!.Tolerations.FirstUntolerated(node.Spec?.Taints, Taints.NoSchedule, Taints.NoExecute) is null)
            .DistinctBy(node => node.Labels.GetValueOrDefault(label, node.Name))
            .Count();
        var lostIfEven = (int)Math.Ceiling((double)ready.Count / Math.Max(1, places));
        if (ready.Count - lostIfEven >= need.Pods)
        {
            return new(Weakness.Together, "Replicas that are lost together", reason,
                "Add topologySpreadConstraints for kubernetes.io/hostname and topology.kubernetes.io/zone, with nodeTaintsPolicy: Honor.");
        }

        var orBudget = need.Budget is null ? "" : ", or let its budget need fewer pods";
        var usable = places == 1 ? $"one {unit}" : Invariant($"{places} {unit}s");
        return new("too few places", "Replicas with too few nodes or zones",
            $"{reason}. It can use only {usable}, so no spread is enough", $"Give it more {unit}s{orBudget}.");
    }
}
