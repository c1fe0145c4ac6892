namespace MiniKube.Node.Kubelet.Model;

/// <summary>Exponential delays per key: the first failure acts at once, then initial, doubling up to max. An entry
/// that was not used for twice the maximum is forgotten. Safe for concurrent use.</summary>
public sealed class BackOff(TimeSpan initial, TimeSpan max, TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, Entry> _entries = new(StringComparer.Ordinal);

    /// <param name="FailedAt">The time of the latest failure as it was reported. The other times are those of the steady clock.</param>
    private readonly record struct Entry(TimeSpan Delay, DateTimeOffset LastUpdate, DateTimeOffset FailedAt, DateTimeOffset Start);

    /// <summary>The delay in force for the key; zero when it has none.</summary>
    public TimeSpan Get(string key)
    {
        lock (_gate) return _entries.TryGetValue(key, out var entry) ? entry.Delay : TimeSpan.Zero;
    }

    /// <summary>How long is left of the delay counted from <paramref name="since"/>; zero when acting is allowed.</summary>
    public TimeSpan Remaining(string key, DateTimeOffset since)
    {
        lock (_gate)
        {
            if (!_entries.TryGetValue(key, out var entry)) return TimeSpan.Zero;
            _entries[key] = entry = WithFailure(entry, since);
            var left = entry.Delay - (time.GetSteadyNow() - entry.Start);
            return left > TimeSpan.Zero && !Expired(entry) ? left : TimeSpan.Zero;
        }
    }

    /// <summary>Records one more failure, seen at <paramref name="at"/>, and lengthens the delay.</summary>
    public void Next(string key, DateTimeOffset at)
    {
        lock (_gate)
        {
            var entry = WithFailure(_entries.GetValueOrDefault(key), at);
            _entries[key] = entry with { Delay = Expired(entry) ? initial : Min(entry.Delay * 2, max), LastUpdate = time.GetSteadyNow() };
        }
    }

    public void Forget(string key)
    {
        lock (_gate) _entries.Remove(key);
    }

    /// <summary>Drops every entry whose key begins so; for a pod that is gone.</summary>
    public void ForgetAll(string prefix)
    {
        lock (_gate)
        {
            foreach (var key in _entries.Keys.Where(k => k.StartsWith(prefix, StringComparison.Ordinal)).ToArray()) _entries.Remove(key);
        }
    }

    // The wall clock is read only once for each failure, because it can be set back. A failure in the future counts from now.
    private Entry WithFailure(Entry entry, DateTimeOffset at) => entry.FailedAt == at
        ? entry
        : entry with { FailedAt = at, Start = time.GetSteadyNow().Plus(Min(at - time.GetUtcNow(), TimeSpan.Zero)) };

    private bool Expired(Entry entry) => entry.Delay == TimeSpan.Zero || entry.Start - entry.LastUpdate > max * 2;

    private static TimeSpan Min(TimeSpan a, TimeSpan b) => a < b ? a : b;
}
