namespace MiniKube.Machinery.Limits;

/// <summary>A token bucket for each key: it may act <paramref name="burst"/> times without delay, and then once per
/// <paramref name="interval"/>. A key takes memory only until its bucket is full again. Thread-safe.</summary>
/// <param name="limit">Null for a rate that Kubernetes has too, such as that of a client.</param>
public sealed class KeyedRate<TKey>(Limit? limit, int burst, TimeSpan interval, TimeProvider time)
    where TKey : notnull
{
    private readonly Lock _gate = new();
    private readonly long _start = time.GetTimestamp();
    private readonly TimeSpan _refill = burst * interval;

    // When the bucket of each key is full again.
    private readonly Dictionary<TKey, TimeSpan> _fullAt = [];
    private TimeSpan _nextCleanup;

    /// <summary>Takes a token, and returns how long the key must wait for it. Zero or less if it may act now.</summary>
    public TimeSpan Reserve(TKey key) => Take(key, canWait: true);

    /// <summary>Takes a token if there is one.</summary>
    public bool TryTake(TKey key) => Take(key, canWait: false) <= TimeSpan.Zero;

    /// <summary>Waits for a token. A wait that is cancelled gives it back.</summary>
    public async ValueTask WaitAsync(TKey key, CancellationToken cancellationToken)
    {
        var delay = Reserve(key);
        try
        {
            if (delay > TimeSpan.Zero) await Task.Delay(delay, time, cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            // Otherwise callers that time out here and try again would make the wait longer and longer, and none would get through.
            lock (_gate)
            {
                if (_fullAt.TryGetValue(key, out var fullAt)) _fullAt[key] = fullAt - interval;
            }

            throw;
        }
    }

    private TimeSpan Take(TKey key, bool canWait)
    {
        lock (_gate)
        {
            var now = time.GetElapsedTime(_start);
            if (now >= _nextCleanup) RemoveFullBuckets(now);
            var before = _fullAt.GetValueOrDefault(key);
            var fullAt = (before > now ? before : now) + interval;
            var delay = fullAt - now - _refill;
            if (delay > TimeSpan.Zero) Record(delay, canWait);
            if (canWait || delay <= TimeSpan.Zero) _fullAt[key] = fullAt;
            return delay;
        }
    }

    private void Record(TimeSpan delay, bool canWait)
    {
        if (!canWait)
        {
            limit?.Reached();
            return;
        }

        limit?.Touched();
        limit?.Waited(delay);
    }

    private void RemoveFullBuckets(TimeSpan now)
    {
        foreach (var (key, fullAt) in _fullAt)
            if (fullAt <= now) _fullAt.Remove(key);
        _fullAt.TrimExcess();
        _nextCleanup = now + _refill;
    }
}
