using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Printing;

namespace MiniKube.Cli.Mk.Commands.Verbs.Explaining;

/// <summary>The text of <c>mk explain</c>, in kubectl's format <c>plaintext</c>. Pure.</summary>
/// <param name="isRecursive">Lists the fields of all levels, without their descriptions.</param>
/// <param name="maxDepth">The last level that is listed; 0 for no limit.</param>
internal sealed class Explanation(OpenApiDocument document, bool isRecursive, int maxDepth)
{
    private const int Width = 80;
    private const int MaxListedValues = 4;

    public static string Heading(JsonObject kind) =>
        ($"{kind["group"]}" is [_, ..] group ? $"GROUP:      {group}\n" : "")
            + $"KIND:       {kind["kind"]}\nVERSION:    {kind["version"]}\n\n";

    /// <param name="path">The names of the fields that lead from the object to the one to explain.</param>
    /// <exception cref="CommandException">There is no such kind or field.</exception>
    public string Of(JsonObject kind, IReadOnlyList<string> path)
    {
        var schema = document.SchemaOf(kind) ?? throw new CommandException($"GVK {GoValue.Of(kind)} not found in OpenAPI schema");
        foreach (var name in path)
            schema = Parts(schema).Select(part => Properties(part)[name]).OfType<JsonObject>().FirstOrDefault()
                ?? throw new CommandException($"field \"{path[^1]}\" does not exist");

        var title = path is [.., var last] ? $"FIELD: {last} <{TypeOf(schema)}>\n{AllValues(schema)}\n\n" : "";
        var description = string.Concat(Parts(schema).Select(part => $"{part["description"]}" is [_, ..] text ? text + "\n" : ""));
        var fields = string.Concat(Fields(schema, level: 1, []));
        return $"{title}DESCRIPTION:\n{Paragraph(description.Length > 0 ? description : "<empty>", 4)}"
            + $"{Links(document.Resolve(schema), 0, 4)}{(fields.Length > 0 ? "FIELDS:\n" : "")}{fields}\n";
    }

    /// <summary>A schema and those that it consists of: its alternatives, the items of a list, and the values of a map.</summary>
    /// <param name="above">The schemas that have led here. A schema that contains itself is not entered again.</param>
    private IEnumerable<(JsonObject Schema, ImmutableHashSet<JsonObject> Above)> Parts(JsonObject schema,
        ImmutableHashSet<JsonObject> above)
    {
        var resolved = document.Resolve(schema);
        if (resolved != schema && above.Contains(resolved)) return [];
        if (resolved != schema) above = above.Add(resolved);
        JsonNode?[] inner = [.. resolved["allOf"] as JsonArray ?? [], resolved["items"], resolved["additionalProperties"]];
        return inner.OfType<JsonObject>().SelectMany(part => Parts(part, above)).Prepend((resolved, above));
    }

    private IEnumerable<JsonObject> Parts(JsonObject schema) => Parts(schema, []).Select(part => part.Schema);

    private IEnumerable<string> Fields(JsonObject schema, int level, ImmutableHashSet<JsonObject> above)
    {
        var indent = new string(' ', level * 2);
        foreach (var (part, entered) in Parts(schema, above))
        {
            foreach (var (name, value) in Properties(part).OrderBy(p => p.Key, StringComparer.Ordinal))
            {
                if (value is not JsonObject field) continue;
                var required = (part["required"] as JsonArray ?? []).Any(r => $"{r}" == name) ? " -required-" : "";
                yield return $"{indent}{name}\t<{TypeOf(field)}>{required}\n{FirstValues(field, indent)}";
                if (level == maxDepth) continue;
                yield return isRecursive
                    ? string.Concat(Fields(field, level + 1, entered))
                    : $"{Paragraph($"{field["description"]}" is [_, ..] text ? text : "<no description>", 4)}{Links(field, 4, 6)}\n";
            }
        }
    }

    private string TypeOf(JsonObject schema)
    {
        if (schema["items"] is JsonObject items) return "[]" + TypeOf(items);
        if (schema["additionalProperties"] is JsonObject { Count: > 0 } values) return "map[string]" + TypeOf(values);
        if (schema["allOf"] is JsonArray and [JsonObject only] && Properties(schema).Count == 0) return TypeOf(only);
        if ($"{document.Resolve(schema)["type"]}" is not ("" or "object") and var simple) return simple;
        return $"{schema["$ref"]}".Split('/', '.')[^1] is [_, ..] name ? name : "Object";
    }

    private static JsonObject Properties(JsonObject schema) => schema["properties"] as JsonObject ?? [];

    private static List<string> Values(JsonObject schema) => [.. (schema["enum"] as JsonArray ?? []).Select(value =>
        value is null ? "<no value>" : value.GetValueKind() == JsonValueKind.Number ? GoValue.Float(value)
        : GoValue.Of(value) is [_, ..] text ? text : "\"\"")];

    private static string AllValues(JsonObject schema) =>
        Values(schema) is [_, ..] values ? string.Join("\n    ", ["ENUM:", .. values]) : "";

    private static string FirstValues(JsonObject schema, string indent) => Values(schema) is [_, ..] values
        ? $"{indent}enum: {string.Join(", ", values.Take(MaxListedValues))}{(values.Count > MaxListedValues ? ", ...." : "")}\n"
        : "";

    private static string Links(JsonObject schema, int titleIndent, int indent) => schema["externalDocs"] is JsonObject { Count: > 0 } docs
        ? $"\n{new string(' ', titleIndent)}EXTERNAL DOCS:\n"
            + ($"{docs["description"]}" is [_, ..] text ? Paragraph(text, indent) : "")
            + ($"{docs["url"]}" is [_, ..] url ? $"{new string(' ', indent)}URL: {url}\n" : "")
        : "";

    private static string Paragraph(string text, int indent) =>
        string.Concat(WordWrap.Lines(text, Width - indent).Select(line => $"{new string(' ', indent)}{line}\n"));
}
