using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Preemption;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.ControlPlane.Scheduler.Plugins.Preemption;

/// <summary>Evicts pods of lower priority from the node where that does the least harm.</summary>
public sealed class DefaultPreemption(PluginContext context) : IPostFilterPlugin
{
    public const string PluginName = "DefaultPreemption";
    private const string NotHelpful = "Preemption is not helpful for scheduling";
    private const string NoVictims = "No preemption victims found for incoming pod";

    private readonly PreemptionArguments _arguments = context.ArgumentsOf(PluginName, PreemptionArguments.Default);
    private int _start;

    public string Name => PluginName;

    public async ValueTask<PostFilterResult> PostFilterAsync(CycleState state, PodInfo pod, FilterDiagnosis diagnosis,
        CancellationToken cancellationToken)
    {
        if (WhyNotEligible(pod, diagnosis) is { } why) return Refused($"not eligible due to {why}.", null);
        var answers = new FilterDiagnosis(diagnosis.Snapshot) { Absent = PluginStatus.Unresolvable(NotHelpful) };
        var candidates = Candidates(state, pod,
            [.. diagnosis.Snapshot.Nodes.Where(n => diagnosis.For(n.Name).Code == PluginCode.Unschedulable)], answers);
        if (candidates.Count == 0) return Refused(answers.Describe(), "");
        if (context.Extenders is { } extenders)
        {
            var (accepted, fault) = await extenders.PreemptAsync(pod, candidates, diagnosis.Snapshot, cancellationToken);
            if (accepted.Count == 0) return Refused(fault?.Message ?? "no candidate node for preemption", null);
            candidates = accepted.ConvertAll(c => c with { Penalty = c.Victims.Max(context.Preemption.Failures.PenaltyOf) });
        }

        var best = CandidateChoice.Best(candidates);
        var evictions = context.Preemption.EvictAsync(best.Victims, pod, best.Node, cancellationToken);

        // As in Kubernetes, other pods keep their nominations if all victims were already terminating.
        var withdrawals = best.Victims.All(v => v.IsBeingDeleted) ? Task.CompletedTask : DisplaceAsync(pod, best.Node, cancellationToken);
        var found = $"preemption: found a potential placement for pod on node {best.Node}, preempting {best.Victims.Count} victims";
        return new PostFilterResult(PluginStatus.Success with { Reasons = [found] }, best.Node, Task.WhenAll(evictions, withdrawals));
    }

    private static PostFilterResult Refused(string message, string? nominated) =>
        new(PluginStatus.Unschedulable($"preemption: {message}"), nominated);

    private string? WhyNotEligible(PodInfo pod, FilterDiagnosis diagnosis)
    {
        if (pod.Spec.PreemptionPolicy == "Never") return "preemptionPolicy=Never";
        if (context.Nominated.NodeOf(pod.Uid) is not { } nominated) return null;
        if (diagnosis.For(nominated).Code == PluginCode.UnschedulableAndUnresolvable) return null;
        var leaving = diagnosis.Snapshot.Get(nominated)?.Pods.Any(p => p.Priority < pod.Priority && p.IsPreempted) == true;
        return leaving ? "a terminating pod on the nominated node" : null;
    }

    /// <summary>Stops when there are enough candidates and one has no violation or penalty. Starts where the last search ended.</summary>
    private List<Candidate> Candidates(CycleState state, PodInfo pod, IReadOnlyList<NodeInfo> nodes, FilterDiagnosis answers)
    {
        var found = new List<Candidate>();
        var (tried, hasGoodOne) = (0, false);
        for (; tried < nodes.Count && (!hasGoodOne || found.Count < _arguments.Enough(nodes.Count)); tried++)
        {
            var node = nodes[(_start + tried) % nodes.Count];
            var (candidate, status) = Try(state, pod, node);
            if (candidate is not null) found.Add(candidate);
            else answers.Reject(node.Name, status);
            hasGoodOne |= candidate is { Violations: 0, Penalty: (0, 0) };
        }

        if (nodes.Count > 0) _start = (_start + tried) % nodes.Count;
        return found;
    }

    /// <summary>
    /// Finds a small set of victims: removes all pods of lower priority, and then adds those back that still fit, the most important first.
    /// Pods that a budget protects come before all others, followed by those with a penalty for a failed eviction.
    /// </summary>
    private (Candidate? Candidate, PluginStatus Status) Try(CycleState state, PodInfo pod, NodeInfo node)
    {
        var lower = CandidateChoice.ByImportance(node.Pods.Where(p => p.Priority < pod.Priority)).ToList();
        if (lower.Count == 0) return (null, PluginStatus.Unresolvable(NoVictims));
        var profile = context.Profile();
        var emptied = lower.Aggregate(node, (info, victim) => info.Without(victim.Uid));
        var status = FilterRunner.RunWithNominated(profile, state, pod, emptied, context.Nominated);
        if (!status.IsSuccess) return (null, status);
        var (violating, free) = DisruptionBudgets.Split(lower, context.Preemption.Budgets);
        var budgeted = violating.ToHashSet();
        var victims = new List<PodInfo>();
        var violations = 0;
        var ordered = violating.Concat(free).OrderByDescending(budgeted.Contains).ThenByDescending(context.Preemption.Failures.PenaltyOf);
        foreach (var candidate in ordered)
        {
            var with = emptied.With(candidate);
            if (FilterRunner.RunWithNominated(profile, state, pod, with, context.Nominated).IsSuccess)
            {
                emptied = with;
                continue;
            }

            victims.Add(candidate);
            if (budgeted.Contains(candidate)) violations++;
        }

        // The pod fits as far as the plugins know, so an extender has rejected the node.
        if (victims.Count == 0) return (null, PluginStatus.Unresolvable(NoVictims));
        var penalty = victims.Max(context.Preemption.Failures.PenaltyOf);
        return (new Candidate(node.Name, [.. CandidateChoice.ByImportance(victims)], violations, penalty), status);
    }

    // Pods of lower priority lose their nomination for this node.
    private Task DisplaceAsync(PodInfo pod, string node, CancellationToken cancellationToken)
    {
        var others = context.Nominated.On(node).Where(n => n.Priority < pod.Priority).ToList();
        foreach (var other in others) context.Nominated.Remove(other.Uid);
        return Task.WhenAll(others.Select(other => context.Preemption.WithdrawAsync(other, cancellationToken)));
    }
}
