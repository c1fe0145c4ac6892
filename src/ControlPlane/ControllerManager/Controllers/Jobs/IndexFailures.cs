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
    private readonly Dictionary<int, LastPod> _last = [];

    private IndexFailures(IndexSet failed) => Failed = failed;

    /// <summary>The indexes that have failed too often and are not retried.</summary>
    public IndexSet Failed { get; private set; }

    /// <param name="pods">Those that have the finalizer.</param>
    /// <param name="hasFailed">Whether a pod counts as failed.</param>
    /// <returns>Null if the Job has no such limit.</returns>
    public static IndexFailures? Of(Job job, IEnumerable<Pod> pods, Func<Pod, bool> hasFailed)
    {
        if (job.Spec?.BackoffLimitPerIndex is not { } limit || !JobPods.IsIndexed(job)) return null;
        var failures = new IndexFailures(IndexSet.Parse(job.Status?.FailedIndexes, job.Spec.Completions ?? 0));
        if (JobVerdict.IsDecided(job.Status)) return failures; // the pods that are stopped now do not fail their indexes
        var given = new List<int>();
        foreach (var index in pods.Where(p => JobPods.IsInRange(job, JobPods.IndexOf(p)))
            .GroupBy(p => JobPods.IndexOf(p)!.Value)
            .Where(g => !failures.Failed.Contains(g.Key)))
        {
            var last = index.OrderBy(p => Number(p, FailuresKey) + Number(p, IgnoredKey))
                .ThenBy(p => p.Metadata?.CreationTimestamp?.Value)
                .ThenBy(p => !hasFailed(p))
                .Last();
            var known = new LastPod(last, hasFailed(last), Number(last, FailuresKey), Number(last, IgnoredKey));
            var action = known.Failed ? PodFailure.Of(job, last).Action : "";
            if (action == PodFailure.Ignore) known = known with { Ignored = known.Ignored + 1 };
            else if (known.Failed) known = known with { Failures = known.Failures + 1 };
            if (action == PodFailure.FailIndex || known.Failures > limit) given.Add(index.Key);
            else failures._last[index.Key] = known;
        }
        failures.Failed = failures.Failed.With(given);
        return failures;
    }

    /// <summary>A completed index does not count as failed, even if some of its pods failed.</summary>
    public void Exclude(IndexSet completed) => Failed = Failed.Without(completed);

    /// <summary>Whether this pod is the only one with the number of failures of its index.</summary>
    public bool Holds(Pod pod) =>
        JobPods.IndexOf(pod) is { } index && _last.TryGetValue(index, out var last) && last.Failed && last.Pod.Uid == pod.Uid;

    /// <summary>When the back-off of the index ends. Null if there is none.</summary>
    public DateTimeOffset? RetryAt(int index, Func<Pod, int, DateTimeOffset> backoff) =>
        _last.TryGetValue(index, out var last) && last.Failed ? backoff(last.Pod, last.Failures + last.Ignored) : null;

    /// <summary>Adds the number of failures of the index to a new pod.</summary>
    public Pod Remember(Pod pod, int index)
    {
        var (failures, ignored) = _last.TryGetValue(index, out var last) ? (last.Failures, last.Ignored) : (0, 0);
        var annotations = new Dictionary<string, string>(pod.Annotations,
            StringComparer.Ordinal)
        { [FailuresKey] = failures.ToString(CultureInfo.InvariantCulture) };
        if (ignored > 0) annotations[IgnoredKey] = ignored.ToString(CultureInfo.InvariantCulture);
        return pod with { Metadata = pod.Metadata! with { Annotations = annotations } };
    }

    private static int Number(Pod pod, string key) =>
        int.TryParse(pod.Annotations.GetValueOrDefault(key), NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 0;

    private sealed record LastPod(Pod Pod, bool Failed, int Failures, int Ignored);
}
