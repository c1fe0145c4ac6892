using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Jobs;

/// <summary>Why a Job is finished.</summary>
public sealed record JobVerdict(bool Success, string Reason, string Message)
{
    private static readonly JobVerdict TooManyFailedIndexes = new(false, "MaxFailedIndexesExceeded",
        "Job has exceeded the specified maximal number of failed indexes");
    private static readonly JobVerdict FailedIndexes = new(false, "FailedIndexes", "Job has failed indexes");

    public static JobVerdict CompletionsReached { get; } = new(true, "CompletionsReached", "Reached expected number of succeeded pods");

    /// <summary>The outcome by a limit or a policy, or null. An outcome that was recorded does not change.</summary>
    /// <param name="pods">The pods of the Job, including terminal ones.</param>
    public static JobVerdict? For(Job job, JobCount count, IReadOnlyCollection<Pod> pods, DateTimeOffset now)
    {
        if (Find(job.Status, "SuccessCriteriaMet") is { } met) return new JobVerdict(true, met.Reason ?? "", met.Message ?? "");
        if (Find(job.Status, "FailureTarget") is { } failing) return new JobVerdict(false, failing.Reason ?? "", failing.Message ?? "");
        // Unlike Kubernetes, the policy does not judge the pods that the Job itself has stopped, which have no finalizer.
        var failures = pods.Where(p => JobPods.HasTrackingFinalizer(p) && PodFailure.HasFailed(job, p)).Select(p => PodFailure.Of(job, p));
        if (failures.FirstOrDefault(f => f.Action == PodFailure.FailJob) is { } fatal)
            return new JobVerdict(false, "PodFailurePolicy", fatal.Message);
        var limit = job.Spec?.BackoffLimit ?? (count.Indexes is null ? 6 : int.MaxValue);
        if (count.Failed > limit || RestartsExceed(job, pods, limit))
            return new JobVerdict(false, "BackoffLimitExceeded", "Job has reached the specified backoff limit");
        if (Deadline(job) is { } deadline && deadline <= now)
            return new JobVerdict(false, "DeadlineExceeded", "Job was active longer than specified deadline");
        return OfIndexes(job, count);
    }

    private static JobVerdict? OfIndexes(Job job, JobCount count)
    {
        var failed = count.Indexes?.Failed.Count ?? 0;
        if (failed > (job.Spec?.MaxFailedIndexes ?? int.MaxValue)) return TooManyFailedIndexes;
        if (failed > 0 && failed + count.Completed.Count >= job.Spec?.Completions) return FailedIndexes;
        var rules = job.Spec?.SuccessPolicy?.Rules ?? [];
        for (var i = 0; i < rules.Count; i++)
        {
            var wanted = string.IsNullOrEmpty(rules[i].SucceededIndexes)
                ? null
                : IndexSet.Parse(rules[i].SucceededIndexes, job.Spec?.Completions ?? 0);
            var succeeded = wanted?.CountIn(count.Completed) ?? count.Completed.Count;
            // A rule can name fewer indexes than its count, or none, after the Job was scaled down.
            if (succeeded > 0 && (succeeded == wanted?.Count || succeeded >= rules[i].SucceededCount))
                return new JobVerdict(true, "SuccessPolicy", $"Matched rules at index {i}");
        }
        return null;
    }

    /// <summary>When the Job exceeds its active deadline. Null if it has none or is suspended.</summary>
    public static DateTimeOffset? Deadline(Job job) =>
        job.Spec is { ActiveDeadlineSeconds: { } seconds, Suspend: not true } && job.Status?.StartTime is { } start
            ? start.Value.PlusSeconds(seconds)
            : null;

    public static bool IsFinished(JobStatus? status) => Find(status, "Complete") is not null || Find(status, "Failed") is not null;

    public static JobCondition? Find(JobStatus? status, string type) =>
        status?.Conditions?.FirstOrDefault(c => c.Type == type && c.Status == "True");

    /// <summary>Container restarts count towards the same limit as failed pods.</summary>
    private static bool RestartsExceed(Job job, IReadOnlyCollection<Pod> pods, int limit)
    {
        if (job.Spec?.Template?.Spec?.RestartPolicy != "OnFailure") return false;
        var restarts = pods.Where(p => p.Phase is "Running" or "Pending")
            .SelectMany(p => (p.Status?.InitContainerStatuses ?? []).Concat(p.Status?.ContainerStatuses ?? []))
            .Sum(c => (long)c.RestartCount);
        return limit == 0 ? restarts > 0 : restarts >= limit;
    }
}
