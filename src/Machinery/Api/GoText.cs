using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Formats;

namespace MiniKube.Machinery.Api;

/// <summary>Values as Go writes them, for texts that clients compare with those of Kubernetes.</summary>
public static class GoText
{
    /// <summary>A string in double quotes, as by <c>%q</c>: only what cannot be printed is escaped.</summary>
    public static string Quote(string text)
    {
        var result = new StringBuilder(text.Length + 2).Append('"');
        Span<char> units = stackalloc char[2];
        foreach (var rune in text.EnumerateRunes())
        {
            var named = rune.IsAscii ? "\a\b\f\n\r\t\v\\\"".IndexOf((char)rune.Value, StringComparison.Ordinal) : -1;
            if (named >= 0) result.Append('\\').Append("abfnrtv\\\""[named]);
            else if (IsPrintable(rune)) result.Append(units[..rune.EncodeToUtf16(units)]);
            else if (rune.IsAscii) result.Append(CultureInfo.InvariantCulture, $"\\x{rune.Value:x2}");
            else if (rune.IsBmp) result.Append(CultureInfo.InvariantCulture, $"\\u{rune.Value:x4}");
            else result.Append(CultureInfo.InvariantCulture, $"\\U{rune.Value:x8}");
        }

        return result.Append('"').ToString();
    }

    /// <summary>A scalar as by <c>%v</c>, and anything else as <see cref="Json"/>.</summary>
    public static string Plain(JsonNode? value) => value?.GetValueKind() switch
    {
        JsonValueKind.String => value.GetValue<string>(),
        JsonValueKind.Number => Number(value, DoubleText.General),
        _ => Json(value),
    };

    /// <summary>Compact JSON with sorted members, and with the characters of HTML escaped. Equal values have the same text. Managed
    /// fields have this form, which differs from <see cref="SortedJson"/> in small exponents and in two escapes.</summary>
    public static string Json(JsonNode? value) => Append(new StringBuilder(), value).ToString();

    internal static string Json(IEnumerable<KeyValuePair<string, JsonNode?>> members) => Append(new StringBuilder(), members).ToString();

    private static StringBuilder Append(StringBuilder json, JsonNode? value)
    {
        if (value is JsonObject obj) return Append(json, members: obj);
        if (value is JsonArray list)
        {
            json.Append('[');
            for (var i = 0; i < list.Count; i++) Append(json.Append(i > 0 ? "," : ""), list[i]);
            return json.Append(']');
        }

        return value?.GetValueKind() switch
        {
            JsonValueKind.String => AppendString(json, value.GetValue<string>()),
            JsonValueKind.Number => json.Append(
                Number(value, n => Math.Abs(n) is 0 or (>= 1e-6 and < 1e21) ? DoubleText.Plain(n) : DoubleText.General(n))),
            JsonValueKind.True => json.Append("true"),
            JsonValueKind.False => json.Append("false"),
            _ => json.Append("null"),
        };
    }

    private static StringBuilder Append(StringBuilder json, IEnumerable<KeyValuePair<string, JsonNode?>> members)
    {
        var start = json.Append('{').Length;
        foreach (var (name, value) in members.OrderBy(m => m.Key, StringComparer.Ordinal))
            Append(AppendString(json.Append(json.Length > start ? "," : ""), name).Append(':'), value);
        return json.Append('}');
    }

    private static StringBuilder AppendString(StringBuilder json, string text)
    {
        json.Append('"');
        foreach (var c in text)
        {
            _ = c switch
            {
                '"' or '\\' => json.Append('\\').Append(c),
                '\n' => json.Append(@"\n"),
                '\r' => json.Append(@"\r"),
                '\t' => json.Append(@"\t"),
                < ' ' or '<' or '>' or '&' or '\u2028' or '\u2029' => json.Append(CultureInfo.InvariantCulture, $"\\u{(int)c:x4}"),
                _ => json.Append(c),
            };
        }

        return json.Append('"');
    }

    private static string Number(JsonNode number, Func<double, string> ofReal) =>
        number.ToJsonString() is var text && long.TryParse(text, CultureInfo.InvariantCulture, out _)
            ? text
            : ofReal(double.Parse(text, CultureInfo.InvariantCulture));

    private static bool IsPrintable(Rune rune) => rune.Value == ' ' || Rune.GetUnicodeCategory(rune) is not (
        UnicodeCategory.Control or UnicodeCategory.Format or UnicodeCategory.PrivateUse or UnicodeCategory.OtherNotAssigned
        or UnicodeCategory.SpaceSeparator or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator);
}
