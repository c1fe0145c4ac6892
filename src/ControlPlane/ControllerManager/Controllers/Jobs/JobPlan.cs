using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Controllers.Pods;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Jobs;

/// <summary>The next step of a Job, in this order: write the status, remove finalizers, delete pods, create pods.</summary>
public sealed record JobPlan
{
    /// <summary>The maximum number of pods that are created at once. A Job can ask for two billion.</summary>
    private const int Burst = 500;
    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(10);

    public required JobStatus Status { get; init; }

    public IReadOnlyList<Pod> Release { get; init; } = [];

    public IReadOnlyList<Pod> Delete { get; init; } = [];

    public IReadOnlyList<Pod> Create { get; init; } = [];

    /// <summary>The type, reason and message of events to record after the status was written.</summary>
    public IReadOnlyList<(string Type, string Reason, string Message)> Events { get; init; } = [];

    public DateTimeOffset? CheckAgainAt { get; init; }

    /// <param name="pods">The pods of the Job.</param>
    /// <param name="settled">Whether the pods include everything that was created and deleted so far. If not, the plan creates and deletes
    /// nothing.</param>
    public static JobPlan For(Job job, IReadOnlyCollection<Pod> pods, PodEndTimes ends, bool settled, DateTimeOffset now)
    {
        if (JobVerdict.IsFinished(job.Status))
            return new JobPlan { Status = job.Status!, Release = [.. pods.Where(p => p.HasFinalizer(JobPods.TrackingFinalizer))] };
        var count = JobCount.Of(job, pods);
        Pod[] active = [.. pods.Where(p => p.IsActive)];
        var status = WithCounts(job, count.Status, pods, active);
        var (suspended, events) = WithSuspension(job, status, now);
        status = suspended;
        if (JobVerdict.For(job with { Status = status }, count, pods, active, now) is { } verdict)
            return Finish(job, status, count, verdict, pods, active, events, settled, now);
        var plan = new JobPlan
        {
            Status = status,
            Release = count.Release,
            Events = events,
            CheckAgainAt = JobVerdict.Deadline(job with { Status = status }),
        };
        if (!settled || job.IsBeingDeleted) return plan;
        return job.Spec?.Suspend == true ? plan with { Delete = active } : Manage(job, plan, count, pods, active, ends, now);
    }

    private static JobPlan Manage(Job job, JobPlan plan, JobCount count, IReadOnlyCollection<Pod> pods, Pod[] active, PodEndTimes ends,
        DateTimeOffset now)
    {
        var parallelism = job.Spec?.Parallelism ?? 1;
        var wanted = job.Spec?.Completions is { } completions
            ? Math.Min(completions - count.Succeeded - (count.Indexes?.Failed.Count ?? 0), parallelism)
            : count.Succeeded > 0
            ? active.Length
            : parallelism;
        if (active.Length > wanted)
            return plan with { Delete = [.. PodRanking.ForDeletion(active, active, now).Take(active.Length - Math.Max(0, wanted))] };
        var missing = wanted - active.Length;
        if (JobCount.WaitsForEnd(job)) missing -= pods.Count(p => p.IsBeingDeleted && !p.IsTerminal);
        if (missing <= 0) return plan;
        missing = Math.Min(missing, Burst);
        if (count.Indexes is { } failures) return Retry(job, plan, count, failures, active, missing, ends, now);
        if (RetryAt(job, pods, ends, now) is { } retry && retry > now)
            return plan with { CheckAgainAt = Earlier(plan.CheckAgainAt, retry) };
        return plan with
        {
            Create = JobPods.IsIndexed(job)
            ? new LazyPods<int>([.. FreeIndexes(job, count, active).Take(missing)], i => JobPods.Create(job, i))
            : Enumerable.Repeat(JobPods.Create(job, null), missing).ToList()
        };
    }

    /// <summary>Each index has its own back-off, which does not delay others.</summary>
    private static JobPlan Retry(Job job, JobPlan plan, JobCount count, IndexFailures failures, Pod[] active, int missing,
        PodEndTimes ends, DateTimeOffset now)
    {
        var (create, checkAgainAt) = (new List<int>(), plan.CheckAgainAt);
        foreach (var index in FreeIndexes(job, count, active).Where(i => !failures.Failed.Contains(i)))
        {
            if (create.Count == missing) break;
            if (failures.RetryAt(index, (pod, n) => ends.Of(pod, now).Plus(Pause(n))) is { } at && at > now)
                checkAgainAt = Earlier(checkAgainAt, at);
            else create.Add(index);
        }
        var pods = new LazyPods<int>(create, index => failures.Remember(JobPods.Create(job, index), index));
        return plan with { Create = pods, CheckAgainAt = checkAgainAt };
    }

    private static DateTimeOffset Earlier(DateTimeOffset? a, DateTimeOffset b) => a < b ? a.Value : b;

    private static IEnumerable<int> FreeIndexes(Job job, JobCount count, Pod[] active)
    {
        var taken = active.Select(JobPods.IndexOf).ToHashSet();
        return Enumerable.Range(0, job.Spec?.Completions ?? 0).Where(i => !count.Completed.Contains(i) && !taken.Contains(i));
    }

    /// <summary>
    /// After failures, the next pod is delayed by 10 s, 20 s, 40 s and so on, up to 10 minutes. A success resets the delay.
    /// </summary>
    private static DateTimeOffset? RetryAt(Job job, IReadOnlyCollection<Pod> pods, PodEndTimes ends, DateTimeOffset now)
    {
        var success = pods.Where(p => p.Phase == "Succeeded").Select(p => ends.Of(p, now)).DefaultIfEmpty(DateTimeOffset.MinValue).Max();
        DateTimeOffset[] failures = [.. pods.Where(p => p.Phase == "Failed" && PodFailure.Of(job, p).Action != PodFailure.Ignore)
            .Select(p => ends.Of(p, now))
            .Where(at => at > success)];
        if (failures.Length == 0) return null;
        return failures.Max().Plus(Pause(failures.Length));
    }

    private static TimeSpan Pause(int failures)
    {
        var pause = FirstPause * Math.Pow(2, Math.Min(failures - 1, 10));
        return pause < LongestPause ? pause : LongestPause;
    }

    private static JobStatus WithCounts(Job job, JobStatus status, IReadOnlyCollection<Pod> pods, Pod[] active) => status with
    {
        Active = active.Length == 0 ? null : active.Length,
        Ready = active.Count(p => p.IsReady),
        Terminating = pods.Count(p => p.IsBeingDeleted && !p.IsTerminal),
    };

    private static (JobStatus Status, IReadOnlyList<(string, string, string)> Events) WithSuspension(Job job, JobStatus status,
        DateTimeOffset now)
    {
        var known = status.Conditions?.FirstOrDefault(c => c.Type == "Suspended");
        if (job.Spec?.Suspend == true)
        {
            if (known?.Status == "True") return (status, []);
            return (With(status, "Suspended", "True", "JobSuspended", "Job suspended", now) with { StartTime = null },
                [("Normal", "Suspended", "Job suspended")]);
        }
        if (known?.Status == "True")
            return (With(status, "Suspended", "False", "JobResumed", "Job resumed", now) with { StartTime = now },
                [("Normal", "Resumed", "Job resumed")]);
        return (status with { StartTime = status.StartTime ?? now }, []);
    }

    /// <summary>Records the outcome and stops the remaining pods. The Job is finished when no pod is running and all are counted.</summary>
    private static JobPlan Finish(Job job, JobStatus status, JobCount count, JobVerdict verdict, IReadOnlyCollection<Pod> pods,
        Pod[] active, IReadOnlyList<(string, string, string)> events, bool settled, DateTimeOffset now)
    {
        status = With(status, verdict.Success ? "SuccessCriteriaMet" : "FailureTarget", "True", verdict.Reason, verdict.Message, now);
        var over = active.Length == 0 && !pods.Any(p => p.IsBeingDeleted && !p.IsTerminal) && count.IsSettled
            && pods.All(p => !p.HasFinalizer(JobPods.TrackingFinalizer));
        if (!over) return new JobPlan { Status = status, Release = count.Release, Delete = settled ? active : [], Events = events };
        status = With(status, verdict.Success ? "Complete" : "Failed", "True", verdict.Reason, verdict.Message, now);
        // A suspended Job has no start time, and another controller manager's clock can be ahead. The API server refuses both.
        var start = (status.StartTime ?? job.Status?.StartTime)?.Value ?? now;
        status = status with { StartTime = start };
        if (verdict.Success) status = status with { CompletionTime = start > now ? start : now };
        return new JobPlan
        {
            Status = status,
            Events = [.. events, verdict.Success ? ("Normal", "Completed", "Job completed") : ("Warning", verdict.Reason, verdict.Message)],
        };
    }

    private static JobStatus With(JobStatus status, string type, string value, string reason, string message, DateTimeOffset now)
    {
        if (status.Conditions?.Any(c => c.Type == type && c.Status == value && c.Reason == reason) == true) return status;
        var condition = new JobCondition
        {
            Type = type,
            Status = value,
            Reason = reason,
            Message = message,
            LastProbeTime = now,
            LastTransitionTime = now,
        };
        return status with { Conditions = [.. (status.Conditions ?? []).Where(c => c.Type != type), condition] };
    }
}
