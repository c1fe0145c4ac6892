using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Apply;

/// <summary>Preserves the nulls of a server-side apply, which decoding drops. A manager owns the fields that it sets to null.</summary>
public static class AppliedNulls
{
    /// <param name="sent">The configuration before it was decoded.</param>
    /// <param name="config">Gets the nulls back.</param>
    internal static void Restore(JsonObject sent, JsonObject config)
    {
        (sent["metadata"] as JsonObject)?.RemoveAll((name, _) => FieldSetBuilder.IsUnownedMetadata(name));
        if (sent["metadata"] is null) sent.Remove("metadata");
        Below(sent, config);
    }

    /// <summary>Removes the nulls that a configuration has brought into the merged object, unless the schema allows them.</summary>
    public static void Drop(JsonNode? merged, SchemaNode? schema)
    {
        if (schema is null) return;
        if (merged is JsonArray items)
        {
            foreach (var item in items) Drop(item, schema.Element);
        }

        if (merged is not JsonObject obj) return;
        obj.RemoveAll((name, value) => value is null && (schema.Find(name)?.Node ?? schema.Element) is { IsNullable: false });
        foreach (var (name, value) in obj) Drop(value, schema.Find(name)?.Node ?? schema.Element);
    }

    private static void Below(JsonNode? sent, JsonNode? decoded)
    {
        if (sent is JsonArray items && decoded is JsonArray kept)
        {
            foreach (var (item, same) in items.Zip(kept)) Below(item, same);
        }

        if (sent is not JsonObject members || decoded is not JsonObject obj) return;
        foreach (var (name, value) in members)
        {
            if (value is null) obj.TryAdd(name, null);
            else Below(value, obj[name]);
        }
    }
}
