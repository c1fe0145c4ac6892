using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Records;

namespace MiniKube.ControlPlane.ApiServer.OpenApi;

/// <summary>Schemas that were written as OpenAPI v3 documents, as they are published.</summary>
public static class OpenApiDocuments
{
    // Version 2 knows none of these.
    private static readonly string[] OfVersion3 = ["allOf", "anyOf", "oneOf", "not", "nullable"];

    // Clients check objects against version 2. Where more is allowed than it can say, it says nothing.
    private static readonly string[] Shape = ["type", "properties", "items", "additionalProperties", "required", "format"];

    /// <summary>A copy in the form of version 3, or of version 2.</summary>
    public static JsonObject Copy(JsonElement schema, bool v3)
    {
        var copy = JsonNode.Parse(schema.GetRawText(), documentOptions: ApiJson.ReadingDocuments) as JsonObject ?? [];
        if (!v3) ToVersion2(copy);
        return copy;
    }

    private static void ToVersion2(JsonObject schema)
    {
        if (IsSet(schema, "nullable") || IsSet(schema, "x-kubernetes-preserve-unknown-fields")
            || IsSet(schema, "x-kubernetes-int-or-string"))
        {
            foreach (var name in Shape) schema.Remove(name);
        }

        foreach (var name in OfVersion3) schema.Remove(name);
        foreach (var below in (schema["properties"] as JsonObject ?? [])
            .Select(p => p.Value)
            .Append(schema["items"])
            .Append(schema["additionalProperties"]))
        {
            if (below is JsonObject child) ToVersion2(child);
        }
    }

    private static bool IsSet(JsonObject schema, string name) => schema[name]?.GetValueKind() == JsonValueKind.True;
}
