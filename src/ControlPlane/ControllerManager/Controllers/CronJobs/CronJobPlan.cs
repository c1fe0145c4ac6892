using System.Globalization;
using MiniKube.ControlPlane.ControllerManager.Controllers.Jobs;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Controllers.Ownership;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.CronJobs;

/// <summary>The next step of a CronJob: the Job to create, the Jobs to delete, and when to check again.</summary>
public sealed record CronJobPlan
{
    /// <summary>More missed start times than this cause a warning.</summary>
    private const int MaxMissed = 100;
    private const string ScheduledKey = "batch.kubernetes.io/cronjob-scheduled-timestamp";

    /// <summary>The status before any Job is replaced or created.</summary>
    public required CronJobStatus Status { get; init; }

    public Job? Create { get; init; }

    /// <summary>The scheduled time of the new Job.</summary>
    public DateTimeOffset Due { get; init; }

    /// <summary>The running Jobs that must be deleted before the new one is created.</summary>
    public IReadOnlyList<Job> Replace { get; init; } = [];

    /// <summary>The finished Jobs beyond the history limits.</summary>
    public IReadOnlyList<Job> Expired { get; init; } = [];

    public IReadOnlyList<(string Type, string Reason, string Message)> Events { get; init; } = [];

    public DateTimeOffset? CheckAgainAt { get; init; }

    /// <param name="jobs">The Jobs of this CronJob.</param>
    public static CronJobPlan For(CronJob cron, IReadOnlyCollection<Job> jobs, DateTimeOffset now)
    {
        var events = new List<(string, string, string)>();
        var expired = History(cron, jobs);
        var plan = new CronJobPlan { Status = Settled(cron, jobs, expired, events), Expired = expired, Events = events };
        if (cron.IsBeingDeleted || ScheduleOf(cron, events) is not { } schedule) return plan;

        var last = cron.Status?.LastScheduleTime?.Value ?? cron.Metadata?.CreationTimestamp?.Value ?? now;
        plan = plan with { CheckAgainAt = schedule.Next(schedule.Latest(last, now) ?? last) };
        if (DueTime(cron, schedule, last, now, events) is not { } due) return plan;

        // The concurrency policy applies only to the Jobs in the status, and so not to those from `kubectl create job --from`.
        var active = plan.Status.Active ?? [];
        if (active.Any(j => j.Name == JobName(cron, due))) return plan;
        if (cron.Spec?.ConcurrencyPolicy == "Forbid" && active.Count > 0)
        {
            events.Add(("Normal", "JobAlreadyActive",
                "Not starting job because prior execution is running and concurrency policy is Forbid"));
            return plan;
        }

        var replaced = cron.Spec?.ConcurrencyPolicy == "Replace" ? jobs.Where(j => active.Any(a => a.Uid == j.Uid)) : [];
        return plan with { Create = JobOf(cron, due), Due = due, Replace = [.. replaced] };
    }

    /// <summary>The name follows from the scheduled time, so that no Job is created twice for the same time.</summary>
    public static string JobName(CronJob cron, DateTimeOffset due) => $"{cron.Name}-{due.ToUnixTimeSeconds() / 60}";

    /// <summary>The status after the Job for this time was created.</summary>
    public static CronJobStatus Started(CronJobStatus status, Job job, DateTimeOffset due)
    {
        var reference = new ObjectReference
        {
            ApiVersion = "batch/v1",
            Kind = "Job",
            Namespace = job.Namespace,
            Name = job.Name,
            Uid = job.Uid,
            ResourceVersion = job.ResourceVersion,
        };
        return status with { Active = [.. status.Active ?? [], reference], LastScheduleTime = due };
    }

    /// <summary>The status after a Job has finished or was deleted.</summary>
    public static CronJobStatus Without(CronJobStatus status, string? uid)
    {
        var active = (status.Active ?? []).Where(j => j.Uid != uid).ToList();
        return status with { Active = active.Count == 0 ? null : active };
    }

    /// <returns>Null if the CronJob is suspended or its schedule is invalid.</returns>
    private static CronSchedule? ScheduleOf(CronJob cron, List<(string, string, string)> events)
    {
        if (cron.Spec?.TimeZone is { Length: > 0 } zone && TimeZones.Find(zone) is null)
        {
            events.Add(("Warning", "UnknownTimeZone", $"invalid timeZone: \"{zone}\": unknown time zone {zone}"));
            return null;
        }

        try
        {
            return cron.Spec?.Suspend == true ? null : CronSchedule.Parse(cron.Spec?.Schedule ?? "", cron.Spec?.TimeZone);
        }
        catch (FormatException e)
        {
            events.Add(("Warning", "UnparseableSchedule", $"unparseable schedule: \"{cron.Spec?.Schedule}\" : {e.Message}"));
            return null;
        }
    }

    /// <summary>The most recent start time that is still within the starting deadline, or null.</summary>
    private static DateTimeOffset? DueTime(CronJob cron, CronSchedule schedule, DateTimeOffset last, DateTimeOffset now,
        List<(string, string, string)> events)
    {
        // Unlike Kubernetes, an `@every` interval does not start again at the deadline. With a shorter deadline it would never end.
        if (cron.Spec?.StartingDeadlineSeconds is { } deadline && last.PlusSeconds(deadline) < now)
            last = schedule.Latest(last, now.AddSeconds(-deadline)) ?? last;
        if (schedule.Next(last) is not { } first)
        {
            events.Add(("Warning", "InvalidSchedule",
                $"invalid schedule: {cron.Spec?.Schedule} : time difference between two schedules is less than 1 second"));
            return null;
        }

        if (now < first) return null;
        if (schedule.Next(first) is not { } second || now < second) return first;

        // As in Kubernetes, the first interval stands for all. An irregular schedule can therefore skip the start times that it missed.
        var interval = second - first;
        var missed = ((now - first).Ticks / interval.Ticks) + 1;
        var due = schedule.Latest(first.AddTicks((missed - 2) * interval.Ticks), now);
        if (due is not null && missed > MaxMissed)
            events.Add(("Warning", "TooManyMissedTimes",
                "too many missed start times. Set or decrease .spec.startingDeadlineSeconds or check clock skew"));
        return due;
    }

    private static CronJobStatus Settled(CronJob cron, IReadOnlyCollection<Job> jobs, List<Job> expired,
        List<(string, string, string)> events)
    {
        var status = cron.Status ?? new CronJobStatus();
        foreach (var job in jobs)
        {
            var isActive = status.Active?.Any(j => j.Uid == job.Uid) == true;
            if (!JobVerdict.IsFinished(job.Status))
            {
                if (!isActive)
                    events.Add(("Warning", "UnexpectedJob", $"Saw a job that the controller did not create or forgot: {job.Name}"));
                continue;
            }

            var isComplete = JobVerdict.Find(job.Status, "Complete") is not null;
            if (isActive && !expired.Exists(j => j.Uid == job.Uid))
                events.Add(("Normal", "SawCompletedJob",
                    $"Saw completed job: {job.Name}, condition: {(isComplete ? "Complete" : "Failed")}"));
            status = Without(status, job.Uid);
            if (isComplete && job.Status!.CompletionTime?.Value > (status.LastSuccessfulTime?.Value ?? DateTimeOffset.MinValue))
                status = status with { LastSuccessfulTime = job.Status.CompletionTime };
        }

        foreach (var missing in (status.Active ?? []).ExceptBy(jobs.Select(j => j.Uid), j => j.Uid))
        {
            events.Add(("Normal", "MissingJob", $"Active job went missing: {missing.Name}"));
            status = Without(status, missing.Uid);
        }

        return status;
    }

    private static List<Job> History(CronJob cron, IReadOnlyCollection<Job> jobs)
    {
        return [.. Oldest("Complete", cron.Spec?.SuccessfulJobsHistoryLimit ?? 3),
            .. Oldest("Failed", cron.Spec?.FailedJobsHistoryLimit ?? 1)];

        IEnumerable<Job> Oldest(string condition, int keep) => jobs.Where(j => JobVerdict.Find(j.Status, condition) is not null)
            .OrderBy(j => j.Status?.StartTime?.Value ?? DateTimeOffset.MaxValue)
            .ThenBy(j => j.Name, StringComparer.Ordinal)
            .SkipLast(keep)
            .Where(j => !j.IsBeingDeleted);
    }

    private static Job JobOf(CronJob cron, DateTimeOffset due)
    {
        var template = cron.Spec?.JobTemplate;
        return new Job
        {
            ApiVersion = "batch/v1",
            Kind = "Job",
            Metadata = new ObjectMeta
            {
                Name = JobName(cron, due),
                Namespace = cron.Namespace,
                Labels = template?.Metadata?.Labels,
                Annotations = new Dictionary<string, string>(template?.Metadata?.Annotations ?? new Dictionary<string, string>(),
                    StringComparer.Ordinal)
                { [ScheduledKey] = TimestampIn(cron.Spec?.TimeZone, due) },
                OwnerReferences = [ControllerReference.To(cron)],
            },
            Spec = template?.Spec,
        };
    }

    private static string TimestampIn(string? timeZone, DateTimeOffset time) =>
        TimeZones.Find(timeZone ?? "") is { } zone && TimeZoneInfo.ConvertTime(time, zone) is { Offset.Ticks: not 0 } local
            ? local.ToString("yyyy-MM-dd'T'HH:mm:sszzz", CultureInfo.InvariantCulture)
            : new Time(time).ToString();
}
