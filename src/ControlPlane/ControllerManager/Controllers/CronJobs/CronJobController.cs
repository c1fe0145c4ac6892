using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Controllers.Ownership;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.CronJobs;

/// <summary>Creates Jobs on the schedules of CronJobs.</summary>
public sealed class CronJobController : KeyedController
{
    private readonly ILister<CronJob> _crons;
    private readonly ILister<Job> _jobs;

    public CronJobController(ControllerContext context)
        : base(context, "cronjob-controller")
    {
        var crons = Watch<CronJob>();
        var jobs = Watch<Job>();
        (_crons, _jobs) = (crons.Lister, jobs.Lister);
        EnqueueOnChange(crons);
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
            Events.Event(cron, "Warning", "UnparseableSchedule", $"unparseable schedule: {cron.Spec?.Schedule} : {e.Message}");
            return;
        }
        foreach (var job in plan.Delete) await DeleteAsync(job, cancellationToken);
        if (plan.Create is { } created) await CreateAsync(cron, created, cancellationToken);
        foreach (var (type, reason, message) in plan.Events) Events.Event(cron, type, reason, message);
        if (!Statuses.Same(cron.Status, plan.Status))
            await Client.Resource<CronJob>().UpdateStatusAsync(cron with { Status = plan.Status }, cancellationToken);
        EnqueueAt(key, plan.CheckAgainAt);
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

    private async Task CreateAsync(CronJob cron, Job job, CancellationToken cancellationToken)
    {
        try
        {
            await Client.Resource<Job>().CreateAsync(job, cancellationToken);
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

    private async Task DeleteAsync(Job job, CancellationToken cancellationToken)
    {
        try
        {
            await Client.Resource<Job>().DeleteAsync(job.Namespace, job.Name,
                new DeleteOptions { PropagationPolicy = "Background", Preconditions = new Preconditions { Uid = job.Uid } },
                cancellationToken);
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            // Already gone.
        }
    }

    private void EnqueueOwner(Job job)
    {
        if (job.ControllerRef is { Kind: "CronJob" } owner) Queue.Add($"{job.Namespace}/{owner.Name}");
    }
}
