using System.Collections.Concurrent;

namespace MiniKube.Machinery.Api.Schema;

/// <summary>The regular expressions that the process has used lately. Many definitions and policies have the same ones.</summary>
internal static class PatternCache
{
    /// <summary>The cost of all that are kept. Their memory grows with it, to about 150 MB.</summary>
    private const long MostCost = 30_000_000;

    private static readonly ConcurrentDictionary<string, ValuePattern> Patterns = new(StringComparer.Ordinal);
    private static long _cost;

    public static ValuePattern Get(string text)
    {
        if (Patterns.TryGetValue(text, out var known)) return known;
        var pattern = new ValuePattern(text);
        if (pattern.Cost > ValuePattern.MostCost) return pattern;
        if (Interlocked.Add(ref _cost, pattern.Cost) > MostCost)
        {
            Interlocked.Exchange(ref _cost, pattern.Cost);
            Patterns.Clear();
        }

        return Patterns.GetOrAdd(text, pattern);
    }
}
