using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Controllers.Pods;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Jobs;

/// <summary>The pods that a running Job stops or starts, to have as many as it wants. It does only one of the two at a time.</summary>
/// <param name="RetryAt">When the back-off of a missing pod ends.</param>
internal sealed record JobScaling(IReadOnlyList<Pod> Stop, IReadOnlyList<Pod> Create, DateTimeOffset? RetryAt = null)
{
    /// <summary>The most pods that are created or stopped at once. A Job can ask for two billion.</summary>
    private const int MaxPerReconcile = 500;

    public static JobScaling None { get; } = new([], []);

    public static JobScaling For(Job job, IReadOnlyCollection<Pod> pods, JobCount count, JobBackoff backoff, PodEndTimes ends,
        DateTimeOffset now)
    {
        var active = pods.Where(p => p.IsActive).ToList();
        if (job.Spec?.Suspend == true) return new JobScaling(active, []);

        var wanted = WantedActive(job, count, active.Count);
        var surplus = Surplus(job, active, active.Count - wanted);
        if (surplus.Count > 0) return new JobScaling([.. surplus.Take(MaxPerReconcile)], []);

        var present = PodFailure.WaitsForEnd(job) ? pods.Where(p => !p.IsTerminal).ToList() : active;
        var missing = Math.Min(wanted - present.Count, MaxPerReconcile);
        if (missing <= 0) return None;
        if (count.Indexes is null && backoff.EndsAt > now) return new JobScaling([], [], backoff.EndsAt);
        if (!JobPods.IsIndexed(job)) return new JobScaling([], [.. Enumerable.Repeat(JobPods.Create(job, null), missing)]);

        var indexes = PendingIndexes(job, count, present).Take(missing).ToList();
        if (count.Indexes is not { } failures) return new JobScaling([], new LazyPods<int>(indexes, index => JobPods.Create(job, index)));

        // An index that waits for its back-off keeps its place, so no later index starts instead.
        var due = indexes.FindAll(index => failures.BackoffOf(index, ends, now).EndsAt <= now);
        var retryAt = indexes.Except(due).Min(index => (DateTimeOffset?)failures.BackoffOf(index, ends, now).EndsAt);
        return new JobScaling([], new LazyPods<int>(due, index => failures.Annotate(JobPods.Create(job, index), index)), retryAt);
    }

    private static int WantedActive(Job job, JobCount count, int active)
    {
        var parallelism = job.Spec?.Parallelism ?? 1;
        if (job.Spec?.Completions is { } completions) return Math.Max(0, Math.Min(completions - count.Succeeded, parallelism));
        // Without a number of completions, the first success lets the other pods finish, and starts no more.
        return count.Succeeded > 0 ? active : parallelism;
    }

    /// <summary>The pods without a valid index, all but one of each index, and as many others as needed to reach the number.</summary>
    private static List<Pod> Surplus(Job job, List<Pod> active, int atLeast)
    {
        List<Pod> surplus = [];
        if (JobPods.IsIndexed(job))
        {
            foreach (var same in active.GroupBy(JobPods.IndexOf))
                surplus.AddRange(JobPods.IsValid(job, same.First()) ? LeastAdvancedFirst(same).SkipLast(1) : same);
        }

        if (surplus.Count >= atLeast) return surplus;
        var others = active.ExceptBy(surplus.Select(p => p.Uid), p => p.Uid);
        return [.. surplus, .. LeastAdvancedFirst(others).Take(atLeast - surplus.Count)];
    }

    /// <summary>In contrast to ReplicaSets, Jobs ignore the deletion cost and the node, and compare times exactly.</summary>
    private static IEnumerable<Pod> LeastAdvancedFirst(IEnumerable<Pod> pods) => pods
        .OrderBy(p => p.Spec?.NodeName is { Length: > 0 })
        .ThenBy(p => p.Phase switch { PodPhase.Running => 2, "Unknown" => 1, _ => 0 })
        .ThenBy(p => p.IsReady)
        .ThenByDescending(p => (p.IsReady ? p.Condition("Ready")!.LastTransitionTime?.Value : null) ?? DateTimeOffset.MaxValue)
        .ThenByDescending(p => p.Restarts)
        .ThenByDescending(p => JobPods.SidecarStatuses(p).Max(c => (int?)c.RestartCount) ?? 0)
        .ThenByDescending(p => p.Metadata?.CreationTimestamp?.Value)
        .ThenBy(JobPods.IndexOf);

    private static IEnumerable<int> PendingIndexes(Job job, JobCount count, List<Pod> present)
    {
        var taken = present.Select(JobPods.IndexOf).ToHashSet();
        return Enumerable.Range(0, job.Spec?.Completions ?? 0)
            .Where(index => !taken.Contains(index) && !count.Completed.Contains(index))
            .Where(index => count.Indexes?.Failed.Contains(index) != true);
    }
}
