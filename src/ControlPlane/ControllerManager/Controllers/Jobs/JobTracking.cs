using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Jobs;

/// <summary>Counts each finished pod exactly once, even after a crash. The uid of the pod is first recorded in the status, then its
/// finalizer is removed, and then the pod is added to the count.</summary>
internal static class JobTracking
{
    /// <summary>Limits the size of the status, and the work of one reconcile. Further pods are recorded in the next one.</summary>
    private const int MaxUncounted = 500;

    /// <param name="verdict">Once there is one, no pod is tracked any longer. Running pods count as failed unless it is a success.</param>
    /// <returns>The status with the new counts, and the pods whose finalizer is removed after it was written.</returns>
    public static (JobStatus Status, IReadOnlyList<Pod> Release) Track(Job job, IReadOnlyCollection<Pod> pods, JobCount count,
        JobVerdict? verdict)
    {
        var status = job.Status ?? new JobStatus();
        var isIndexed = JobPods.IsIndexed(job);
        var tracked = pods.Where(p => p.HasFinalizer(JobPods.TrackingFinalizer)).OrderBy(p => p.Name, StringComparer.Ordinal).ToList();
        var trackedUids = tracked.Select(p => p.Uid).ToHashSet(StringComparer.Ordinal);
        var (succeeded, uncountedSucceeded) = CountReleased(status.Succeeded, status.UncountedTerminatedPods?.Succeeded, trackedUids);
        var (failed, uncountedFailed) = CountReleased(status.Failed, status.UncountedTerminatedPods?.Failed, trackedUids);

        var recorded = uncountedSucceeded.Concat(uncountedFailed).ToHashSet(StringComparer.Ordinal);
        var release = tracked.FindAll(p => recorded.Contains(p.Uid));
        foreach (var pod in tracked.Where(p => !recorded.Contains(p.Uid) && CanRelease(p)).Take(MaxUncounted - release.Count))
        {
            release.Add(pod);
            if (pod.Phase != PodPhase.Succeeded && CountsAsFailed(pod)) uncountedFailed.Add(pod.Uid);
            // In an indexed Job, the list of completed indexes already prevents double counting.
            if (pod.Phase == PodPhase.Succeeded && !isIndexed) uncountedSucceeded.Add(pod.Uid);
        }

        if (isIndexed) succeeded = count.Completed.Count;
        var next = status with
        {
            Succeeded = succeeded == 0 ? null : succeeded,
            Failed = failed == 0 ? null : failed,
            CompletedIndexes = count.Completed.Count > 0 ? count.Completed.ToString() : null,
            FailedIndexes = count.Indexes?.Failed.ToString(),
            UncountedTerminatedPods = new() { Succeeded = OrNone(uncountedSucceeded), Failed = OrNone(uncountedFailed) },
        };
        return (next, release);

        bool CanRelease(Pod pod)
        {
            if (job.IsBeingDeleted || verdict is not null || pod.Phase == PodPhase.Succeeded) return true;
            return PodFailure.HasFailed(job, pod) && count.Indexes?.AwaitsReplacement(pod) != true;
        }

        bool CountsAsFailed(Pod pod)
        {
            var hasFailed = PodFailure.HasFailed(job, pod) || verdict is { Success: false };
            return hasFailed && JobPods.IsValid(job, pod) && PodFailure.Of(job, pod).Counts;
        }
    }

    private static (int Counted, List<string> Uncounted) CountReleased(int? counted, IReadOnlyList<string>? uncounted,
        HashSet<string> tracked)
    {
        var remaining = (uncounted ?? []).Where(tracked.Contains).ToList();
        return ((counted ?? 0) + (uncounted?.Count ?? 0) - remaining.Count, remaining);
    }

    private static List<string>? OrNone(List<string> uids) => uids.Count == 0 ? null : uids;
}
