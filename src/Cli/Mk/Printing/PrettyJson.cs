using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Cli.Mk.Printing;

/// <summary>JSON as kubectl prints it: four spaces, keys sorted, and the characters of HTML escaped.</summary>
public static class PrettyJson
{
    public static JsonSerializerOptions Compact { get; } = new(ApiJson.Options);

    private static readonly JsonSerializerOptions Indented = new(Compact) { WriteIndented = true, IndentSize = 4 };

    public static string Format(JsonNode node) => Sorted(node)!.ToJsonString(Indented).Replace("<", "\\u003c", StringComparison.Ordinal)
        .Replace(">", "\\u003e", StringComparison.Ordinal).Replace("&", "\\u0026", StringComparison.Ordinal);

    /// <summary>The same as YAML, with long texts folded.</summary>
    public static string Yaml(JsonNode node) =>
        YamlText.From(System.Text.Encoding.UTF8.GetBytes(Sorted(node, YamlKeyOrder.Instance)!.ToJsonString(Compact)), width: 80);

    /// <summary>A copy with the members of every object in ordinal order.</summary>
    public static JsonNode? Sorted(JsonNode? node) => Sorted(node, StringComparer.Ordinal);

    private static JsonNode? Sorted(JsonNode? node, IComparer<string> order) => node switch
    {
        JsonObject o => new JsonObject(o.OrderBy(p => p.Key, order).Select(p => KeyValuePair.Create(p.Key, Sorted(p.Value, order)))),
        JsonArray a => new JsonArray([.. a.Select(item => Sorted(item, order))]),
        _ => node?.DeepClone(),
    };
}
