namespace MiniKube.Addons.Console.Watching;

/// <summary>Keeps the Events of a large cluster from flooding the timeline. In each period, the first few with the same reason are
/// shown, and the others become one entry at its end. Thread-safe.</summary>
internal sealed class EventDigest(TimeProvider time)
{
    /// <summary>Users choose the reasons of their Events. Further ones share a group.</summary>
    private const int MaxGroups = 10;
    private const int MaxShownOfGroup = 2;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(15);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, (int Count, TimelineEntry Latest)> _groups = new(StringComparer.Ordinal);
    private readonly List<TimelineEntry> _shown = [];
    private long _periodBegan;

    /// <summary>Whether <see cref="Take"/> has to be called again even if nothing is added.</summary>
    public bool IsCounting
    {
        get
        {
            lock (_gate) return _groups.Count > 0;
        }
    }

    public void Add(string reason, TimelineEntry entry)
    {
        lock (_gate)
        {
            if (_groups.Count == 0) _periodBegan = time.GetTimestamp();
            var key = _groups.Count < MaxGroups || _groups.ContainsKey(reason) ? reason : "";
            var (count, latest) = _groups.GetValueOrDefault(key);
            _groups[key] = (count + 1, count > MaxShownOfGroup && latest.Time > entry.Time ? latest : entry);
            if (count < MaxShownOfGroup) _shown.Add(entry);
        }
    }

    /// <summary>The entries to show since the last call.</summary>
    public List<TimelineEntry> Take()
    {
        lock (_gate)
        {
            List<TimelineEntry> entries = [.. _shown];
            _shown.Clear();
            if (time.GetElapsedTime(_periodBegan) < Period) return entries;
            entries.AddRange(_groups.Values.Where(group => group.Count > MaxShownOfGroup)
                .Select(group => Rest(group.Count - MaxShownOfGroup, group.Latest)));
            _groups.Clear();
            return entries;
        }
    }

    private static TimelineEntry Rest(int count, TimelineEntry latest) =>
        count == 1
            ? latest
            : latest with { Process = "", Text = $"{count} more Events (`mk get events -A` lists them), such as: {latest.Text}" };
}
