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
        return job.Spec?.Suspend == true ? plan.Stopping(active) : Manage(job, plan, count, pods, active, ends, now);
    }

    /// <summary>Pods that the Job no longer wants lose their finalizer before they are deleted, so that it does not count how they end.
    /// </summary>
    private JobPlan Stopping(Pod[] pods) =>
        this with { Release = [.. Release, .. pods.Where(JobPods.HasTrackingFinalizer)], Delete = pods };

    private static JobPlan Manage(Job job, JobPlan plan, JobCount count, IReadOnlyCollection<Pod> pods, Pod[] active, PodEndTimes ends,
        DateTimeOffset now)
    {
        var parallelism = job.Spec?.Parallelism ?? 1;
        var wanted = job.Spec?.Completions is { } completions
            ? Math.Min(completions - count.Succeeded - (count.Indexes?.Failed.Count ?? 0), parallelism)
            : count.Succeeded > 0
            ? active.Length
            : parallelism;
        if (JobPods.IsIndexed(job) && Surplus(job, active, now) is { Length: > 0 } surplus) return plan.Stopping(surplus);
        if (active.Length > wanted)
            return plan.Stopping([.. PodRanking.ForDeletion(active, active, now).Take(active.Length - Math.Max(0, wanted))]);
        var present = JobCount.WaitsForEnd(job) ? [.. pods.Where(p => !p.IsTerminal && !PodFailure.HasFailed(p))] : active;
        var missing = wanted - present.Length;
        if (missing <= 0) return plan;
        missing = Math.Min(missing, Burst);
        if (count.Indexes is { } failures) return Retry(job, plan, count, failures, present, missing, ends, now);
        if (RetryAt(pods, ends, now) is { } retry && retry > now)
            return plan with { CheckAgainAt = Earlier(plan.CheckAgainAt, retry) };
        return plan with
        {
            Create = JobPods.IsIndexed(job)
            ? new LazyPods<int>([.. FreeIndexes(job, count, present).Take(missing)], i => JobPods.Create(job, i))
            : Enumerable.Repeat(JobPods.Create(job, null), missing).ToList()
        };
    }

    /// <summary>Pods whose index is missing or out of range, and all but one of each other index.</summary>
    private static Pod[] Surplus(Job job, Pod[] active, DateTimeOffset now) =>
    [
        .. active.GroupBy(JobPods.IndexOf).SelectMany(same => !JobPods.IsInRange(job, same.Key) ? same
            : same.Count() > 1 ? PodRanking.ForDeletion([.. same], active, now).SkipLast(1) : []),
    ];

    /// <summary>Each index has its own back-off, which does not delay others.</summary>
    private static JobPlan Retry(Job job, JobPlan plan, JobCount count, IndexFailures failures, Pod[] present, int missing,
        PodEndTimes ends, DateTimeOffset now)
    {
        var (create, checkAgainAt) = (new List<int>(), plan.CheckAgainAt);
        foreach (var index in FreeIndexes(job, count, present).Where(i => !failures.Failed.Contains(i)))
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

    private static IEnumerable<int> FreeIndexes(Job job, JobCount count, Pod[] present)
    {
        var taken = present.Select(JobPods.IndexOf).ToHashSet();
        return Enumerable.Range(0, job.Spec?.Completions ?? 0).Where(i => !count.Completed.Contains(i) && !taken.Contains(i));
    }

    /// <summary>
    /// After failures, even ignored ones, the next pod is delayed by 10 s, 20 s, 40 s and so on, up to 10 minutes.
    /// A success resets the delay.
    /// </summary>
    private static DateTimeOffset? RetryAt(IReadOnlyCollection<Pod> pods, PodEndTimes ends, DateTimeOffset now)
    {
        var success = pods.Where(p => p.Phase == "Succeeded").Select(p => ends.Of(p, now)).DefaultIfEmpty(DateTimeOffset.MinValue).Max();
        DateTimeOffset[] failures =
            [.. pods.Where(p => p.Phase == "Failed").Select(p => ends.Of(p, now)).Where(at => at > success)];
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
        if (!over)
        {
            var plan = new JobPlan { Status = status, Release = count.Release, Events = events };
            return !settled ? plan : verdict.Success ? plan.Stopping(active) : plan with { Delete = active };
        }
        status = With(status, verdict.Success ? "Complete" : "Failed", "True", verdict.Reason, verdict.Message, now);
        // A suspended Job has no start time, and another controller manager's clock can be ahead. The API server refuses both.
        var start = (status.StartTime ?? job.Status?.StartTime)?.Value ?? now;
        status = status with { StartTime = start };
        if (verdict.Success) status = status with { CompletionTime = start > now ? start : now };
        if (verdict.Success && status.Succeeded > job.Spec?.Completions)
            events = [.. events, ("Warning", "TooManySucceededPods", "Too many succeeded pods running after completion count reached")];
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
