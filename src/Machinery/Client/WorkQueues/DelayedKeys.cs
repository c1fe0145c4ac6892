using System.Diagnostics.CodeAnalysis;

namespace MiniKube.Machinery.Client.WorkQueues;

/// <summary>Keys that are added to a queue later. One timer is set to the earliest of them.</summary>
[SuppressMessage("Design", "CA1001", Justification = "Clear stops the timer, and an idle timer holds nothing.")]
internal sealed class DelayedKeys<TKey>
    where TKey : notnull
{
    /// <summary>Longer than any useful delay, and short enough for a timestamp.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromDays(100 * 365);

    /// <summary>A timer can wait for at most 49 days. For longer delays it fires in between and is set again.</summary>
    private static readonly TimeSpan LongestTimer = TimeSpan.FromDays(1);

    private readonly Lock _gate = new();
    private readonly SortedSet<Entry> _order = new(Comparer<Entry>.Create((a, b) => (a.Due, a.Number).CompareTo((b.Due, b.Number))));
    private readonly Dictionary<TKey, Entry> _entries = [];
    private readonly TimeProvider _time;
    private readonly Action<TKey> _release;
    private readonly ITimer _timer;
    private long _added;

    public DelayedKeys(TimeProvider time, Action<TKey> release)
    {
        (_time, _release) = (time, release);
        _timer = time.CreateTimer(_ => Release(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public void Add(TKey key, TimeSpan delay)
    {
        lock (_gate)
        {
            if (delay > Longest) delay = Longest;
            var due = _time.GetTimestamp() + (long)(delay.TotalSeconds * _time.TimestampFrequency);
            if (_entries.TryGetValue(key, out var known) && known.Due <= due) return;
            Remove(key);
            _order.Add(_entries[key] = new Entry(key, due, _added++));
            SetTimer();
        }
    }

    public void Remove(TKey key)
    {
        lock (_gate)
        {
            if (_entries.Remove(key, out var entry)) _order.Remove(entry);
        }
    }

    public void Clear()
    {
        lock (_gate)
        {
            _entries.Clear();
            _order.Clear();
            _timer.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }
    }

    private void Release()
    {
        var released = new List<TKey>();
        lock (_gate)
        {
            var now = _time.GetTimestamp();
            while (_order.Min is { } first && first.Due <= now)
            {
                Remove(first.Key);
                released.Add(first.Key);
            }

            SetTimer();
        }

        foreach (var key in released) _release(key);
    }

    private void SetTimer()
    {
        if (_order.Min is not { Due: var due }) return;
        var wait = _time.GetElapsedTime(_time.GetTimestamp(), due);
        if (wait > LongestTimer) wait = LongestTimer;
        _timer.Change(wait > TimeSpan.Zero ? wait + TimeSpan.FromMilliseconds(1) : TimeSpan.Zero, Timeout.InfiniteTimeSpan);
    }

    /// <param name="Number">Orders entries that are due at the same time.</param>
    private sealed record Entry(TKey Key, long Due, long Number);
}
