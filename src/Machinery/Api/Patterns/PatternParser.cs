using System.Globalization;
using System.Runtime.CompilerServices;

namespace MiniKube.Machinery.Api.Patterns;

/// <summary>Reads a regular expression in time proportional to its length. The syntax and the messages are those of Go.</summary>
internal sealed partial class PatternParser(string text)
{
    private const int MostRepetitions = 1000;

    /// <summary>Go allows 1,000, but its stack grows.</summary>
    private const int MostDepth = 100;

    /// <summary>Repetitions also nest without groups, as in <c>a?(?i)?</c>, and compiling them is recursive.</summary>
    private const int MostHeight = 1000;
    private const string FlagLetters = "imsU";

    private static readonly AtomNode Any = Of(new CharacterSet([], isNegated: true));
    private static readonly AtomNode AnyButLineFeed = Of(new CharacterSet([('\n', '\n')], isNegated: true));

    private int _at;
    private int _depth;
    private Flags _flags;

    /// <summary>In the order of <see cref="FlagLetters"/>.</summary>
    [Flags]
    private enum Flags
    {
        None = 0,
        IgnoreCase = 1,
        Multiline = 2,
        DotMatchesLineFeed = 4,
        Ungreedy = 8,
    }

    private ReadOnlySpan<char> Rest => text.AsSpan(_at);

    /// <exception cref="FormatException">The pattern is malformed.</exception>
    /// <exception cref="NotSupportedException">The pattern cannot be used here, but Go may accept it.</exception>
    public static PatternNode Parse(string text)
    {
        var parser = new PatternParser(text);
        var node = parser.Choice();
        return parser.Rest.IsEmpty ? node : throw Error("unexpected )", text);
    }

    private PatternNode Choice()
    {
        List<PatternNode> choices = [Sequence()];
        while (Skip("|")) choices.Add(Sequence());
        return choices is [var only] ? only : new ChoiceNode(choices);
    }

    private PatternNode Sequence()
    {
        var parts = new List<PatternNode>();
        int? lastRepetition = null;
        while (Rest is not ([] or ['|' or ')', ..]))
        {
            var start = _at;
            if (Bounds() is not var (least, most))
            {
                AddPart(parts);
                lastRepetition = null;
                continue;
            }

            var isGreedy = Skip("?") == Has(Flags.Ungreedy);
            if (lastRepetition is { } first) throw Error("invalid nested repetition operator", first);
            if (parts.Count == 0) throw Error("missing argument to repetition operator", start);
            parts[^1] = new RepeatNode(parts[^1], least, most, isGreedy);
            if (least > most || parts[^1].Repetitions > MostRepetitions) throw Error("invalid repeat count", start);
            if (parts[^1].Height > MostHeight) throw Unsupported("expression nests too deeply", text);
            lastRepetition = start;
        }

        return parts is [var only] ? only : new SequenceNode(parts);
    }

    /// <summary>Reads <c>*</c>, <c>+</c>, <c>?</c> or <c>{n,m}</c>. Any other brace stands for itself.</summary>
    private (int Least, int? Most)? Bounds()
    {
        if (Skip("*")) return (0, null);
        if (Skip("+")) return (1, null);
        if (Skip("?")) return (0, 1);
        var start = _at;
        if (Skip("{") && Count() is { } least)
        {
            var most = Skip(",") ? Count() : least;
            if (Skip("}")) return (least, most);
        }

        _at = start;
        return null;
    }

    private int? Count()
    {
        var digits = Rest[..Math.Max(Rest.IndexOfAnyExceptInRange('0', '9'), 0)];
        if (digits is [] or ['0', _, ..]) return null;
        _at += digits.Length;
        return digits.Length > 4 ? MostRepetitions + 1 : int.Parse(digits, CultureInfo.InvariantCulture);
    }

    private void AddPart(List<PatternNode> parts)
    {
        if (Skip("("))
        {
            if (Group() is { } group) parts.Add(group);
        }
        else if (Skip(@"\Q"))
        {
            while (!Rest.IsEmpty && !Skip(@"\E")) parts.Add(Literal(Next()));
        }
        else
        {
            parts.Add(Place() is { } place ? new AtomNode(new Instruction(place)) : Characters());
        }
    }

    private Operation? Place() =>
        Skip("^") ? Has(Flags.Multiline) ? Operation.StartOfLine : Operation.StartOfText
        : Skip("$") ? Has(Flags.Multiline) ? Operation.EndOfLine : Operation.EndOfText
        : Skip(@"\A") ? Operation.StartOfText
        : Skip(@"\z") ? Operation.EndOfText
        : Skip(@"\b") ? Operation.WordBoundary
        : Skip(@"\B") ? Operation.NoWordBoundary
        : null;

    /// <returns>Null for <c>(?i)</c>, which sets flags for the rest of the group around it.</returns>
    private PatternNode? Group()
    {
        var (start, outer) = (_at - 1, _flags);
        if (Skip("?P<") || Skip("?<")) SkipName(start);
        else if (Skip("?") && ReadFlags(start) == ')') return null;
        if (++_depth > MostDepth) throw Unsupported("expression nests too deeply", text);
        RuntimeHelpers.EnsureSufficientExecutionStack();
        var node = Choice();
        (_flags, _depth) = (outer, _depth - 1);
        return Skip(")") ? node : throw Error("missing closing )", text);
    }

    private void SkipName(int start)
    {
        var length = Rest.IndexOf('>');
        var name = Rest[..Math.Max(length, 0)].ToString();
        _at = length < 0 ? text.Length : _at + length + 1;
        if (name.Length == 0 || !name.All(PatternSearch.IsWordCharacter)) throw Error("invalid named capture", start);
    }

    /// <returns>The character that ends them.</returns>
    private char ReadFlags(int start)
    {
        var clears = false;
        while (!Rest.IsEmpty)
        {
            var c = (char)Math.Min(Next(), char.MaxValue);
            if (c is ':' or ')' && text[_at - 2] != '-') return c;
            var index = FlagLetters.IndexOf(c, StringComparison.Ordinal);
            if (index >= 0) _flags = clears ? _flags & ~(Flags)(1 << index) : _flags | (Flags)(1 << index);
            else if (c == '-' && !clears) clears = true;
            else break;
        }

        throw Error("invalid or unsupported Perl syntax", start);
    }

    private bool Has(Flags flag) => (_flags & flag) != 0;

    private bool Skip(string expected)
    {
        if (!Rest.StartsWith(expected)) return false;
        _at += expected.Length;
        return true;
    }

    /// <summary>Quotes what has been read since <paramref name="start"/>.</summary>
    private FormatException Error(string problem, int start) => Error(problem, text[start.._at]);

    private static FormatException Error(string problem, string part) => new($"{problem}: `{part}`");

    private static NotSupportedException Unsupported(string problem, string part) => new($"{problem}: `{part}`");
}
