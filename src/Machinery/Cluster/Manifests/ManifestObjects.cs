using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Formats;

namespace MiniKube.Machinery.Cluster.Manifests;

/// <summary>The objects in a document, and kubectl's checks of their kind and metadata.</summary>
public static class ManifestObjects
{
    private static readonly string[] TypeFields = ["apiVersion", "kind"];
    private static readonly string[] TextFields = ["name", "generateName", "namespace", "resourceVersion", "uid"];
    private static readonly string[] MapFields = ["annotations", "labels"];

    /// <summary>Takes lists apart. As in kubectl, the items of a nested list come after those of the list around it.</summary>
    public static IEnumerable<JsonNode?> Flatten(JsonNode document)
    {
        var waiting = new Queue<JsonNode?>([document]);
        while (waiting.TryDequeue(out var next))
        {
            if (next is not JsonObject list || !IsList(list))
            {
                yield return next;
                continue;
            }

            var items = list["items"] as JsonArray ?? [];
            foreach (var item in items)
            {
                // The items of a ConfigMapList, as the server sends it, have no kind.
                if (item is JsonObject bare && bare["kind"] is null && bare["apiVersion"] is null
                    && $"{list["kind"]}" is [_, .., 'L', 'i', 's', 't'] kind)
                    (bare["apiVersion"], bare["kind"]) = (list["apiVersion"]?.DeepClone(), kind[..^4]);
                waiting.Enqueue(item);
            }

            items.Clear();
        }
    }

    /// <summary>What validation finds wrong with the kind; null if nothing is.</summary>
    public static string? Invalid(JsonNode? item)
    {
        if (item is not JsonObject) return "invalid object to validate";
        var problems = TypeFields.Where(f => item[f]?.GetValueKind() != JsonValueKind.String)
            .Select(f => item[f] is null ? $"{f} not set" : $"{f} isn't string type").ToList();
        return problems.Count > 1 ? $"[{string.Join(", ", problems)}]" : problems.FirstOrDefault();
    }

    /// <summary>Why the kind or the metadata cannot be read; null if they can.</summary>
    public static string? Undecodable(JsonNode? item)
    {
        if (item is not JsonObject) return $"json: cannot unmarshal {KindOf(item)} into Go value of type unstructured.detector";
        if (item["kind"]?.GetValueKind() != JsonValueKind.String || $"{item["kind"]}".Length == 0)
            return $"Object 'Kind' is missing in '{SortedJson.Write(item)}'";
        if (Mismatch(item["apiVersion"], "string", "metadataOnlyObject.TypeMeta.apiVersion", "string") is { } version) return version;
        if (item["metadata"] is not JsonObject metadata)
            return Mismatch(item["metadata"], "object", "metadataOnlyObject.metadata", "v1.ObjectMeta");
        return MapFields.SelectMany(f => metadata[f] is JsonObject map
                ? map.Select(m => Mismatch(m.Value, "string", $"ObjectMeta.metadata.{f}", "string"))
                : [Mismatch(metadata[f], "object", $"ObjectMeta.metadata.{f}", "map[string]string")])
            .Concat(TextFields.Select(f => Mismatch(metadata[f], "string", $"ObjectMeta.metadata.{f}", "string")))
            .FirstOrDefault(problem => problem is not null);
    }

    /// <summary>Unlike kubectl, does not mistake a named custom resource with a field <c>items</c> for a list.</summary>
    private static bool IsList(JsonObject document)
    {
        var kind = $"{document["kind"]}";
        if (kind == "List" || !document.ContainsKey("items")) return kind == "List" && document["items"] is JsonArray or null;
        return document["items"] is JsonArray or null && ((document["metadata"] as JsonObject)?["name"] is null
            || (kind.EndsWith("List", StringComparison.Ordinal) && document["items"] is JsonArray and [JsonObject first, ..]
                && first["metadata"] is not null));
    }

    private static string? Mismatch(JsonNode? value, string expected, string field, string type) =>
        value is null || KindOf(value) == expected
            ? null
            : $"json: cannot unmarshal {KindOf(value)} into Go struct field {field} of type {type}";

    private static string KindOf(JsonNode? value) => value?.GetValueKind() switch
    {
        JsonValueKind.Object => "object",
        JsonValueKind.Array => "array",
        JsonValueKind.String => "string",
        JsonValueKind.Number => "number",
        JsonValueKind.True or JsonValueKind.False => "bool",
        _ => "null",
    };
}
