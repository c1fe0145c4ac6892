using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Jobs;

/// <summary>How the pods of a Job have ended so far, including those that its status does not show yet.</summary>
/// <param name="Succeeded">All successful pods, or the completed indexes.</param>
/// <param name="Failed">All failed pods that the failure policy does not ignore, including those that wait for their replacement.</param>
/// <param name="Indexes">The failures by index, or null if the Job does not limit them.</param>
/// <param name="NewSucceeded">The successful pods that are not recorded in the status.</param>
/// <param name="NewFailed">The same for failed pods, including ignored ones.</param>
public sealed record JobCount(int Succeeded, int Failed, IndexSet Completed, IndexFailures? Indexes, IReadOnlyList<Pod> NewSucceeded,
    IReadOnlyList<Pod> NewFailed)
{
    public static JobCount Of(Job job, IReadOnlyCollection<Pod> pods)
    {
        var status = job.Status ?? new JobStatus();
        var uncountedSucceeded = status.UncountedTerminatedPods?.Succeeded ?? [];
        var uncountedFailed = status.UncountedTerminatedPods?.Failed ?? [];
        var uncounted = uncountedSucceeded.Concat(uncountedFailed).ToHashSet(StringComparer.Ordinal);
        var tracked = pods.Where(p => p.HasFinalizer(JobPods.TrackingFinalizer) && JobPods.IsValid(job, p)).ToList();
        var newSucceeded = tracked.FindAll(p => p.Phase == PodPhase.Succeeded && !uncounted.Contains(p.Uid));
        var newFailed = tracked.FindAll(p => PodFailure.HasFailed(job, p) && !uncounted.Contains(p.Uid));
        var failed = (status.Failed ?? 0) + uncountedFailed.Count + newFailed.Count(p => PodFailure.Of(job, p).Counts);

        if (!JobPods.IsIndexed(job))
        {
            var succeeded = (status.Succeeded ?? 0) + uncountedSucceeded.Count + newSucceeded.Count;
            return new JobCount(succeeded, failed, IndexSet.Empty, null, newSucceeded, newFailed);
        }

        var completed = IndexSet.Parse(status.CompletedIndexes, job.Spec?.Completions ?? 0)
            .With(newSucceeded.Select(p => JobPods.IndexOf(p)!.Value));
        return new JobCount(completed.Count, failed, completed, IndexFailures.Of(job, pods, completed), newSucceeded, newFailed);
    }
}
