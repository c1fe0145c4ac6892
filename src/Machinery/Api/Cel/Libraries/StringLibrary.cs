using System.Text;
using MiniKube.Machinery.Api.Cel.Costs;
using MiniKube.Machinery.Api.Cel.Values;
using static MiniKube.Machinery.Api.Cel.CelOverload;

namespace MiniKube.Machinery.Api.Cel.Libraries;

/// <summary>Functions of strings beyond those of the language. Positions count code points.</summary>
internal static class StringLibrary
{
    private static readonly CelType Text = CelType.String;
    private static readonly CelType Texts = CelType.List(CelType.String);

    public static IEnumerable<CelOverload> All =>
    [
        Method("charAt", Text, [CelType.Int], Text, c => CharAt(new CodePoints(c[0].AsString), c[1].AsInt)),
        .. Search("indexOf", (text, sought, from) => text.IndexOf(sought, from ?? 0)),
        .. Search("lastIndexOf", (text, sought, from) => text.LastIndexOf(sought, from)),
        Method("lowerAscii", Text, [], Text, c => ChangeAscii(c[0].AsString, char.ToLowerInvariant)) with { Cost = CelCosts.Transform },
        Method("upperAscii", Text, [], Text, c => ChangeAscii(c[0].AsString, char.ToUpperInvariant)) with { Cost = CelCosts.Transform },
        Method("trim", Text, [], Text, c => c[0].AsString.Trim()) with { Cost = CelCosts.Transform },
        Method("substring", Text, [CelType.Int], Text, c => Substring(c, null)) with { Cost = CelCosts.Transform },
        Method("substring", Text, [CelType.Int, CelType.Int], Text, c => Substring(c, c[2].AsInt)) with { Cost = CelCosts.Transform },
        Method("replace", Text, [Text, Text], Text, c => Replace(c, -1)) with { Cost = ReplaceCost },
        Method("replace", Text, [Text, Text, CelType.Int], Text, c => Replace(c, c[3].AsInt)) with { Cost = ReplaceCost },
        Method("split", Text, [Text], Texts, c => Split(c, -1)) with { Cost = SplitCost },
        Method("split", Text, [Text, CelType.Int], Texts, c => Split(c, c[2].AsInt)) with { Cost = SplitCost },
        Method("join", Texts, [], Text, c => Join(c, "")) with { Cost = JoinCost },
        Method("join", Texts, [Text], Text, c => Join(c, c[1].AsString)) with { Cost = JoinCost },
        Method("format", Text, [CelType.List(CelType.Dyn)], Text, TextFormat.Format) with
        {
            Cost = sizes => new(sizes[0].Times(CelCosts.Traversal)),
        },
        Global("strings.quote", [Text], Text, c => Quote(c[0].AsString)) with { Cost = CelCosts.Transform },
    ];

    private static CelValue OutOfRange(long index) => CelValue.Fail($"index out of range: {index}");

    private static CelValue CharAt(in CodePoints text, long index)
    {
        if (index < 0 || index > text.Count) return OutOfRange(index);
        return index == text.Count ? "" : text.Slice(index, index + 1);
    }

    private static IEnumerable<CelOverload> Search(string name, Func<CodePoints, string, long?, long> find)
    {
        yield return Method(name, Text, [Text], CelType.Int, c => find(Searched(c), c[1].AsString, null)) with
        {
            Cost = CelCosts.ReadFirst,
        };
        yield return Method(name, Text, [Text, CelType.Int], CelType.Int,
            c => c[2].AsInt < 0 ? OutOfRange(c[2].AsInt) : find(Searched(c), c[1].AsString, c[2].AsInt)) with
        {
            Cost = CelCosts.ReadFirst,
        };
    }

    /// <summary>The text in which the second argument is sought. In the worst case, that takes the product of both lengths.</summary>
    private static CodePoints Searched(CelCall call)
    {
        call.Budget.Work((long)call[0].AsString.Length * call[1].AsString.Length / 1024);
        return new CodePoints(call[0].AsString);
    }

    private static string ChangeAscii(string text, Func<char, char> change) =>
        string.Create(text.Length, (text, change), static (result, state) =>
        {
            for (var i = 0; i < result.Length; i++) result[i] = char.IsAscii(state.text[i]) ? state.change(state.text[i]) : state.text[i];
        });

    private static CelValue Substring(CelCall call, long? end)
    {
        var text = new CodePoints(call[0].AsString);
        var start = call[1].AsInt;
        if (end < start) return CelValue.Fail($"invalid substring range. start: {start}, end: {end}");
        if (start < 0 || start > text.Count) return OutOfRange(start);
        return end > text.Count ? OutOfRange(end.Value) : text.Slice(start, end ?? text.Count);
    }

    /// <param name="limit">Negative for all places.</param>
    private static CelValue Replace(CelCall call, long limit)
    {
        var (text, old, replacement) = (Searched(call).ToString(), call[1].AsString, call[2].AsString);
        var result = new StringBuilder();
        var at = 0;
        for (var count = 0L; limit < 0 || count < limit; count++)
        {
            var found = old.Length == 0 && count == 0 ? 0 : Next(text, old, at);
            if (found < 0) break;
            call.Budget.Work(found - at + replacement.Length + 1);
            result.Append(text, at, found - at).Append(replacement);
            at = found + old.Length;
        }

        return at == 0 && result.Length == 0 ? text : result.Append(text, at, text.Length - at).ToString();
    }

    /// <summary>Where the text is found next. An empty one is behind each character.</summary>
    private static int Next(string text, string sought, int at)
    {
        if (sought.Length > 0) return text.IndexOf(sought, at, StringComparison.Ordinal);
        if (at >= text.Length) return -1;
        return at + (char.IsHighSurrogate(text[at]) && at + 1 < text.Length ? 2 : 1);
    }

    /// <param name="limit">The most parts there may be; negative for any number.</param>
    private static CelValue Split(CelCall call, long limit)
    {
        var (text, separator) = (Searched(call).ToString(), call[1].AsString);
        if (limit == 0) return ArrayList.Empty;
        var parts = new List<CelValue>();
        var at = 0;
        while (limit < 0 || parts.Count < limit - 1)
        {
            var next = Next(text, separator, at);
            if (next < 0 || (separator.Length == 0 && next == text.Length)) break;
            call.Budget.Work(16 + next - at);
            parts.Add(text[at..next]);
            at = next + separator.Length;
        }

        if (separator.Length > 0 || at < text.Length) parts.Add(text[at..]);
        return CelValue.ListOf([.. parts]);
    }

    private static CelValue Join(CelCall call, string separator)
    {
        var list = call[0].AsList;
        call.Budget.Work(4L * list.Count); // the whole list was read to price the call, even if it fails at the first element
        var result = new StringBuilder();
        for (var i = 0; i < list.Count; i++)
        {
            var part = list[i];
            if (part.Kind != CelKind.String) return part.IsError ? part : CelValue.Fail($"join: invalid input: {part}");
            call.Budget.Work(part.AsString.Length + separator.Length);
            if (i > 0) result.Append(separator);
            result.Append(part.AsString);
        }

        return result.ToString();
    }

    internal static string Quote(string text)
    {
        const string characters = "\a\b\f\n\r\t\v\\\"";
        const string names = "abfnrtv\\\"";
        var result = new StringBuilder("\"");
        foreach (var rune in text.EnumerateRunes())
        {
            var at = rune.IsBmp ? characters.IndexOf((char)rune.Value, StringComparison.Ordinal) : -1;
            if (at < 0) result.Append(rune);
            else result.Append('\\').Append(names[at]);
        }

        return result.Append('"').ToString();
    }

    private static CelCallCost SplitCost(CelSizes sizes)
    {
        var parts = sizes.Count > 2 && sizes.Literal(2) is >= 0 and var limit ? (ulong)limit : sizes[0].Max;
        return new(sizes[0].Times(2 * CelCosts.Traversal), new CelRange(0, parts));
    }

    private static CelCallCost JoinCost(CelSizes sizes)
    {
        var (list, elements) = (sizes[0], sizes.ElementsOf(0));
        var result = list * elements;
        if (sizes.Count > 1) result += sizes[1] * new CelRange(list.Min == 0 ? 0 : list.Min - 1, list.Max == 0 ? 0 : list.Max - 1);
        return new(result.Times(CelCosts.Traversal), result);
    }

    /// <summary>The result is longest where the shortest pieces are replaced by the longest text, as often as they fit.</summary>
    private static CelCallCost ReplaceCost(CelSizes sizes)
    {
        var (text, old, replacement) = (sizes[0], sizes[1], sizes[2]);
        var longest = Replaced(text.Max, old.Min, replacement.Max, replacement.Max <= old.Min);
        var shortest = Replaced(text.Min, old.Max, replacement.Min, old.Max <= replacement.Min);
        return new(text.Times(2 * CelCosts.Traversal), new CelRange(shortest, longest));
    }

    private static ulong Replaced(ulong text, ulong old, ulong replacement, bool staysAsLong)
    {
        var (count, kept) = old == 0 ? (text == ulong.MaxValue ? text : text + 1, text)
            : staysAsLong ? (0UL, text)
            : ((ulong)Math.Min(Math.Ceiling((double)text / old), long.MaxValue), 0UL);
        return ((new CelRange(0, count) * new CelRange(0, replacement)) + new CelRange(0, kept)).Max;
    }
}
