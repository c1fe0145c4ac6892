namespace MiniKube.Node.Kubelet.Stats;

/// <summary>Turns the CPU time that something has used into its recent rate. Not thread-safe.</summary>
public sealed class CpuRates(TimeProvider time)
{
    /// <summary>A shorter interval would mostly show noise, so the previous rate is repeated.</summary>
    private static readonly TimeSpan MinInterval = TimeSpan.FromSeconds(1);

    private Dictionary<string, Sample> _earlier = [], _latest = [];

    /// <summary>Begins a round of measurements, and forgets whatever was not measured in the last one.</summary>
    public void BeginRound() => (_earlier, _latest) = (_latest, []);

    /// <summary>Returns the rate since the previous round, or at first since the start, in billionths of a CPU.</summary>
    public long NanoCores(string key, long nanoseconds, DateTimeOffset started)
    {
        var now = time.GetTimestamp();
        var before = _earlier.GetValueOrDefault(key) is { } known && known.Nanoseconds <= nanoseconds ? known : null;
        var elapsed = before is null ? time.GetUtcNow() - started : time.GetElapsedTime(before.Timestamp, now);
        var seconds = Math.Max(elapsed.TotalSeconds, MinInterval.TotalSeconds);
        _latest[key] = before is not null && elapsed < MinInterval
            ? before
            : new Sample(now, nanoseconds, (long)((nanoseconds - (before?.Nanoseconds ?? 0)) / seconds));
        return _latest[key].Rate;
    }

    private sealed record Sample(long Timestamp, long Nanoseconds, long Rate);
}
