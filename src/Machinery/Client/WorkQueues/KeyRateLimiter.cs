namespace MiniKube.Machinery.Client.WorkQueues;

/// <summary>A token bucket for each key: it can run <see cref="Burst"/> times without delay, and then once per
/// <see cref="Interval"/>.</summary>
public sealed record KeyRate(int Burst, TimeSpan Interval);

/// <summary>Applies a <see cref="KeyRate"/>. Not safe for concurrent use.</summary>
internal sealed class KeyRateLimiter<TKey>(KeyRate rate, TimeProvider time)
    where TKey : notnull
{
    private readonly long _start = time.GetTimestamp();

    // When the bucket of each key is full again.
    private readonly Dictionary<TKey, TimeSpan> _fullAt = [];
    private TimeSpan _nextCleanup;

    /// <summary>Takes a token, and returns how long the key must wait for it. Zero or less if it can run now.</summary>
    public TimeSpan Reserve(TKey key)
    {
        var (now, refill) = (time.GetElapsedTime(_start), rate.Burst * rate.Interval);
        if (now >= _nextCleanup)
        {
            foreach (var (known, at) in _fullAt)
                if (at <= now) _fullAt.Remove(known);
            _fullAt.TrimExcess();
            _nextCleanup = now + refill;
        }

        var before = _fullAt.GetValueOrDefault(key);
        var fullAt = _fullAt[key] = (before > now ? before : now) + rate.Interval;
        return fullAt - now - refill;
    }
}
