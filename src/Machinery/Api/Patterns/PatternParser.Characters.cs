using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;

namespace MiniKube.Machinery.Api.Patterns;

/// <summary>What matches one character: literals, escapes and classes.</summary>
internal sealed partial class PatternParser
{
    private const string InvalidRange = "invalid character class range";

    private readonly List<(int First, int Last)> _ranges = [];
    private readonly Dictionary<int, AtomNode?> _caseless = [];
    private uint _categories;

    private static AtomNode Of(CharacterSet set) => new(new Instruction(Operation.Set, Set: set));

    private AtomNode Literal(int c) => Has(Flags.IgnoreCase)
        ? CollectionsMarshal.GetValueRefOrAddDefault(_caseless, c, out _) ??= Of(new CharacterSet([(c, c)], ignoresCase: true))
        : new AtomNode(new Instruction(Operation.Character, c));

    private AtomNode Characters()
    {
        if (Skip(".")) return Has(Flags.DotMatchesLineFeed) ? Any : AnyButLineFeed;
        _ranges.Clear();
        _categories = 0;
        var isNegated = Rest.StartsWith("[^");
        if (Skip("[^") || Skip("[")) AddClass(_at - (isNegated ? 2 : 1));
        else if (!TryAddEscapedClass()) return Literal(Character());
        return Of(new CharacterSet(_ranges, _categories, isNegated, Has(Flags.IgnoreCase)));
    }

    /// <summary>A closing bracket in the first place stands for itself.</summary>
    private void AddClass(int start)
    {
        do
        {
            if (Rest.IsEmpty) throw Error("missing closing ]", start);
            if (TryAddPosixClass() || TryAddEscapedClass()) continue;
            var (from, first) = (_at, Character());
            var last = Rest is ['-', not ']', ..] && Skip("-") ? Character() : first;
            if (last < first) throw Error(InvalidRange, from);
            _ranges.Add((first, last));
        }
        while (!Skip("]"));
    }

    private bool TryAddPosixClass()
    {
        if (!Rest.StartsWith("[:")) return false;
        var (start, inner) = (_at, Rest[2..Math.Min(Rest.Length, "[:^xdigit:]".Length)].ToString());
        var length = inner.IndexOf(":]", StringComparison.Ordinal);
        if (length < 0) return false;
        _at += length + "[::]".Length;
        var isNegated = inner[0] == '^';
        var name = inner[(isNegated ? 1 : 0)..length];
        if (name is "lower" or "upper" && Has(Flags.IgnoreCase)) name = "alpha";
        AddRanges(CharacterSet.Posix(name) ?? throw Error(InvalidRange, start), isNegated);
        return true;
    }

    private bool TryAddEscapedClass()
    {
        if (Rest is not ['\\', var letter and ('d' or 'D' or 's' or 'S' or 'w' or 'W' or 'p' or 'P'), ..]) return false;
        _at += 2;
        var isNegated = char.IsUpper(letter);
        if (letter is 'p' or 'P') AddCategory(_at - 2, isNegated);
        else AddRanges(letter is 's' or 'S' ? "\t\n\f\r  " : CharacterSet.Posix(letter is 'd' or 'D' ? "digit" : "word")!, isNegated);
        return true;
    }

    private void AddCategory(int start, bool isNegated)
    {
        var name = Skip("{") ? Braced() : Rest.IsEmpty ? [] : text.AsSpan(_at++, 1);
        var bits = CharacterSet.Categories(name is ['^', ..] ? name[1..] : name);
        if (bits == 0) throw Unsupported(InvalidRange, text[start.._at]); // it may be a script, such as Greek
        if (Has(Flags.IgnoreCase) && (bits & CharacterSet.CasedLetters) != 0) bits |= CharacterSet.CasedLetters;
        _categories |= isNegated == name is ['^', ..] ? bits : ~bits;
    }

    /// <param name="pairs">The first and the last character of each range, sorted.</param>
    private void AddRanges(string pairs, bool isNegated)
    {
        // The long s and the Kelvin sign are cases of ASCII letters, so a negated class of letters must not contain them.
        if (isNegated && Has(Flags.IgnoreCase) && pairs.Chunk(2).Any(p => p is [<= 's', >= 's'])) pairs += "\u017F\u017F\u212A\u212A";
        var next = 0;
        for (var i = 0; i < pairs.Length; i += 2)
        {
            if (!isNegated) _ranges.Add((pairs[i], pairs[i + 1]));
            else if (pairs[i] > next) _ranges.Add((next, pairs[i] - 1));
            next = pairs[i + 1] + 1;
        }

        if (isNegated) _ranges.Add((next, CharacterSet.LastCodePoint));
    }

    private int Character()
    {
        var start = _at;
        if (!Skip(@"\")) return Next();
        if (Rest.IsEmpty) throw Error("trailing backslash at end of expression", "");
        return Escaped(Next()) ?? throw Error("invalid escape sequence", start);
    }

    private int? Escaped(int c) => c switch
    {
        'a' => '\a',
        'f' => '\f',
        'n' => '\n',
        'r' => '\r',
        't' => '\t',
        'v' => '\v',
        'x' => Hexadecimal(),
        '0' => Octal(0),
        >= '1' and <= '7' when Rest is [>= '0' and <= '7', ..] => Octal(c - '0'), // one digit alone would refer to a group
        < 128 when !char.IsAsciiLetterOrDigit((char)c) => c,
        _ => null,
    };

    private int Octal(int value)
    {
        for (var i = 0; i < 2 && Rest is [>= '0' and <= '7', ..]; i++) value = (value * 8) + (Next() - '0');
        return value;
    }

    private int? Hexadecimal()
    {
        var digits = Skip("{") ? Braced() : Rest.Length < 2 ? [] : text.AsSpan((_at += 2) - 2, 2);
        return uint.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var value)
            && value <= CharacterSet.LastCodePoint ? (int)value : null;
    }

    /// <summary>What stands before the closing brace; empty if there is none.</summary>
    private ReadOnlySpan<char> Braced()
    {
        var rest = Rest;
        var length = rest.IndexOf('}');
        _at = length < 0 ? text.Length : _at + length + 1;
        return rest[..Math.Max(length, 0)];
    }

    private int Next()
    {
        Rune.DecodeFromUtf16(Rest, out var rune, out var length);
        _at += length;
        return rune.Value;
    }
}
