using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Jobs;

/// <summary>The metrics of Jobs, with the names of kube-controller-manager.</summary>
internal sealed class JobMetrics(MetricRegistry registry)
{
    private readonly Counter _syncs = registry.Counter("job_controller_job_syncs_total", "Reconciles of unfinished Jobs.",
        "completion_mode", "result", "action");

    private readonly Histogram _duration = registry.Histogram("job_controller_job_sync_duration_seconds", "Time to reconcile a Job.",
        MetricRegistry.ExponentialBuckets(0.004, 2, 15), "completion_mode", "result", "action");

    private readonly Counter _jobs = registry.Counter("job_controller_jobs_finished_total", "Jobs that have finished.",
        "completion_mode", "result", "reason");

    private readonly Counter _pods = registry.Counter("job_controller_job_pods_finished_total",
        "Finished pods that were counted in the status of their Job.", "completion_mode", "result");

    /// <param name="settled">Whether the cache showed all pods that had been created and deleted.</param>
    public void Synced(Job job, JobPlan plan, bool settled, bool succeeded, TimeSpan took)
    {
        if (JobVerdict.IsFinished(job.Status)) return;
        var action = plan switch
        {
            { Delete.Count: > 0 } => "pods_deleted",
            { Create.Count: > 0 } => "pods_created",
            _ => settled ? "tracking" : "reconciling",
        };
        string[] labels = [ModeOf(job), succeeded ? "success" : "error", action];
        _syncs.With(labels).Increment();
        _duration.With(labels).Observe(took.TotalSeconds);
    }

    /// <param name="job">The unfinished Job as it was before the write.</param>
    public void StatusWritten(Job job, JobStatus status)
    {
        _pods.With(ModeOf(job), "succeeded").Add(Math.Max(0, (status.Succeeded ?? 0) - (job.Status?.Succeeded ?? 0)));
        _pods.With(ModeOf(job), "failed").Add(Math.Max(0, (status.Failed ?? 0) - (job.Status?.Failed ?? 0)));
        if (status.Conditions?.FirstOrDefault(c => c is { Type: "Complete" or "Failed", Status: "True" }) is { } end)
            _jobs.With(ModeOf(job), end.Type == "Complete" ? "succeeded" : "failed", end.Reason ?? "").Increment();
    }

    private static string ModeOf(Job job) => JobPods.IsIndexed(job) ? "Indexed" : "NonIndexed";
}
