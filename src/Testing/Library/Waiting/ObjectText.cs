using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Testing.Connecting;

namespace MiniKube.Testing.Waiting;

/// <summary>Shows an object in the style of YAML, without bookkeeping and without the values of a Secret.</summary>
internal static class ObjectText
{
    private const int MaxValueLength = 500;

    public static IEnumerable<string> Lines(JsonNode item)
    {
        var shown = item.DeepClone();
        (shown["metadata"] as JsonObject)?.Remove("managedFields");
        (shown.At("metadata", "annotations") as JsonObject)?.Remove("kubectl.kubernetes.io/last-applied-configuration");
        if (shown.Text("kind") == "Secret" && shown["data"] is JsonObject data)
        {
            foreach (var key in data.Select(entry => entry.Key).ToList()) data[key] = "REDACTED";
        }

        return Block(shown);
    }

    private static IEnumerable<string> Block(JsonNode? node) => node switch
    {
        JsonObject { Count: > 0 } map => map.OrderBy(m => m.Key, StringComparer.Ordinal).SelectMany(m => Member(m.Key, m.Value)),
        JsonArray { Count: > 0 } list => list.SelectMany(element => Block(element).Select((line, i) => (i == 0 ? "- " : "  ") + line)),
        _ => [Scalar(node)],
    };

    private static IEnumerable<string> Member(string name, JsonNode? value) => value switch
    {
        JsonObject { Count: > 0 } => Block(value).Select(line => $"  {line}").Prepend($"{name}:"),
        JsonArray { Count: > 0 } => Block(value).Prepend($"{name}:"),
        _ => [$"{name}: {Scalar(value)}"],
    };

    private static string Scalar(JsonNode? value)
    {
        var text = value is null ? "null"
            : value.GetValueKind() == JsonValueKind.String && IsPlain($"{value}") ? $"{value}"
            : Json.Write(value);
        return text.Length > MaxValueLength ? $"{text[..MaxValueLength]}…" : text;
    }

    /// <summary>Whether a string can be told from other values without quotes.</summary>
    private static bool IsPlain(string text) => text is [var first, .., not ' '] && char.IsLetter(first) && !text.Any(char.IsControl)
        && text != "null" && !bool.TryParse(text, out _);
}
