using System.Globalization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Jobs;

/// <summary>The failures of each index of a Job with <c>backoffLimitPerIndex</c>. A pod carries how many failed before it, so the last
/// failed pod of an index keeps its finalizer until another pod has replaced it.</summary>
public sealed class IndexFailures
{
    private const string FailuresKey = "batch.kubernetes.io/job-index-failure-count";
    private const string IgnoredKey = "batch.kubernetes.io/job-index-ignored-failure-count";
    private readonly Job _job;
    private readonly Dictionary<int, Pod> _awaitingReplacement;

    private IndexFailures(Job job, IndexSet failed, Dictionary<int, Pod> awaitingReplacement)
    {
        _job = job;
        _awaitingReplacement = awaitingReplacement;
        Failed = failed;
    }

    /// <summary>The indexes that have failed too often and are not retried.</summary>
    public IndexSet Failed { get; }

    /// <returns>Null if the Job has no such limit.</returns>
    public static IndexFailures? Of(Job job, IReadOnlyCollection<Pod> pods, IndexSet completed)
    {
        if (job.Spec?.BackoffLimitPerIndex is not { } limit) return null;
        var failedPods = pods
            .Where(p => p.HasFinalizer(JobPods.TrackingFinalizer) && JobPods.IsValid(job, p) && PodFailure.HasFailed(job, p))
            .ToLookup(p => JobPods.IndexOf(p)!.Value);

        // Unlike Kubernetes, a completed index is never listed as failed too. The API server would refuse such a status.
        var failed = IndexSet.Parse(job.Status?.FailedIndexes, job.Spec.Completions ?? 0)
            .With(failedPods.Where(index => index.Any(FailsIndex)).Select(index => index.Key))
            .Without(completed);

        var active = pods.Where(p => p.IsActive).Select(JobPods.IndexOf).ToHashSet();
        var awaitingReplacement = failedPods
            .Where(index => !completed.Contains(index.Key) && !failed.Contains(index.Key) && !active.Contains(index.Key))
            .ToDictionary(index => index.Key, index => index.MaxBy(p => (EarlierFailures(p), PodEndTimes.Reported(p)))!);
        return new IndexFailures(job, failed, awaitingReplacement);

        bool FailsIndex(Pod pod)
        {
            var failure = PodFailure.Of(job, pod);
            return failure.Action == PodFailure.FailIndex || (failure.Counts && Number(pod, FailuresKey) >= limit);
        }
    }

    /// <summary>Whether this pod is the only one with the number of failures of its index.</summary>
    public bool AwaitsReplacement(Pod pod) =>
        JobPods.IndexOf(pod) is { } index && _awaitingReplacement.GetValueOrDefault(index)?.Uid == pod.Uid;

    /// <summary>Each index has its own back-off.</summary>
    public JobBackoff BackoffOf(int index, PodEndTimes ends, DateTimeOffset now) => _awaitingReplacement.TryGetValue(index, out var pod)
        ? new JobBackoff(int.CreateSaturating(EarlierFailures(pod) + 1), ends.Of(pod, now))
        : default;

    /// <summary>Adds the number of failures of the index to a new pod.</summary>
    public Pod Annotate(Pod pod, int index)
    {
        var failures = 0L;
        var ignored = 0L;
        if (_awaitingReplacement.TryGetValue(index, out var replaced))
        {
            var counts = PodFailure.Of(_job, replaced).Counts;
            failures = Number(replaced, FailuresKey) + (counts ? 1 : 0);
            ignored = Number(replaced, IgnoredKey) + (counts ? 0 : 1);
        }

        var annotations = pod.Annotations.ToDictionary(StringComparer.Ordinal);
        annotations[FailuresKey] = failures.ToString(CultureInfo.InvariantCulture);
        if (ignored > 0) annotations[IgnoredKey] = ignored.ToString(CultureInfo.InvariantCulture);
        return pod with { Metadata = pod.Metadata! with { Annotations = annotations } };
    }

    private static long EarlierFailures(Pod pod) => Number(pod, FailuresKey) + Number(pod, IgnoredKey);

    private static long Number(Pod pod, string key) => JobPods.NumberIn(pod.Annotations, key) ?? 0;
}
