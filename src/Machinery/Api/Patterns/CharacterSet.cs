using System.Collections.Frozen;
using System.Globalization;
using System.Numerics;
using System.Text;

namespace MiniKube.Machinery.Api.Patterns;

/// <summary>The code points of a class such as <c>[^a-z\pN]</c>.</summary>
internal sealed class CharacterSet
{
    public const int LastCodePoint = 0x10FFFF;

    /// <summary>The categories Lu, Ll and Lt.</summary>
    public const uint CasedLetters = 0b111;

    /// <summary>In the order of <see cref="UnicodeCategory"/>.</summary>
    private static readonly string[] CategoryNames =
        "Lu Ll Lt Lm Lo Mn Mc Me Nd Nl No Zs Zl Zp Cc Cf Cs Co Pc Pd Ps Pe Pi Pf Po Sm Sc Sk So Cn".Split(' ');

    /// <summary>Sorted, and without overlaps.</summary>
    private readonly (int First, int Last)[] _ranges;
    private readonly uint _categories;
    private readonly bool _isNegated;
    private readonly bool _ignoresCase;

    /// <param name="categories">A bit for each <see cref="UnicodeCategory"/> that belongs to it, besides the ranges.</param>
    public CharacterSet(List<(int First, int Last)> ranges, uint categories = 0, bool isNegated = false, bool ignoresCase = false)
    {
        (_ranges, _categories, _isNegated, _ignoresCase) = (Merge(ranges), categories, isNegated, ignoresCase);
        Steps = (1 + (BitOperations.Log2((uint)_ranges.Length) / 2) + (categories == 0 ? 0 : 1)) * (ignoresCase ? 4 : 1);
    }

    /// <summary>The cost of <see cref="Contains"/>, in steps.</summary>
    public int Steps { get; }

    /// <summary>The bits of a category such as <c>Lu</c> or <c>L</c>; 0 if the name is not known.</summary>
    public static uint Categories(ReadOnlySpan<char> name)
    {
        if (name is "Any") return uint.MaxValue;
        var bits = 0u;
        for (var i = 0; i < CategoryNames.Length && !name.IsEmpty; i++)
            if (CategoryNames[i].AsSpan().StartsWith(name)) bits |= 1u << i;
        return bits;
    }

    /// <summary>The ranges of a class such as <c>[:alpha:]</c>, each as its first and last character; null if the name is not known.
    /// </summary>
    public static string? Posix(ReadOnlySpan<char> name) => name switch
    {
        "alnum" => "09AZaz",
        "alpha" => "AZaz",
        "ascii" => "\0\x7f",
        "blank" => "\t\t  ",
        "cntrl" => "\0\x1f\x7f\x7f",
        "digit" => "09",
        "graph" => "!~",
        "lower" => "az",
        "print" => " ~",
        "punct" => "!/:@[`{~",
        "space" => "\t\r  ",
        "upper" => "AZ",
        "word" => "09AZ__az",
        "xdigit" => "09AFaf",
        _ => null,
    };

    public bool Contains(Rune c) => _isNegated != (IsInRanges(c) || IsInCategories(c) || (_ignoresCase && HasOtherCase(c)));

    /// <summary>The parser has already added the other cases to the categories.</summary>
    private bool HasOtherCase(Rune c)
    {
        foreach (var other in LetterCases.Of(c))
        {
            if (other != c && IsInRanges(other)) return true;
        }

        return false;
    }

    private bool IsInCategories(Rune c) => _categories != 0 && (_categories & (1u << (int)Rune.GetUnicodeCategory(c))) != 0;

    private bool IsInRanges(Rune c)
    {
        var (low, high) = (0, _ranges.Length);
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (c.Value < _ranges[middle].First) high = middle;
            else if (c.Value > _ranges[middle].Last) low = middle + 1;
            else return true;
        }

        return false;
    }

    private static (int, int)[] Merge(List<(int First, int Last)> ranges)
    {
        ranges.Sort();
        var merged = new List<(int First, int Last)>();
        foreach (var range in ranges)
        {
            if (merged is [.., var last] && range.First <= last.Last + 1) merged[^1] = (last.First, Math.Max(last.Last, range.Last));
            else merged.Add(range);
        }

        return [.. merged];
    }
}

/// <summary>Unicode's simple case folding, as in Go. A letter can have more than two cases: Σ, σ and ς.</summary>
internal static class LetterCases
{
    /// <summary>Only the first two planes have letters with cases.</summary>
    private const int CodePoints = 0x20000;
    private const int LongS = 0x17F;

    private static readonly FrozenDictionary<int, Rune[]> Cases = Enumerable.Range(0, CodePoints)
        .Where(Rune.IsValid).Select(c => new Rune(c)).Where(c => Fold(c) != c)
        .GroupBy(Fold, Rune[] (folded, others) => [folded, .. others])
        .SelectMany(cases => cases.Select(c => KeyValuePair.Create(c.Value, cases))).ToFrozenDictionary();

    /// <summary>All case variants of the letter, including itself; empty if it has no others.</summary>
    public static Rune[] Of(Rune c) => Cases.TryGetValue(c.Value, out var cases) ? cases : [];

    /// <summary>.NET does not map the long s.</summary>
    private static Rune Fold(Rune c) => c.Value == LongS ? new Rune('s') : Rune.ToLowerInvariant(Rune.ToUpperInvariant(c));
}
