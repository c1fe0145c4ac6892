using MiniKube.ControlPlane.Scheduler.Framework;

namespace MiniKube.ControlPlane.Scheduler.Preemption;

/// <summary>A node on which the pod would fit if these victims were evicted.</summary>
/// <param name="Victims">Sorted by importance, the most important first.</param>
/// <param name="Violations">How many of the victims are protected by a PodDisruptionBudget.</param>
/// <param name="Penalty">The highest <see cref="FailedEvictions.PenaltyOf"/> of the victims.</param>
public sealed record Candidate(string Node, IReadOnlyList<PodInfo> Victims, int Violations, (long Namespace, long Pod) Penalty);

/// <summary>Chooses the candidate whose preemption does the least harm.</summary>
public static class CandidateChoice
{
    /// <summary>The fewest violated budgets, then the lowest penalty, then the lowest maximum priority, then the lowest sum of priorities,
    /// then the fewest victims, then the candidate whose most important victims started last.</summary>
    public static Candidate Best(IReadOnlyList<Candidate> candidates) => candidates
        .OrderBy(c => c.Violations)
        .ThenBy(c => c.Penalty)
        .ThenBy(c => c.Victims.Count == 0 ? int.MinValue : c.Victims[0].Priority)
        .ThenBy(c => c.Victims.Sum(v => v.Priority + (long)int.MaxValue + 1))
        .ThenBy(c => c.Victims.Count)
        .ThenByDescending(EarliestStartOfTheHighest)
        .First();

    /// <summary>Sorts pods by priority and then by start time, the most important first.</summary>
    public static IEnumerable<PodInfo> ByImportance(IEnumerable<PodInfo> pods) =>
        pods.OrderByDescending(p => p.Priority).ThenBy(p => p.StartTime);

    private static DateTimeOffset EarliestStartOfTheHighest(Candidate candidate)
    {
        if (candidate.Victims.Count == 0) return DateTimeOffset.MaxValue;
        var highest = candidate.Victims[0].Priority;
        return candidate.Victims.Where(v => v.Priority == highest).Min(v => v.StartTime);
    }
}
