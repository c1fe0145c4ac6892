using System.Text;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Selectors;

namespace MiniKube.Cli.Mk.Printing;

/// <summary>A JSONPath template as kubectl's <c>-o jsonpath</c> takes it: text, <c>{.path}</c>, <c>{"\n"}</c>,
/// <c>{range .items[*]}…{end}</c>.</summary>
public sealed class JsonPathTemplate
{
    private readonly IReadOnlyList<Part> _parts;

    private JsonPathTemplate(IReadOnlyList<Part> parts) => _parts = parts;

    private closed record Part;

    private sealed record Literal(string Text) : Part;

    private sealed record Value(JsonPathExpression Path) : Part;

    private sealed record Range(JsonPathExpression Path, IReadOnlyList<Part> Body) : Part;

    /// <exception cref="FormatException">The template is malformed; says where.</exception>
    public static JsonPathTemplate Parse(string template)
    {
        var position = 0;
        var parts = ParseParts(template, ref position, inRange: false);
        return new JsonPathTemplate(parts);
    }

    /// <param name="asJson">Prints the results of each path as a JSON array.</param>
    /// <exception cref="FormatException">An index is out of bounds.</exception>
    public string Render(JsonNode root, bool asJson = false)
    {
        var output = new StringBuilder();
        Render(_parts, root, root, output, asJson);
        return output.ToString();
    }

    private static List<Part> ParseParts(string template, ref int position, bool inRange)
    {
        List<Part> parts = [];
        while (position < template.Length)
        {
            var brace = template.IndexOf('{', position);
            if (brace < 0) brace = template.Length;
            if (brace > position) parts.Add(new Literal(template[position..brace]));
            if (brace == template.Length) { position = brace; break; }
            var end = JsonPathExpression.FindClose(template, brace);
            var action = template[(brace + 1)..end].Trim();
            position = end + 1;
            if (action == "end") return inRange ? parts : throw new FormatException("not in range, nothing to end");
            if (action.StartsWith("range ", StringComparison.Ordinal))
                parts.Add(new Range(JsonPathExpression.ParseStrict(action[6..].Trim()), ParseParts(template, ref position, inRange: true)));
            else if (action.Length > 1 && action[0] is '"' or '\'') parts.Add(new Literal(Unescape(action)));
            else if (action.Length > 0) parts.Add(new Value(JsonPathExpression.ParseStrict(action)));
        }

        return inRange ? throw new FormatException("unclosed range") : parts;
    }

    private static string Unescape(string quoted) => quoted[1..^1]
        .Replace("\\n", "\n", StringComparison.Ordinal)
        .Replace("\\t", "\t", StringComparison.Ordinal)
        .Replace("\\\"", "\"", StringComparison.Ordinal)
        .Replace("\\\\", "\\", StringComparison.Ordinal);

    private static void Render(IReadOnlyList<Part> parts, JsonNode root, JsonNode? current, StringBuilder output, bool asJson)
    {
        foreach (var part in parts)
        {
            switch (part)
            {
                case Literal literal:
                    output.Append(literal.Text);
                    break;
                case Value value when asJson:
                    output.Append(PrettyJson.Format(new JsonArray([.. value.Path.Select(root, current).Select(n => n?.DeepClone())])))
                        .Append('\n');
                    break;
                case Value value:
                    output.AppendJoin(' ', value.Path.Select(root, current).Select(GoText.Plain));
                    break;
                case Range range:
                    foreach (var item in range.Path.Select(root, current)) Render(range.Body, root, item, output, asJson);
                    break;
            }
        }
    }
}
