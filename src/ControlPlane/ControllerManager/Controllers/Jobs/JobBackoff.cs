using MiniKube.Machinery.Api.Meta;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Jobs;

/// <summary>The failures of a Job since its last success, even ignored ones. They delay the next pod by 10 s, 20 s, 40 s and so on, up to
/// 10 minutes. As in Kubernetes, they are kept only in memory.</summary>
public readonly record struct JobBackoff(int Failures, DateTimeOffset LastFailure)
{
    private static readonly TimeSpan FirstDelay = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MaxDelay = TimeSpan.FromMinutes(10);

    /// <summary>When the next pod may be created.</summary>
    public DateTimeOffset EndsAt
    {
        get
        {
            if (Failures == 0) return DateTimeOffset.MinValue;
            var delay = FirstDelay * Math.Pow(2, Math.Min(Failures - 1, 10));
            return LastFailure.Plus(delay < MaxDelay ? delay : MaxDelay);
        }
    }

    /// <summary>Adds the pods that have ended since the last reconcile, by their end times.</summary>
    public JobBackoff With(IReadOnlyList<DateTimeOffset> successes, IReadOnlyList<DateTimeOffset> failures)
    {
        if (successes.Count == 0) return failures.Count == 0 ? this : new JobBackoff(Failures + failures.Count, failures.Max());
        var lastSuccess = successes.Max();
        return default(JobBackoff).With([], [.. failures.Where(at => at > lastSuccess)]);
    }
}
