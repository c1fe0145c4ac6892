using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Cel.Values;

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

    /// <summary>A scalar as by <c>%v</c>, and anything else as JSON.</summary>
    public static string Plain(JsonNode? value) => value?.GetValueKind() switch
    {
        JsonValueKind.String => value.GetValue<string>(),
        JsonValueKind.Number when value.ToJsonString() is var text && !long.TryParse(text, CultureInfo.InvariantCulture, out _) =>
            DoubleText.General(double.Parse(text, CultureInfo.InvariantCulture)),
        _ => SortedJson.Write(value),
    };

    private static bool IsPrintable(Rune rune) => rune.Value == ' ' || Rune.GetUnicodeCategory(rune) is not (
        UnicodeCategory.Control or UnicodeCategory.Format or UnicodeCategory.PrivateUse or UnicodeCategory.OtherNotAssigned
        or UnicodeCategory.SpaceSeparator or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator);
}
