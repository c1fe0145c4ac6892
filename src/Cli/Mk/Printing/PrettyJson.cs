using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Schema.Yaml;

namespace MiniKube.Cli.Mk.Printing;

/// <summary>JSON as kubectl prints it: four spaces, keys sorted, nothing escaped that need not be.</summary>
public static class PrettyJson
{
    public static JsonSerializerOptions Compact { get; } = new(ApiJson.Options);

    private static readonly JsonSerializerOptions Indented = new(Compact) { WriteIndented = true, IndentSize = 4 };

    public static string Format(JsonNode node) => Sorted(node)!.ToJsonString(Indented);

    /// <summary>The same as YAML.</summary>
    public static string Yaml(JsonNode node) => YamlText.From(System.Text.Encoding.UTF8.GetBytes(Sorted(node)!.ToJsonString(Compact)));

    /// <summary>A copy with the members of every object in ordinal order.</summary>
    public static JsonNode? Sorted(JsonNode? node) => node switch
    {
        JsonObject o =>
            new JsonObject(o.OrderBy(p => p.Key, StringComparer.Ordinal).Select(p => KeyValuePair.Create(p.Key, Sorted(p.Value)))),
        JsonArray a => new JsonArray([.. a.Select(Sorted)]),
        _ => node?.DeepClone(),
    };
}
