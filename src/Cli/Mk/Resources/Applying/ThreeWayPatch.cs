using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Cli.Mk.Resources.Applying;

/// <summary>The patch that takes an object from what it is to what the manifest says: set what differs, remove what the manifest of last
/// time had and this one has not, leave everything else. With a schema it is a strategic merge patch, else a plain merge patch.
/// Pure.</summary>
public sealed class ThreeWayPatch
{
    private ThreeWayPatch()
    {
    }

    /// <summary>Whether the patch has a copy of a whole list of the live object, and so fits only that version of it.</summary>
    internal bool CopiesLiveList { get; set; }

    /// <param name="original">The manifest applied last; null where none is known, then nothing is removed.</param>
    /// <param name="modified">The manifest now, with its annotation.</param>
    /// <param name="schema">Null for kinds that this program has no record of.</param>
    /// <returns>Empty where nothing is to be changed.</returns>
    public static JsonObject Between(JsonObject? original, JsonObject modified, JsonObject current, SchemaNode? schema)
    {
        if (schema is null) return ThreeWayMergePatch.Between(original ?? [], modified, current);
        var diff = new ThreeWayPatch();
        var patch = diff.ObjectDiff(original ?? [], modified, current, schema, retain: false);
        if (diff.CopiesLiveList && current["metadata"]?["resourceVersion"] is { } version)
            (patch["metadata"] ??= new JsonObject())["resourceVersion"] ??= version.DeepClone();
        return patch;
    }

    /// <param name="retain">The object is a union: members that the manifest does not have are cleared, whoever set them.</param>
    internal JsonObject ObjectDiff(JsonObject original, JsonObject modified, JsonObject current, SchemaNode? schema, bool retain)
    {
        var patch = new JsonObject();
        foreach (var (name, value) in modified)
        {
            var field = schema?.Type == SchemaType.Object ? schema.Find(name) : null;
            if (value is null && current.TryGetPropertyValue(name, out var live) && live is null) continue;
            if (value is null) patch[name] = null;
            else Member(patch, name, original[name], value, current[name], field,
                field?.Node ?? (schema?.Type == SchemaType.Map ? schema.Element : null));
        }

        foreach (var (name, _) in original)
            if (!modified.ContainsKey(name) && current.ContainsKey(name)) patch[name] = null;
        var kept = retain ? modified.Where(p => p.Value is not null).Select(p => p.Key).Order(StringComparer.Ordinal).ToList() : [];
        if (kept.Count > 0 && (patch.Count > 0 || current.Any(p => p.Value is not null && !modified.ContainsKey(p.Key))))
            patch["$retainKeys"] = new JsonArray([.. kept]);
        return patch;
    }

    private void Member(JsonObject patch, string name, JsonNode? original, JsonNode modified, JsonNode? current, SchemaField? field,
        SchemaNode? node)
    {
        switch (modified, current)
        {
            case (JsonObject now, JsonObject live) when field?.PatchReplaces != true:
                var below = ObjectDiff(original as JsonObject ?? [], now, live, node, field?.PatchRetainsKeys == true);
                if (below.Count > 0) patch[name] = below;
                break;
            case (JsonArray now, JsonArray live) when field is { PatchMerges: true, MergeKey: not null }:
                new KeyedListPatch(this, field, original as JsonArray ?? [], now, live).AddTo(patch);
                break;
            case (JsonArray now, JsonArray live) when field is { PatchMerges: true }:
                ValuesDiff(patch, name, original as JsonArray ?? [], now, live);
                break;
            default:
                if (field?.PatchReplaces == true || !JsonNode.DeepEquals(modified, current)) patch[name] = modified.DeepClone();
                break;
        }
    }

    private static void ValuesDiff(JsonObject patch, string name, JsonArray original, JsonArray modified, JsonArray current)
    {
        var added = modified.Where(v => !current.Any(c => JsonNode.DeepEquals(c, v))).ToList();
        var gone = original.Where(v => !modified.Any(m => JsonNode.DeepEquals(m, v)) && current.Any(c => JsonNode.DeepEquals(c, v)))
            .ToList();
        if (added.Count > 0) patch[name] = new JsonArray([.. added.Select(v => v?.DeepClone())]);
        if (gone.Count > 0) patch["$deleteFromPrimitiveList/" + name] = new JsonArray([.. gone.Select(v => v?.DeepClone())]);
        if (modified.Count > 0 && !JsonNode.DeepEquals(modified, current)) patch["$setElementOrder/" + name] = modified.DeepClone();
    }
}
