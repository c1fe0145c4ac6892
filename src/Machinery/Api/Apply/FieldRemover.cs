using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Apply;

/// <summary>Takes the fields of a set out of a document, in place. What becomes empty by it goes too.</summary>
internal static class FieldRemover
{
    private static readonly FieldSet Metadata = new FieldSet().Add("f:metadata");

    /// <param name="kept">The objects of a custom resource that stay even if they become empty: <c>selfSigned: {}</c> has a meaning.
    /// </param>
    public static void Remove(JsonObject document, FieldSet set, SchemaNode schema, FieldSet? kept) =>
        Members(document, set, new Shape(schema), schema.IsStructural ? kept?.ExceptBelow(Metadata) : null);

    private static void Members(JsonObject obj, FieldSet set, Shape shape, FieldSet? kept) => obj.RemoveAll((name, value) =>
        set.Child(PathSteps.Field(name)) is { } below
        && (below.IsMember || Below(value, below, shape.Member(name), kept?.Child(PathSteps.Field(name)))));

    /// <summary>True if the value has become empty and is not kept.</summary>
    private static bool Below(JsonNode? value, FieldSet set, Shape shape, FieldSet? kept)
    {
        switch (value)
        {
            case JsonObject { Count: > 0 } obj when shape.IsMapping:
                Members(obj, set, shape, kept);
                return obj.Count == 0 && kept?.IsMember != true;
            case JsonArray { Count: > 0 } list when shape.MergesElements:
                Elements(list, set, shape, kept);
                return list.Count == 0;
            default:
                return false;
        }
    }

    private static void Elements(JsonArray list, FieldSet set, Shape shape, FieldSet? kept)
    {
        for (var i = list.Count - 1; i >= 0; i--)
        {
            if (shape.StepTo(list[i]) is not { } step || set.Child(step) is not { } below) continue;
            if (below.IsMember || Below(list[i], below, shape.Element, kept?.Child(step))) list.RemoveAt(i);
        }
    }
}
