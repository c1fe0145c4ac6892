using System.Collections.Concurrent;

namespace MiniKube.Machinery.Api.Patterns;

/// <summary>The regular expressions of one definition or policy. Each is prepared once, however often it occurs, and together they may be
/// as large as a single one. Thread-safe.</summary>
/// <param name="isStored">They were accepted when they were written, so the limit for all together does not apply.</param>
public sealed class PatternSet(bool isStored = false)
{
    private const string TooComplex =
        "error parsing regexp: expression too large: the different regular expressions are too complex together";

    public bool IsStored => isStored;

    private readonly ConcurrentDictionary<string, ValuePattern> _patterns = new(StringComparer.Ordinal);
    private long _size;

    /// <summary>Adds a pattern.</summary>
    /// <returns>Why it cannot be used; null if it can.</returns>
    public string? Complaint(string text)
    {
        if (Find(text) is { } known) return known.Complaint;
        if (Interlocked.Read(ref _size) > ValuePattern.MostSize) return TooComplex;
        var pattern = PatternCache.Get(text);
        if (!isStored && Interlocked.Add(ref _size, pattern.Size) > ValuePattern.MostSize) return pattern.Complaint ?? TooComplex;
        return _patterns.GetOrAdd(text, pattern).Complaint;
    }

    /// <summary>Adds a pattern that was checked when it was written.</summary>
    internal ValuePattern Get(string text) => _patterns.GetOrAdd(text, PatternCache.Get);

    internal ValuePattern? Find(string text) => _patterns.GetValueOrDefault(text);
}
