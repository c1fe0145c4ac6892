using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Controllers.Ownership;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.CronJobs;

/// <summary>Creates Jobs on the schedules of CronJobs.</summary>
public sealed class CronJobController : KeyedController
{
    private readonly ILister<CronJob> _crons;
    private readonly ILister<Job> _jobs;
    private readonly Histogram _skew;

    public CronJobController(ControllerContext context)
        : base(context, "cronjob-controller")
    {
        _skew = context.Metrics.Histogram("cronjob_controller_job_creation_skew_duration_seconds",
            "Time from a scheduled start until its Job was created.", MetricRegistry.ExponentialBuckets(1, 2, 10));
        var crons = Watch<CronJob>();
        var jobs = Watch<Job>();
        (_crons, _jobs) = (crons.Lister, jobs.Lister);
        crons.AddHandler(c => Queue.Add(c.Key), Changed, c => Queue.CancelDelay(c.Key));
        Resync(crons, c => Queue.Add(c.Key));
        jobs.AddHandler(EnqueueOwner, (_, j) => EnqueueOwner(j), EnqueueOwner);
    }

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        if (_crons.Get(key) is not { } cron) return;
        CronJobPlan plan;
        try
        {
            plan = await PlanAsync(cron, cancellationToken);
        }
        catch (FormatException e)
        {
            if (cron.Spec?.TimeZone is { Length: > 0 } zone && TimeZones.Find(zone) is null)
                Events.Event(cron, "Warning", "UnknownTimeZone", $"invalid timeZone: \"{zone}\": unknown time zone {zone}");
            else
                Events.Event(cron, "Warning", "UnparseableSchedule", $"unparseable schedule: \"{cron.Spec?.Schedule}\" : {e.Message}");
            return;
        }
        try
        {
            foreach (var job in plan.Replace) await DeleteAsync(cron, job, cancellationToken);
            if (plan.Create is { } created) await CreateAsync(cron, created, plan.Status.LastScheduleTime?.Value, cancellationToken);
        }
        catch (StatusException)
        {
            // The start remains due. Deleting expired Jobs may free the quota that it needs.
            var notStarted = plan.Status with { LastScheduleTime = cron.Status?.LastScheduleTime };
            await FinishAsync(cron, plan with { Status = notStarted }, cancellationToken);
            throw;
        }
        await FinishAsync(cron, plan, cancellationToken);
    }

    /// <summary>Expired Jobs are deleted last, so that one that cannot be deleted does not stop the CronJob.</summary>
    private async Task FinishAsync(CronJob cron, CronJobPlan plan, CancellationToken cancellationToken)
    {
        foreach (var (type, reason, message) in plan.Events) Events.Event(cron, type, reason, message);
        if (!Statuses.Same(cron.Status, plan.Status))
            await Client.Resource<CronJob>().UpdateStatusAsync(cron with { Status = plan.Status }, cancellationToken);
        EnqueueAt(cron.Key, plan.CheckAgainAt);
        await ForEachAsync(plan.Expired, job => DeleteAsync(cron, job, cancellationToken));
    }

    /// <summary>Before a Job starts, the concurrency policy must see the previous one, which may not be in the cache yet.</summary>
    private async Task<CronJobPlan> PlanAsync(CronJob cron, CancellationToken cancellationToken)
    {
        var jobs = _jobs.OwnedBy(cron);
        var plan = CronJobPlan.For(cron, jobs, Now);
        if (plan.Create is null || cron.Status?.LastScheduleTime is not { } last) return plan;
        var name = CronJobPlan.JobName(cron, last.Value);
        if (jobs.Any(j => j.Name == name)) return plan;
        var previous = await Client.Resource<Job>().FindAsync(cron.Namespace, name, cancellationToken);
        return previous?.IsControlledBy(cron) == true ? CronJobPlan.For(cron, [.. jobs, previous], Now) : plan;
    }

    private async Task CreateAsync(CronJob cron, Job job, DateTimeOffset? due, CancellationToken cancellationToken)
    {
        try
        {
            await Client.Resource<Job>().CreateAsync(job, cancellationToken);
            if (Now - due is { } skew) _skew.Observe(skew.TotalSeconds);
            Events.Event(cron, "Normal", "SuccessfulCreate", $"Created job {job.Name}");
        }
        catch (StatusException e) when (e.IsAlreadyExists || e.IsNamespaceTerminating)
        {
            // The Job exists already, or the namespace is being terminated.
        }
        catch (StatusException e)
        {
            Events.Event(cron, "Warning", "FailedCreate", $"Error creating job: {e.Message}");
            throw;
        }
    }

    private async Task DeleteAsync(CronJob cron, Job job, CancellationToken cancellationToken)
    {
        try
        {
            await Client.Resource<Job>().DeleteAsync(job.Namespace, job.Name,
                new DeleteOptions { PropagationPolicy = "Background", Preconditions = new Preconditions { Uid = job.Uid } },
                cancellationToken);
            Events.Event(cron, "Normal", "SuccessfulDelete", $"Deleted job {job.Name}");
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            // Already gone.
        }
        catch (StatusException e)
        {
            Events.Event(cron, "Warning", "FailedDelete", $"Error deleting job {job.Name}: {e.Message}");
            throw;
        }
    }

    /// <summary>After a change of the schedule, the CronJob waits for the next start time. As in Kubernetes, an earlier reconcile, such
    /// as at the next time of the old schedule, still starts the Job that the new schedule appears to have missed.</summary>
    private void Changed(CronJob before, CronJob now)
    {
        var isRescheduled = before.Uid == now.Uid
            && (before.Spec?.Schedule, before.Spec?.TimeZone) != (now.Spec?.Schedule, now.Spec?.TimeZone);
        if (isRescheduled && NextStart(now) is { } next) EnqueueAt(now.Key, next);
        else Queue.Add(now.Key);
    }

    private DateTimeOffset? NextStart(CronJob cron)
    {
        try
        {
            return CronJobPlan.For(cron, [], Now).CheckAgainAt;
        }
        catch (FormatException)
        {
            // The next reconcile reports the invalid schedule.
            return null;
        }
    }

    private void EnqueueOwner(Job job)
    {
        if (job.ControllerRef is { Kind: "CronJob" } owner) Queue.Add($"{job.Namespace}/{owner.Name}");
    }
}
