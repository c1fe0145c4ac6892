using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Patch;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Apply;

/// <summary>Sets fields of an object as server-side apply does, but keeps no account of who set them.</summary>
public static class FieldOverlay
{
    /// <summary>A changed copy of the document.</summary>
    /// <exception cref="PatchException">One of the fields could only be replaced as a whole. Whoever sets a part of it would remove the rest
    /// without noticing.</exception>
    public static JsonObject Apply(JsonObject document, JsonObject fields, SchemaNode schema)
    {
        var whole = new List<string>();
        Collect(fields, new Shape(schema), FieldPath.Root, whole);
        return whole.Count == 0
            ? DocumentMerger.Merge(document, fields, schema)
            : throw new PatchException($"may not mutate atomic arrays, maps or structs: {string.Join(", ", whole)}", isMalformed: true);
    }

    private static void Collect(JsonNode? value, Shape shape, FieldPath path, List<string> whole)
    {
        if (whole.Count >= ApiLimits.FieldErrors) return;
        if (value is JsonObject members)
        {
            if (shape.Node is not null && !shape.IsMapping) whole.Add($".{path}");
            foreach (var (name, member) in members) Collect(member, shape.Member(name), path.Child(name), whole);
        }
        else if (value is JsonArray elements)
        {
            if (shape.Node is not null && !shape.MergesElements) whole.Add($".{path}");
            for (var i = 0; i < elements.Count; i++) Collect(elements[i], shape.Element, path.Index(i), whole);
        }
    }
}
