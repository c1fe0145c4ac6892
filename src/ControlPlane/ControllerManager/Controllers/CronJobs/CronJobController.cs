using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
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
        // An older status lacks the Job that was just started.
        WaitForOwnWrites<CronJob>();
        crons.AddHandler(c => Queue.Add(c.Key), Changed, c => Queue.CancelDelay(c.Key));
        Resync(crons, c => Queue.Add(c.Key));
        jobs.AddHandler(EnqueueOwner, (before, _) => EnqueueOwner(before), EnqueueOwner);
        jobs.AddHandler(updated: (_, now) => EnqueueOwner(now));
    }

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        if (_crons.Get(key) is not { } cron) return;
        var plan = CronJobPlan.For(cron, await JobsOfAsync(cron, cancellationToken), Now);
        // Unlike Kubernetes, the schedule continues even if another owner has a Job with the name of the new one.
        EnqueueAt(key, plan.CheckAgainAt);
        foreach (var (type, reason, message) in plan.Events) Events.Event(cron, type, reason, message);
        var status = plan.Status;
        try
        {
            foreach (var job in plan.Replace)
            {
                await DeleteAsync(cron, job, cancellationToken);
                status = CronJobPlan.Without(status, job.Uid);
            }

            if (plan.Create is { } wanted && await CreateAsync(cron, wanted, plan.Due, cancellationToken) is { } created)
                status = CronJobPlan.Started(status, created, plan.Due);
        }
        finally
        {
            if (!Statuses.Same(cron.Status, status))
                await Client.Resource<CronJob>().UpdateStatusAsync(cron with { Status = status }, cancellationToken);
            // Expired Jobs are deleted even if the new one was refused, because that may free the quota that it needs.
            await ForEachAsync(plan.Expired, job => DeleteAsync(cron, job, cancellationToken));
        }
    }

    /// <summary>An active Job that is not in the cache is read from the API server, because it may just have been created.</summary>
    private async Task<List<Job>> JobsOfAsync(CronJob cron, CancellationToken cancellationToken)
    {
        var jobs = _jobs.OwnedBy(cron).ToList();
        foreach (var active in (cron.Status?.Active ?? []).ExceptBy(jobs.Select(j => j.Uid), j => j.Uid).ToList())
        {
            if (active.Name is not { Length: > 0 } name) continue;
            if (await Client.Resource<Job>().FindAsync(cron.Namespace, name, cancellationToken) is { } job && job.Uid == active.Uid)
                jobs.Add(job);
        }

        return jobs;
    }

    /// <returns>The Job, or null if another owner has a Job of this name.</returns>
    private async Task<Job?> CreateAsync(CronJob cron, Job job, DateTimeOffset due, CancellationToken cancellationToken)
    {
        try
        {
            var created = await Client.Resource<Job>().CreateAsync(job, cancellationToken);
            _skew.Observe((Now - due).TotalSeconds);
            Events.Event(cron, "Normal", "SuccessfulCreate", $"Created job {job.Name}");
            return created;
        }
        catch (StatusException e) when (e.IsAlreadyExists)
        {
            // An earlier reconcile may have created it, and then failed to write the status.
            var existing = await Client.Resource<Job>().GetAsync(job.Namespace, job.Name, cancellationToken);
            return existing.IsControlledBy(cron) ? existing : null;
        }
        catch (StatusException e) when (!e.IsNamespaceTerminating)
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
            Events.Event(cron, "Warning", "FailedDelete", $"Deleted job: {e.Message}");
            throw;
        }
    }

    /// <summary>After a change of the schedule, the CronJob waits for the next start time. As in Kubernetes, an earlier reconcile, such
    /// as at the next time of the old schedule, still starts the Job that the new schedule appears to have missed.</summary>
    private void Changed(CronJob before, CronJob now)
    {
        var isRescheduled = before.Uid == now.Uid
            && (before.Spec?.Schedule, before.Spec?.TimeZone) != (now.Spec?.Schedule, now.Spec?.TimeZone);
        if (isRescheduled && CronJobPlan.For(now, [], Now).CheckAgainAt is { } next) EnqueueAt(now.Key, next);
        else Queue.Add(now.Key);
    }

    private void EnqueueOwner(Job job)
    {
        if (job.ControllerRef is { Kind: "CronJob" } owner) Queue.Add($"{job.Namespace}/{owner.Name}");
    }
}
