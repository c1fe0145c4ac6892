namespace MiniKube.Testing.Reporting;

/// <summary>The output of a program in one run. Of an endless one, it keeps the beginning and the end. Thread-safe.</summary>
internal sealed class OutputLog
{
    /// <summary>For each of the two parts.</summary>
    private const int MaxCharacters = 2_000_000;

    private readonly List<string> _first = [];
    private readonly List<DateTimeOffset> _times = [];
    private readonly Queue<string> _last = new();
    private int _firstSize, _lastSize, _dropped;

    public IReadOnlyList<string> Lines
    {
        get
        {
            lock (_first)
                return _dropped > 0 ? [.. _first, $"({Report.Count(_dropped, "line")} left out)", .. _last] : [.. _first, .. _last];
        }
    }

    /// <summary>The number of lines that had arrived by then. It only counts those of the beginning.</summary>
    public int CountBefore(DateTimeOffset time)
    {
        lock (_first) return _times.FindLastIndex(arrival => arrival < time) + 1;
    }

    public void Add(string line)
    {
        lock (_first)
        {
            if (_firstSize < MaxCharacters)
            {
                _first.Add(line);
                _times.Add(DateTimeOffset.UtcNow);
                _firstSize += line.Length + 1;
                return;
            }

            _last.Enqueue(line);
            for (_lastSize += line.Length + 1; _lastSize > MaxCharacters; _dropped++) _lastSize -= _last.Dequeue().Length + 1;
        }
    }
}
