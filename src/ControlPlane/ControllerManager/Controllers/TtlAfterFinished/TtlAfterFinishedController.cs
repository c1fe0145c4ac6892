using MiniKube.ControlPlane.ControllerManager.Controllers.Jobs;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.TtlAfterFinished;

/// <summary>Deletes finished Jobs after their <c>ttlSecondsAfterFinished</c>.</summary>
public sealed class TtlAfterFinishedController : KeyedController
{
    private readonly ILister<Job> _jobs;

    public TtlAfterFinishedController(ControllerContext context)
        : base(context, "ttl-after-finished-controller", workers: 2)
    {
        var jobs = Watch<Job>();
        _jobs = jobs.Lister;
        jobs.AddHandler(Enqueue, (_, j) => Enqueue(j), j => Queue.CancelDelay(j.Key));
    }

    /// <summary>When the Job can be deleted. Null if it is not finished or has no limit.</summary>
    public static DateTimeOffset? ExpiryOf(Job job)
    {
        if (job.Spec?.TtlSecondsAfterFinished is not { } seconds) return null;
        var finished = JobVerdict.Find(job.Status, "Complete") ?? JobVerdict.Find(job.Status, "Failed");
        return finished?.LastTransitionTime is { } at ? at.Value.PlusSeconds(seconds) : null;
    }

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        if (_jobs.Get(key) is not { IsBeingDeleted: false } job || ExpiryOf(job) is not { } expiry) return;
        if (expiry > Now)
        {
            EnqueueAt(key, expiry);
            return;
        }
        try
        {
            await Client.Resource<Job>().DeleteAsync(job.Namespace, job.Name,
                new DeleteOptions
                {
                    PropagationPolicy = "Foreground",
                    Preconditions = new Preconditions { Uid = job.Uid, ResourceVersion = job.ResourceVersion },
                }, cancellationToken);
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            // Already gone.
        }
    }

    private void Enqueue(Job job)
    {
        if (ExpiryOf(job) is not null) Queue.Add(job.Key);
    }
}
