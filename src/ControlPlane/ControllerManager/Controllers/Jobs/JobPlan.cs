using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Controllers;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Jobs;

/// <summary>The next step of a Job, in this order: write the status, remove finalizers, delete pods, create pods.</summary>
public sealed record JobPlan
{
    public required JobStatus Status { get; init; }

    public IReadOnlyList<Pod> Release { get; init; } = [];

    public IReadOnlyList<Pod> Delete { get; init; } = [];

    public IReadOnlyList<Pod> Create { get; init; } = [];

    /// <summary>The type, reason and message of events to record after the status was written.</summary>
    public IReadOnlyList<(string Type, string Reason, string Message)> Events { get; init; } = [];

    /// <summary>The back-off for the next plan, if the status of this one was written.</summary>
    public JobBackoff Backoff { get; init; }

    public DateTimeOffset? CheckAgainAt { get; init; }

    /// <param name="pods">The pods of the Job.</param>
    /// <param name="settled">Whether the pods include everything that was created and deleted so far. If not, the plan creates and deletes
    /// nothing.</param>
    /// <param name="backoff">The back-off from the previous plan.</param>
    public static JobPlan For(Job job, IReadOnlyCollection<Pod> pods, PodEndTimes ends, bool settled, DateTimeOffset now,
        JobBackoff backoff = default)
    {
        if (JobVerdict.IsFinished(job.Status))
            return new JobPlan { Status = job.Status!, Release = [.. pods.Where(p => p.HasFinalizer(JobPods.TrackingFinalizer))] };

        // 1. Count the pods that have ended.
        var storedStatus = job.Status;
        var storedBackoff = backoff;
        job = job with { Status = WithRunningPods(job, pods, now) };
        var count = JobCount.Of(job, pods);
        backoff = backoff.With([.. count.NewSucceeded.Select(p => ends.Of(p, now))], [.. count.NewFailed.Select(p => ends.Of(p, now))]);

        // 2. End the Job if a limit or a policy says so.
        if (JobVerdict.For(job, count, pods, now) is { } verdict) return Finish(job, pods, count, verdict, settled, now);

        // 3. Stop or start pods. The Job is complete if it has enough successes and none are left running.
        var isManaged = settled && !job.IsBeingDeleted;
        var scaling = isManaged ? JobScaling.For(job, pods, count, backoff, ends, now) : JobScaling.None;
        var staysActive = pods.Count(p => p.IsActive) > scaling.Stop.Count;
        if (count.Succeeded >= (job.Spec?.Completions ?? 1) && !staysActive)
            return Finish(job, pods, count, JobVerdict.CompletionsReached, settled, now);

        // 4. Record the counts. Stopped pods lose their finalizer before they are deleted, so that it does not count how they end.
        var (status, release) = JobTracking.Track(job, pods, count, verdict: null);
        var plan = new JobPlan
        {
            Status = status,
            Release = [.. release, .. scaling.Stop.Where(JobPods.HasTrackingFinalizer)],
            Delete = scaling.Stop,
            Create = scaling.Create,
            Backoff = backoff,
        };
        if (isManaged) plan = plan.WithSuspension(job.Spec?.Suspend == true, now);
        // As in Kubernetes, an ignored failure is forgotten if the pod is replaced at once and the status stays the same.
        if (Statuses.Same(storedStatus, plan.StatusAfterScaling()))
            plan = plan with { Backoff = storedBackoff };
        DateTimeOffset?[] times = [scaling.RetryAt, JobVerdict.Deadline(job with { Status = plan.Status })];
        return plan with { CheckAgainAt = times.Min() };
    }

    /// <summary>Unlike Kubernetes, the status counts the active pods during a back-off too.</summary>
    private static JobStatus WithRunningPods(Job job, IReadOnlyCollection<Pod> pods, DateTimeOffset now)
    {
        var status = job.Status ?? new JobStatus();
        if (status.StartTime is null && job.Spec?.Suspend != true) status = status with { StartTime = now };
        var active = pods.Where(p => p.IsActive).ToList();
        return status with
        {
            Active = active.Count == 0 ? null : active.Count,
            Ready = active.Count(p => p.IsReady),
            Terminating = pods.Count(p => p.IsBeingDeleted && !p.IsTerminal),
        };
    }

    private JobStatus StatusAfterScaling()
    {
        var active = (Status.Active ?? 0) + Create.Count - Delete.Count;
        return Status with { Active = active == 0 ? null : active };
    }

    /// <summary>The active deadline starts again when a Job is resumed.</summary>
    private JobPlan WithSuspension(bool isSuspended, DateTimeOffset now)
    {
        if (!isSuspended && Status.Conditions?.Any(c => c.Type == "Suspended") != true) return this;
        var (value, reason, message) = isSuspended ? ("True", "Suspended", "Job suspended") : ("False", "Resumed", "Job resumed");
        var status = With(Status, "Suspended", value, "Job" + reason, message, now);
        if (ReferenceEquals(status, Status)) return this;
        return this with { Status = status with { StartTime = isSuspended ? null : (Time)now }, Events = [("Normal", reason, message)] };
    }

    /// <summary>Records the outcome and stops the remaining pods. The Job is finished when no pod is running and all are counted.</summary>
    private static JobPlan Finish(Job job, IReadOnlyCollection<Pod> pods, JobCount count, JobVerdict verdict, bool settled,
        DateTimeOffset now)
    {
        var (status, release) = JobTracking.Track(job, pods, count, verdict);
        status = With(status, verdict.Success ? "SuccessCriteriaMet" : "FailureTarget", "True", verdict.Reason, verdict.Message, now);
        if (!settled) return new JobPlan { Status = status, Release = release };
        if (release.Count > 0 || !pods.All(p => p.IsTerminal))
        {
            // A pod that is deleted while it is still tracked would be counted by how it ends.
            var released = release.Select(p => p.Uid).ToHashSet(StringComparer.Ordinal);
            var untracked = pods.Where(p => released.Contains(p.Uid) || !p.HasFinalizer(JobPods.TrackingFinalizer));
            return new JobPlan { Status = status, Release = release, Delete = [.. untracked.Where(p => p.IsActive)] };
        }

        status = With(status, verdict.Success ? "Complete" : "Failed", "True", verdict.Reason, verdict.Message, now);
        // The API server refuses a finished Job without a start time, and one that completes before its start, as after a clock skew.
        if (status.StartTime is null && job.Spec is not { Suspend: true, Completions: 0 }) status = status with { StartTime = now };
        if (!verdict.Success) return new JobPlan { Status = status, Events = [("Warning", verdict.Reason, verdict.Message)] };
        status = status with { CompletionTime = status.StartTime?.Value > now ? status.StartTime : now };

        List<(string, string, string)> events = [];
        if (status.Succeeded > job.Spec?.Completions)
            events.Add(("Warning", "TooManySucceededPods", "Too many succeeded pods running after completion count reached"));
        events.Add(("Normal", "Completed", "Job completed"));
        return new JobPlan { Status = status, Events = events };
    }

    /// <returns>The same instance if it has the condition already.</returns>
    private static JobStatus With(JobStatus status, string type, string value, string reason, string message, DateTimeOffset now)
    {
        var conditions = (status.Conditions ?? []).ToList();
        var at = conditions.FindIndex(c => c.Type == type);
        if (at >= 0 && (conditions[at].Status, conditions[at].Reason ?? "", conditions[at].Message ?? "") == (value, reason, message))
            return status;
        var condition = new JobCondition
        {
            Type = type,
            Status = value,
            Reason = reason,
            Message = message,
            LastProbeTime = now,
            LastTransitionTime = now,
        };
        if (at >= 0) conditions[at] = condition;
        else conditions.Add(condition);
        return status with { Conditions = conditions };
    }
}
