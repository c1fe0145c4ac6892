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
    /// <summary>Missed start times are counted up to this number.</summary>
    private const int ManyMissed = 100;
    private const string ScheduledKey = "batch.kubernetes.io/cronjob-scheduled-timestamp";

    public required CronJobStatus Status { get; init; }

    public Job? Create { get; init; }

    /// <summary>The running Jobs that must be deleted before the new one is created.</summary>
    public IReadOnlyList<Job> Replace { get; init; } = [];

    /// <summary>The finished Jobs beyond the history limits.</summary>
    public IReadOnlyList<Job> Expired { get; init; } = [];

    public IReadOnlyList<(string Type, string Reason, string Message)> Events { get; init; } = [];

    public DateTimeOffset? CheckAgainAt { get; init; }

    /// <param name="jobs">The Jobs of this CronJob.</param>
    /// <exception cref="FormatException">The schedule or its time zone is invalid.</exception>
    public static CronJobPlan For(CronJob cron, IReadOnlyCollection<Job> jobs, DateTimeOffset now)
    {
        var events = new List<(string, string, string)>();
        var status = Settled(cron, jobs, events);
        var plan = new CronJobPlan { Status = status, Expired = History(cron, jobs), Events = events };
        if (cron.IsBeingDeleted || cron.Spec?.Suspend == true) return plan;
        var schedule = CronSchedule.Parse(cron.Spec?.Schedule ?? "", cron.Spec?.TimeZone);
        var last = cron.Status?.LastScheduleTime?.Value ?? cron.Metadata?.CreationTimestamp?.Value ?? now;
        var latest = schedule.Latest(last, now);
        plan = plan with { CheckAgainAt = schedule.Next(latest ?? last) };
        if (latest is null && plan.CheckAgainAt is null)
            events.Add(("Warning", "InvalidSchedule", $"invalid schedule: {cron.Spec?.Schedule} : no date matches it"));
        var earliest = cron.Spec?.StartingDeadlineSeconds is { } limit && last.PlusSeconds(limit) < now ? now.AddSeconds(-limit) : last;
        if (latest is not { } due || due < earliest) return plan;
        if (HasMissedMany(schedule, earliest, due))
            events.Add(("Warning", "TooManyMissedTimes",
                "too many missed start times. Set or decrease .spec.startingDeadlineSeconds or check clock skew"));
        return Start(cron, jobs, plan, due, events);
    }

    /// <summary>The name follows from the scheduled time, so that no Job is created twice for the same time.</summary>
    public static string JobName(CronJob cron, DateTimeOffset due) => $"{cron.Name}-{due.ToUnixTimeSeconds() / 60}";

    private static CronJobPlan Start(CronJob cron, IReadOnlyCollection<Job> jobs, CronJobPlan plan, DateTimeOffset due,
        List<(string, string, string)> events)
    {
        var active = Active(cron, jobs).ToList();
        if (jobs.Any(j => j.Name == JobName(cron, due))) return plan with { Status = plan.Status with { LastScheduleTime = due } };
        if (cron.Spec?.ConcurrencyPolicy == "Forbid" && active.Count > 0)
        {
            events.Add(("Normal", "JobAlreadyActive",
                "Not starting job because prior execution is running and concurrency policy is Forbid"));
            return plan;
        }
        return plan with
        {
            Create = JobOf(cron, due),
            Replace = cron.Spec?.ConcurrencyPolicy == "Replace" ? active : [],
            Status = plan.Status with { LastScheduleTime = due },
        };
    }

    /// <summary>The concurrency policy does not apply to Jobs that a user has started, with <c>kubectl create job --from</c>.</summary>
    private static IEnumerable<Job> Active(CronJob cron, IReadOnlyCollection<Job> jobs) => jobs.Where(j => !JobVerdict.IsFinished(j.Status)
        && (j.Annotations.ContainsKey(ScheduledKey) || cron.Status?.Active?.Any(known => known.Uid == j.Uid) == true));

    private static bool HasMissedMany(CronSchedule schedule, DateTimeOffset from, DateTimeOffset due)
    {
        for (var missed = 0; missed <= ManyMissed; missed++)
        {
            if (schedule.Next(from) is not { } next || next >= due) return false;
            from = next;
        }
        return true;
    }

    private static CronJobStatus Settled(CronJob cron, IReadOnlyCollection<Job> jobs, List<(string, string, string)> events)
    {
        var status = cron.Status ?? new CronJobStatus();
        foreach (var known in status.Active ?? [])
        {
            var job = jobs.FirstOrDefault(j => j.Uid == known.Uid);
            if (job is null) events.Add(("Normal", "MissingJob", $"Active job went missing: {known.Name}"));
            else if (JobVerdict.IsFinished(job.Status))
                events.Add(("Normal", "SawCompletedJob",
                    $"Saw completed job: {job.Name}, condition: {(JobVerdict.Find(job.Status, "Complete") is not null ? "Complete" : "Failed")}"));
        }
        foreach (var job in jobs.Where(j => !JobVerdict.IsFinished(j.Status)).ExceptBy(Active(cron, jobs).Select(j => j.Uid), j => j.Uid))
            events.Add(("Warning", "UnexpectedJob", $"Saw a job that the controller did not create or forgot: {job.Name}"));
        var succeeded = jobs.Where(j => JobVerdict.Find(j.Status, "Complete") is not null)
            .Select(j => j.Status!.CompletionTime?.Value)
            .Max();
        var last = succeeded is { } at && (status.LastSuccessfulTime is not { } before || at > before.Value)
            ? (Time)at
            : status.LastSuccessfulTime;
        // A reference keeps its resource version, or every change of a Job would also change the CronJob.
        IReadOnlyList<ObjectReference> active = [.. Active(cron, jobs).OrderBy(j => j.Name, StringComparer.Ordinal)
            .Select(j => status.Active?.FirstOrDefault(known => known.Uid == j.Uid) ?? Reference(j))];
        return status with { Active = active.Count == 0 ? null : active, LastSuccessfulTime = last };
    }

    private static ObjectReference Reference(Job job) =>
        new()
        {
            ApiVersion = "batch/v1",
            Kind = "Job",
            Namespace = job.Namespace,
            Name = job.Name,
            Uid = job.Uid,
            ResourceVersion = job.ResourceVersion,
        };

    private static IReadOnlyList<Job> History(CronJob cron, IReadOnlyCollection<Job> jobs)
    {
        return [.. Oldest("Complete", cron.Spec?.SuccessfulJobsHistoryLimit ?? 3),
            .. Oldest("Failed", cron.Spec?.FailedJobsHistoryLimit ?? 1)];

        IEnumerable<Job> Oldest(string condition, int keep)
        {
            var ended = jobs.Where(j => !j.IsBeingDeleted && JobVerdict.Find(j.Status, condition) is not null)
                .OrderBy(j => j.Status?.StartTime?.Value)
                .ThenBy(j => j.Name, StringComparer.Ordinal)
                .ToList();
            return ended.Take(Math.Max(0, ended.Count - keep));
        }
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
