using System.Collections.Concurrent;

namespace MiniKube.Machinery.Api.Patterns;

/// <summary>The regular expressions that the process has used lately. Many definitions and policies have the same ones.</summary>
internal static class PatternCache
{
    /// <summary>The size of all that are kept: 50 MB at most.</summary>
    private const long MostSize = 4 * ValuePattern.MostSize;

    private static readonly ConcurrentDictionary<string, ValuePattern> Patterns = new(StringComparer.Ordinal);
    private static long _size;

    public static ValuePattern Get(string text)
    {
        if (Patterns.TryGetValue(text, out var known)) return known;
        var pattern = new ValuePattern(text);
        if (pattern.Size > ValuePattern.MostSize) return pattern;
        if (Interlocked.Add(ref _size, pattern.Size) > MostSize)
        {
            Interlocked.Exchange(ref _size, pattern.Size);
            Patterns.Clear();
        }

        return Patterns.GetOrAdd(text, pattern);
    }
}
