using System.Text.Json.Nodes;

namespace MiniKube.Cli.Mk.Commands.Verbs.Explaining;

/// <summary>The OpenAPI v3 document of one version of an API group.</summary>
internal sealed class OpenApiDocument(JsonObject document)
{
    private const string KindMember = "x-kubernetes-group-version-kind";

    private static readonly string[] Methods = ["get", "post", "put", "patch", "delete"];

    /// <summary>The group, version and kind that the operations on a resource name; null if the document does not have it.</summary>
    /// <param name="root">Such as <c>/apis/apps/v1</c>.</param>
    public JsonObject? KindOf(string root, string plural) => (
        from scope in new[] { $"{root}/namespaces/{{namespace}}", root }
        from path in new[] { $"{scope}/{plural}/{{name}}", $"{scope}/{plural}" }
        from method in Methods
        select document["paths"]?[path]?[method]?[KindMember]).OfType<JsonObject>().FirstOrDefault();

    public JsonObject? SchemaOf(JsonObject kind) => (document["components"]?["schemas"] as JsonObject ?? [])
        .OrderBy(schema => schema.Key, StringComparer.Ordinal).Select(schema => schema.Value).OfType<JsonObject>()
        .FirstOrDefault(schema => schema[KindMember] is JsonArray kinds && kinds.Any(k => JsonNode.DeepEquals(k, kind)));

    /// <summary>The schema that this one refers to, or else this one.</summary>
    public JsonObject Resolve(JsonObject schema) => $"{schema["$ref"]}" is ['#', .. var pointer]
        ? pointer.Split('/', StringSplitOptions.RemoveEmptyEntries).Aggregate((JsonObject?)document, (at, name) => at?[name] as JsonObject)
            ?? schema
        : schema;
}
