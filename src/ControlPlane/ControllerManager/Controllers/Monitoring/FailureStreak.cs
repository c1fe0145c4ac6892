namespace MiniKube.ControlPlane.ControllerManager.Controllers.Monitoring;

/// <summary>Tracks how long an operation has been failing. Safe for concurrent use.</summary>
internal sealed class FailureStreak(TimeProvider time)
{
    /// <summary>Retries are more frequent than this. A watch that resumes without events reports no success.</summary>
    private static readonly TimeSpan LongestGap = TimeSpan.FromSeconds(90);
    private volatile Failures? _failures;

    /// <summary>The time between the first and the latest failure.</summary>
    public TimeSpan Duration => Current is { } current ? current.Last - current.First : TimeSpan.Zero;

    private Failures? Current => _failures is { } failures && time.GetUtcNow() - failures.Last <= LongestGap ? failures : null;

    public void Fail()
    {
        var now = time.GetUtcNow();
        _failures = new Failures(Current?.First ?? now, now);
    }

    public void End() => _failures = null;

    private sealed record Failures(DateTimeOffset First, DateTimeOffset Last);
}
