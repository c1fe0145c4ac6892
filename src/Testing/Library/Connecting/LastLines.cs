using System.Collections.Concurrent;

namespace MiniKube.Testing.Connecting;

/// <summary>The end of a program's output, for an error message. Thread-safe.</summary>
internal sealed class LastLines(int max = 40)
{
    private readonly ConcurrentQueue<string> _lines = new();

    public bool IsEmpty => _lines.IsEmpty;

    public void Add(string line)
    {
        _lines.Enqueue(line);
        if (_lines.Count > max)
            _lines.TryDequeue(out _);
    }

    /// <summary>Returns the title, followed by the lines.</summary>
    public string Below(string title, string indent = "") => string.Join($"\n{indent}", _lines.Prepend(title));
}
