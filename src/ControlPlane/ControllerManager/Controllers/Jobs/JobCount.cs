using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Jobs;

/// <summary>Counts each terminal pod exactly once, even after a crash. The uid of the pod is first recorded in the status, then its
/// finalizer is removed, and then the pod is added to the count.</summary>
/// <param name="Succeeded">All successful pods: counted, recorded and new ones.</param>
/// <param name="Failed">The same for failed pods, including those that wait for their replacement.</param>
/// <param name="Release">Pods whose finalizer is removed after <paramref name="Status"/> was written.</param>
/// <param name="Indexes">The failures by index, or null if the Job does not limit them.</param>
public sealed record JobCount(int Succeeded, int Failed, IndexSet Completed, JobStatus Status, IReadOnlyList<Pod> Release,
    IndexFailures? Indexes)
{
    /// <summary>Limits the size of the status. Further pods are recorded in the next reconcile.</summary>
    private const int MaxNoted = 500;

    public static JobCount Of(Job job, IReadOnlyCollection<Pod> pods)
    {
        var status = job.Status ?? new JobStatus();
        var indexed = JobPods.IsIndexed(job);
        var held = pods.Where(p => p.HasFinalizer(JobPods.TrackingFinalizer)).ToDictionary(p => p.Uid, StringComparer.Ordinal);
        var (succeeded, notedSucceeded) = Settle(status.Succeeded ?? 0, status.UncountedTerminatedPods?.Succeeded, held);
        var (failed, notedFailed) = Settle(status.Failed ?? 0, status.UncountedTerminatedPods?.Failed, held);
        var completed = IndexSet.Parse(status.CompletedIndexes, indexed ? job.Spec?.Completions ?? 0 : 0);
        var failures = IndexFailures.Of(job, held.Values, p => IsFailed(job, p));
        var over = job.IsBeingDeleted || JobVerdict.IsDecided(status);
        var release = held.Values.Where(p => notedSucceeded.Contains(p.Uid) || notedFailed.Contains(p.Uid)).ToList();
        var room = MaxNoted - notedSucceeded.Count - notedFailed.Count;
        var (indexes, waiting) = (new List<int>(), 0);
        foreach (var pod in held.Values.Where(p => !notedSucceeded.Contains(p.Uid) && !notedFailed.Contains(p.Uid)).OrderBy(p => p.Name,
            StringComparer.Ordinal))
        {
            if (room == 0) break;
            if (pod.Phase == "Succeeded")
            {
                release.Add(pod);
                if (indexed)
                {
                    if (JobPods.IndexOf(pod) is { } index && index < (job.Spec?.Completions ?? 0)) indexes.Add(index);
                    continue;
                }
                notedSucceeded.Add(pod.Uid);
            }
            else if (IsFailed(job, pod))
            {
                var counts = PodFailure.Of(job, pod).Action != PodFailure.Ignore
                    && (!indexed || JobPods.IsInRange(job, JobPods.IndexOf(pod)));
                if (!over && failures?.Holds(pod) == true)
                {
                    if (counts) waiting++;
                    continue;
                }
                release.Add(pod);
                if (!counts) continue;
                notedFailed.Add(pod.Uid);
            }
            else
            {
                continue;
            }
            room--;
        }
        if (indexes.Count > 0) completed = completed.With(indexes);
        if (indexed) succeeded = completed.Count;
        failures?.Exclude(completed);
        var next = status with
        {
            Succeeded = succeeded == 0 ? null : succeeded,
            Failed = failed == 0 ? null : failed,
            CompletedIndexes = indexed && completed.Count > 0 ? completed.ToString() : null,
            FailedIndexes = failures?.Failed.ToString(),
            UncountedTerminatedPods = new UncountedTerminatedPods { Succeeded = OrNone(notedSucceeded), Failed = OrNone(notedFailed) },
        };
        return new JobCount(succeeded + notedSucceeded.Count, failed + notedFailed.Count + waiting, completed, next, release, failures);
    }

    public bool IsSettled => Status.UncountedTerminatedPods is null or { Succeeded: null, Failed: null };

    /// <summary>Whether a pod is replaced only after it has ended, not when it is being deleted.</summary>
    public static bool WaitsForEnd(Job job) => job.Spec is { PodReplacementPolicy: "Failed" } or { PodFailurePolicy: not null };

    /// <summary>A pod that is being deleted counts as failed at once, unless the Job replaces only terminated pods.</summary>
    private static bool IsFailed(Job job, Pod pod) =>
        PodFailure.HasFailed(pod) || (pod.IsBeingDeleted && pod.Phase != "Succeeded" && !WaitsForEnd(job));

    private static (int Counted, List<string> Noted) Settle(int counted, IReadOnlyList<string>? noted, Dictionary<string, Pod> held)
    {
        var still = (noted ?? []).Where(held.ContainsKey).ToList();
        return (counted + (noted?.Count ?? 0) - still.Count, still);
    }

    private static IReadOnlyList<string>? OrNone(List<string> uids) => uids.Count == 0 ? null : uids;
}
