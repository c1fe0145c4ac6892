using System.Text.Json;
using System.Text.Json.Nodes;

namespace MiniKube.Machinery.Api.Schema;

/// <summary>Gives an object of a built-in kind the form that it has after passing through a Go client: see <see cref="Zero"/>. Otherwise
/// a client that reads an object and writes it back would change it, which starts a rollout or is refused.</summary>
public static class ZeroValues
{
    /// <summary>Removes omitted members and adds implied ones.</summary>
    /// <returns>Whether anything was changed.</returns>
    public static bool Normalize(JsonObject document, SchemaNode schema) => !schema.IsStructural && Members(document, schema);

    /// <summary>A new document in which nothing is set.</summary>
    public static JsonObject Empty(SchemaNode schema)
    {
        JsonObject document = [];
        Normalize(document, schema);
        return document;
    }

    /// <summary>Whether the member is to be left out if it has this value.</summary>
    public static bool IsOmitted(JsonNode? value, SchemaField field) => field.Zero == Zero.Omitted && value switch
    {
        JsonObject map => map.Count == 0,
        JsonArray list => list.Count == 0,
        JsonValue scalar => scalar.GetValueKind() switch
        {
            JsonValueKind.String => JsonScalars.IsEmptyText(scalar),
            JsonValueKind.Number => (scalar.TryGetValue(out long wide) && wide == 0) || (scalar.TryGetValue(out int narrow) && narrow == 0),
            var kind => kind == JsonValueKind.False,
        },
        _ => false,
    };

    private static bool Members(JsonObject obj, SchemaNode schema)
    {
        var changed = false;
        foreach (var field in schema.ImpliedFields)
        {
            var isThere = obj.TryGetPropertyValue(field.Name, out var value);
            if (field.Zero == Zero.Null ? isThere && value is not JsonArray { Count: 0 } : value is not null) continue;
            obj[field.Name] = field.Zero == Zero.Null ? null : DecodeScalars.Zero(field.Node);
            changed = true;
        }

        for (var i = obj.Count - 1; i >= 0; i--)
        {
            var (name, value) = obj.GetAt(i);
            if (schema.Find(name) is not { } field) continue;
            var omitted = IsOmitted(value, field);
            if (omitted) obj.RemoveAt(i);
            changed |= omitted || Below(value, field.Node);
        }

        return changed;
    }

    private static bool Below(JsonNode? value, SchemaNode schema)
    {
        if (value is JsonObject obj && schema.Type == SchemaType.Object) return Members(obj, schema);
        if (schema.Element is not { IsContainer: true } element) return false;
        var changed = false;
        var (list, map) = (value as JsonArray, value as JsonObject);
        for (var i = 0; i < (list?.Count ?? map?.Count); i++) changed |= Below(list is null ? map!.GetAt(i).Value : list[i], element);
        return changed;
    }
}
