using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace MiniKube.Machinery.Api.Schema;

/// <summary>
/// A regular expression in the syntax of Go, which is that of schemas. It takes time in proportion to the text, whatever the pattern.
/// </summary>
public sealed class ValuePattern(string text)
{
    private readonly Lazy<Regex> _regex =
        new(() => new Regex(Translate(text), RegexOptions.NonBacktracking | RegexOptions.CultureInvariant));

    private readonly Lazy<long> _size = new(() => Measure(text) ?? long.MaxValue);
    private string? _complaint;

    /// <summary>The largest number of repetitions, those of groups within groups multiplied: the limit of Go.</summary>
    private const int MostRepetitions = 1000;

    /// <summary>The time and the memory that it takes to prepare a pattern grow steeply with the characters that it tells apart.</summary>
    private const int MostCharacters = 128;

    /// <summary>The highest <see cref="Cost"/>: enough for one pattern with the most characters, or for about 200 usual ones.</summary>
    internal const long MostCost = 8_000_000;

    /// <summary>What it takes at most to prepare the pattern, in steps of 100 ns.</summary>
    internal long Cost => field > 0 ? field : field = Estimate(text);

    /// <summary>Whether the cost has been paid.</summary>
    internal bool IsPrepared => _regex.IsValueCreated;

    /// <summary>Why the pattern cannot be used; null if it can.</summary>
    public static string? Complaint(string pattern) => new ValuePattern(pattern).Complaint();

    /// <inheritdoc cref="Complaint(string)"/>
    internal string? Complaint() => IsPrepared ? null : _complaint ??= Prepare();

    private string? Prepare()
    {
        if (Measure(text) is null) return "error parsing regexp: invalid repeat count";
        if (Characters(text) > MostCharacters)
            return $"error parsing regexp: expression too large: more than {MostCharacters} different characters";
        if (Cost > MostCost) return "error parsing regexp: expression too large";
        try
        {
            Matches("");
            return null;
        }
        catch (Exception e) when (e is ArgumentException or NotSupportedException)
        {
            return $"error parsing regexp: {e.Message}";
        }
    }

    /// <exception cref="ArgumentException">The pattern is malformed.</exception>
    public Regex Regex => _regex.Value;

    /// <inheritdoc cref="Regex"/>
    public bool Matches(string value) => Regex.IsMatch(value);

    /// <summary>The steps that it can take to match a text. At each character, every character of the pattern may have to be looked at,
    /// with the repetitions written out. Each step takes up to 5 ns.</summary>
    public long StepsFor(string value) => (long)Math.Min((double)value.Length * _size.Value, long.MaxValue / 2);

    /// <summary>The cost of the automaton states that matching has created, in addition to <see cref="StepsFor"/>. It is estimated from
    /// allocated memory. Typical patterns create few states, but <c>a.{20}b</c> creates one for almost every character.</summary>
    /// <param name="allocated">What the thread had allocated before the matches.</param>
    internal static long StepsSince(long allocated) => (GC.GetAllocatedBytesForCurrentThread() - allocated) / 8;

    public override string ToString() => text;

    /// <summary>
    /// The same expression for .NET, where <c>$</c> also matches before a last line feed and classes such as <c>\d</c> hold more than
    /// ASCII.
    /// </summary>
    /// <exception cref="ArgumentException">The pattern has a comment, or a flag that allows them. Go has neither.</exception>
    internal static string Translate(string pattern)
    {
        var result = new StringBuilder(pattern.Length + 16);
        var inClass = false;
        for (var i = 0; i < pattern.Length; i++)
        {
            var c = pattern[i];
            if (c == '\\' && i + 1 < pattern.Length)
            {
                result.Append(Escape(pattern[++i], inClass));
                continue;
            }

            if (c == '[' && !inClass)
            {
                inClass = true;
                result.Append(c);
                if (i + 1 < pattern.Length && pattern[i + 1] == '^') result.Append(pattern[++i]);
                if (i + 1 < pattern.Length && pattern[i + 1] == ']') result.Append('\\').Append(pattern[++i]);
                continue;
            }

            if (c == '[' && i + 1 < pattern.Length && pattern[i + 1] == ':' && Posix(pattern, ref i) is { } named)
            {
                result.Append(named);
                continue;
            }

            if (c == '(' && !inClass && HasComments(pattern.AsSpan(i))) throw new ArgumentException("invalid or unsupported Perl syntax");
            inClass = inClass && c != ']';
            result.Append(c switch
            {
                '$' when !inClass => @"\z",
                '[' when inClass => @"\[",
                'P' when i >= 2 && pattern[i - 1] == '?' && pattern[i - 2] == '(' => "",
                _ => c.ToString(),
            });
        }

        return result.ToString();
    }

    /// <summary>The size of a pattern: its characters, with the repetitions written out. Null if it has too many repetitions; those of
    /// groups within groups are multiplied.</summary>
    internal static long? Measure(string pattern)
    {
        // Of each open group: its most repetitions so far, and its size.
        var groups = new Stack<(int Repetitions, long Size)>([(1, 0)]);
        var last = (Repetitions: 1, Size: 1L);
        for (var i = 0; i < pattern.Length; i++)
        {
            if (pattern[i] == '(')
            {
                groups.Push((1, 1));
                continue;
            }

            var counted = 0L;
            if (pattern[i] == ')' && groups.Count > 1)
            {
                last = groups.Pop();
            }
            else if (pattern[i] == '{' && Repetitions(pattern, i) is { } count)
            {
                count = Math.Max(count, 1);
                if (count > MostRepetitions || last.Repetitions * count > MostRepetitions) return null;
                counted = last.Size;
                last = (last.Repetitions * count, last.Size * count);
            }
            else
            {
                last = (1, 1);
                if (pattern[i] == '\\') i++;
                else if (pattern[i] == '[') i = EndOfClass(pattern, i);
            }

            var group = groups.Pop();
            groups.Push((Math.Max(group.Repetitions, last.Repetitions), group.Size + last.Size - counted));
        }

        return groups.Sum(g => g.Size);
    }

    /// <summary>The different characters of a pattern, including those that are written as a number or as a class of Unicode.</summary>
    private static int Characters(string pattern) => pattern.Distinct().Count() + pattern.Split('\\').Skip(1)
        .Where(e => e is ['u' or 'x' or 'c' or 'p' or 'P' or (>= '0' and <= '7'), ..])
        .DistinctBy(e => e[..Math.Min(e.Length, 5)]).Count();

    /// <summary>Preparing compares each different character or class with each group of characters that the pattern tells apart. The
    /// factors are measured.</summary>
    private static long Estimate(string pattern)
    {
        var sets = new HashSet<string>(StringComparer.Ordinal);
        for (var i = 0; i < pattern.Length; i++)
        {
            var start = i;
            if (pattern[i] == '[') i = EndOfClass(pattern, i);
            else if (pattern[i] == '\\') i += EscapeLength(pattern.AsSpan(i + 1));
            else if ("()|*+?^${},".Contains(pattern[i], StringComparison.Ordinal)) continue;
            sets.Add(pattern[start..Math.Min(i + 1, pattern.Length)]);
        }

        var characters = Characters(string.Concat(sets));
        var unicodeClasses = sets.Sum(s => s.Split('\\').Skip(1).Count(e => e is ['p' or 'P' or 'b' or 'B', ..]));
        return 5000 + (150L * pattern.Length) + (300L * sets.Count * characters) + (15_000L * unicodeClasses);
    }

    /// <param name="rest">What follows the backslash.</param>
    private static int EscapeLength(ReadOnlySpan<char> rest) => rest switch
    {
        ['u', ..] => 5,
        ['p' or 'P', '{', _, '}', ..] => 4,
        ['p' or 'P', ..] => 5,
        ['x' or (>= '0' and <= '7'), ..] => 3,
        ['c', ..] => 2,
        _ => 1,
    };

    /// <summary>The bracket that ends a class such as <c>[^](]</c>. What is in it has no other meaning.</summary>
    private static int EndOfClass(string pattern, int at)
    {
        at++;
        if (at < pattern.Length && pattern[at] == '^') at++;
        for (var first = at; at < pattern.Length && (pattern[at] != ']' || at == first); at++)
        {
            if (pattern[at] == '\\') at++;
            else if (pattern[at] == '[' && at + 1 < pattern.Length && pattern[at + 1] == ':') Posix(pattern, ref at);
        }

        return at;
    }

    /// <summary>The upper bound of <c>{n}</c>, <c>{n,}</c> or <c>{n,m}</c>; null where the brace stands for itself.</summary>
    private static int? Repetitions(string pattern, int at)
    {
        var length = pattern.AsSpan(at + 1).IndexOfAnyExcept("0123456789,");
        if (length < 0 || pattern[at + 1 + length] != '}') return null;
        var largest = 0;
        foreach (var bound in pattern.Substring(at + 1, length).Split(','))
        {
            if (bound.Length == 0) continue;
            largest = Math.Max(largest, int.TryParse(bound, CultureInfo.InvariantCulture, out var number) ? number : int.MaxValue);
        }

        return largest;
    }

    /// <param name="group">From its opening bracket on.</param>
    private static bool HasComments(ReadOnlySpan<char> group)
    {
        if (group.Length < 3 || group[1] != '?') return false;
        var flags = group[2..];
        var end = flags.IndexOfAnyExcept("imsnxU-");
        return flags[0] == '#' || flags[..(end < 0 ? flags.Length : end)].ContainsAny('n', 'x');
    }

    private static string Escape(char c, bool inClass) => c switch
    {
        'd' => inClass ? "0-9" : "[0-9]",
        'w' => inClass ? "0-9A-Za-z_" : "[0-9A-Za-z_]",
        's' => inClass ? @"\t\n\f\r " : @"[\t\n\f\r ]",
        '_' => "_",
        'D' when !inClass => "[^0-9]",
        'W' when !inClass => "[^0-9A-Za-z_]",
        'S' when !inClass => @"[^\t\n\f\r ]",
        _ => $"\\{c}",
    };

    /// <summary>The characters of a class such as <c>[:alpha:]</c>; null where it is none, and the position stays.</summary>
    private static string? Posix(string pattern, ref int at)
    {
        var end = pattern.IndexOf(":]", at + 2, Math.Min(pattern.Length - at - 2, "xdigit:]".Length), StringComparison.Ordinal);
        var characters = end < 0 ? null : pattern[(at + 2)..end] switch
        {
            "alnum" => "0-9A-Za-z",
            "alpha" => "A-Za-z",
            "digit" => "0-9",
            "lower" => "a-z",
            "upper" => "A-Z",
            "xdigit" => "0-9A-Fa-f",
            "word" => "0-9A-Za-z_",
            "space" => @"\t\n\v\f\r ",
            "punct" => @"!-/:-@\[-`{-~",
            _ => null,
        };
        if (characters is not null) at = end + 1;
        return characters;
    }
}
