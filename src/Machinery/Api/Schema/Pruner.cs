using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Formats;

namespace MiniKube.Machinery.Api.Schema;

/// <summary>Removes what a schema does not know from a document in memory. Types are checked only in the type and metadata
/// of embedded resources: as in Kubernetes, malformed members are removed there, because no patch of the object could be decoded.</summary>
public static class Pruner
{
    /// <summary>How many unknown members were removed. Also removed, but not counted, are members that are null but not nullable,
    /// and unknown members in the metadata of an embedded resource.</summary>
    public static int Prune(JsonNode? node, SchemaNode schema) => (node, schema.Shape) switch
    {
        (JsonObject obj, SchemaType.Object) => PruneObject(obj, schema),
        (JsonObject map, SchemaType.Map) => PruneMap(map, schema.Element!),
        (JsonArray list, SchemaType.List) => schema.Element!.IsContainer ? list.Sum(e => Prune(e, schema.Element)) : 0,
        _ => 0,
    };

    private static int PruneMap(JsonObject map, SchemaNode element)
    {
        if (RefusesNull(element) && element.Default is null) map.RemoveAll(static (_, value) => value is null);
        return element.IsContainer ? map.Sum(p => Prune(p.Value, element)) : 0;
    }

    private static bool RefusesNull(SchemaNode schema) => schema is { IsStructural: true, IsNullable: false };

    private static int PruneObject(JsonObject obj, SchemaNode schema)
    {
        var unknown = schema.IsEmbeddedResource ? DropMalformed(obj, schema) : 0;
        obj.RemoveAll((name, value) =>
        {
            if (schema.Find(name) is { } known) return value is null && RefusesNull(known.Node);
            if (!schema.PreservesUnknown) unknown++;
            return !schema.PreservesUnknown;
        });
        return unknown + obj.Sum(m => schema.Find(m.Key) is { } field ? Prune(m.Value, field.Node) : 0);
    }

    private static int DropMalformed(JsonObject embedded, SchemaNode schema)
    {
        var dropped = embedded.Count;
        embedded.RemoveAll(static (name, value) => value is not null && name switch
        {
            "apiVersion" or "kind" => value.GetValueKind() != JsonValueKind.String,
            "metadata" => value is not JsonObject,
            _ => false,
        });
        dropped -= embedded.Count;
        var meta = schema.Find("metadata")!.Node;
        if (embedded["metadata"] is not JsonObject metadata) return dropped;
        var members = metadata.Count;
        if (TryDecode(metadata, meta) is not { } decoded)
        {
            metadata.RemoveAll((name, value) => TryDecode(new JsonObject { [name] = value?.DeepClone() }, meta) is null);
            decoded = StrictDecoder.Decode(metadata, meta, JsonExtent.Of(metadata));
        }
        // A patched object is decoded too. Any difference would count as a change, and be validated.
        embedded["metadata"] = decoded.Object;
        return dropped + members - metadata.Count;
    }

    private static Decoded? TryDecode(JsonObject obj, SchemaNode schema)
    {
        try
        {
            return StrictDecoder.Decode(obj, schema, JsonExtent.Of(obj));
        }
        catch (DecodeException)
        {
            return null;
        }
    }
}
