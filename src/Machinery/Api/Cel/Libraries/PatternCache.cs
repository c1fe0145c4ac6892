using System.Collections.Concurrent;
using MiniKube.Machinery.Api.Cel.Evaluation;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Cel.Libraries;

/// <summary>Regular expressions in the syntax of Go, which take time in proportion to the text. Most are literals of expressions that are
/// evaluated again and again, so they are kept.</summary>
internal static class PatternCache
{
    private const int Kept = 1000;
    private const int LongestKept = 1000;

    private static readonly ConcurrentDictionary<string, ValuePattern> Patterns = new(StringComparer.Ordinal);

    /// <summary>Null where the pattern is malformed.</summary>
    /// <param name="budget">Making an expression takes much longer than applying it; null where nothing is evaluated.</param>
    public static ValuePattern? Find(string pattern, CelBudget? budget)
    {
        if (Patterns.TryGetValue(pattern, out var known)) return known;
        long characters = Math.Min(ValuePattern.Characters(pattern), ValuePattern.MostCharacters);
        budget?.Work(4000 + (100L * pattern.Length) + (4 * characters * characters * characters));
        var made = new ValuePattern(pattern);
        if (made.Complaint() is not null) return null;
        if (Patterns.Count >= Kept) Patterns.Clear();
        if (pattern.Length <= LongestKept) Patterns[pattern] = made;
        return made;
    }
}
