using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MiniKube.Machinery.Formats;

/// <summary>Writes a document byte for byte as Go does: sorted keys, and Go's escapes and numbers. kubectl compares such text in
/// annotations. The YAML reader of Kubernetes accepts it too, but not the surrogate pairs that .NET writes.</summary>
public static class SortedJson
{
    public static string Write(JsonNode? node) => Append(new StringBuilder(), node).ToString();

    internal static string Number(double value) => value == 0 || Math.Abs(value) is >= 1e-6 and < 1e21
        ? DoubleText.Plain(value)
        : DoubleText.General(value).Replace("e-0", "e-", StringComparison.Ordinal);

    private static StringBuilder Append(StringBuilder text, JsonNode? node) => node switch
    {
        null => text.Append("null"),
        JsonObject members => AppendMembers(text, members),
        JsonArray items => AppendItems(text, items),
        _ => node.GetValueKind() switch
        {
            JsonValueKind.String => AppendString(text, node.ToString()),
            JsonValueKind.Number when node.ToJsonString() is var number && !long.TryParse(number, CultureInfo.InvariantCulture, out _) =>
                text.Append(Number(double.Parse(number, CultureInfo.InvariantCulture))),
            _ => text.Append(node.ToJsonString()),
        },
    };

    private static StringBuilder AppendMembers(StringBuilder text, JsonObject members)
    {
        var start = text.Append('{').Length;
        foreach (var (name, value) in members.OrderBy(m => m.Key, StringComparer.Ordinal))
            Append(AppendString(text.Length > start ? text.Append(',') : text, name).Append(':'), value);
        return text.Append('}');
    }

    private static StringBuilder AppendItems(StringBuilder text, JsonArray items)
    {
        var start = text.Append('[').Length;
        foreach (var item in items) Append(text.Length > start ? text.Append(',') : text, item);
        return text.Append(']');
    }

    private static StringBuilder AppendString(StringBuilder text, string value)
    {
        const string Escaped = "\"\\\b\f\n\r\t", Names = "\"\\bfnrt";
        text.Append('"');
        foreach (var c in value)
        {
            if (Escaped.IndexOf(c, StringComparison.Ordinal) is var index and >= 0) text.Append('\\').Append(Names[index]);
            else if (c is < ' ' or '<' or '>' or '&' or '\u2028' or '\u2029') text.Append(CultureInfo.InvariantCulture, $"\\u{(int)c:x4}");
            else text.Append(c);
        }

        return text.Append('"');
    }
}
