using System.Globalization;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.Machinery.Api.Schema;

/// <summary>The values that an update leaves as they were. Members are matched by their names, and the elements of a keyed list by their
/// keys. The elements of other lists are unchanged only if the whole list is. Results are kept, because a large value can have many
/// errors.</summary>
internal sealed class UnchangedValues(JsonObject document, JsonObject old, SchemaNode schema)
{
    private readonly Dictionary<JsonNode, bool> _same = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<JsonNode, JsonObject> _previous = new(ReferenceEqualityComparer.Instance);
    private readonly HashSet<JsonArray> _matched = new(ReferenceEqualityComparer.Instance);

    /// <summary>Whether the value at the path, or one around it, is unchanged.</summary>
    public bool Contains(FieldPath path) => Find(path)?.IsSame == true;

    /// <returns>Null if the value has no counterpart in the old object.</returns>
    private Pair? Find(FieldPath path) => path.Parent is null ? PairOf(document, old, schema) : Find(path.Parent) switch
    {
        { IsSame: true } around => around,
        { Now: JsonObject now, Before: JsonObject before } around when now.ContainsKey(path.Step) && before.ContainsKey(path.Step) =>
            PairOf(now[path.Step], before[path.Step], around.Schema?.Find(path.Step)?.Node ?? around.Schema?.Element),
        { Now: JsonArray now, Before: JsonArray before, Schema: { ListType: ListType.Map } list } => Element(now, before, list, path.Step),
        _ => null,
    };

    private Pair? Element(JsonArray now, JsonArray before, SchemaNode list, string step) =>
        int.TryParse(step, NumberStyles.None, CultureInfo.InvariantCulture, out var index)
        && now.ElementAtOrDefault(index) is { } value && Previous(value, before, list) is { } previous
            ? PairOf(value, previous, list.Element)
            : null;

    private JsonObject? Previous(JsonNode element, JsonArray before, SchemaNode list)
    {
        if (_matched.Add(element.Parent!.AsArray()))
        {
            var byKeys = before.OfType<JsonObject>().ToLookup(e => ValueChecks.IdentityOf(e, list), StringComparer.Ordinal);
            foreach (var sibling in element.Parent.AsArray().OfType<JsonObject>())
            {
                if (byKeys[ValueChecks.IdentityOf(sibling, list)].FirstOrDefault() is { } found) _previous[sibling] = found;
            }
        }

        return _previous.GetValueOrDefault(element);
    }

    private Pair PairOf(JsonNode? now, JsonNode? before, SchemaNode? node) => new(now, before, node, IsSame(now, before, node));

    /// <summary>The order of a keyed list does not matter.</summary>
    private bool IsSame(JsonNode? now, JsonNode? before, SchemaNode? node) =>
        now is null ? before is null : _same.TryGetValue(now, out var isSame) ? isSame : _same[now] = (now, before) switch
        {
            (JsonObject a, JsonObject b) when node is not null => a.Count == b.Count
                && a.All(m => b.TryGetPropertyValue(m.Key, out var was) && IsSame(m.Value, was, node.Find(m.Key)?.Node ?? node.Element)),
            (JsonArray a, JsonArray b) when node is { ListType: ListType.Map } && a.All(e => e is JsonObject) =>
                a.Count == b.Count && a.All(e => IsSame(e, Previous(e!, b, node), node.Element)),
            _ => JsonNode.DeepEquals(now, before),
        };

    private readonly record struct Pair(JsonNode? Now, JsonNode? Before, SchemaNode? Schema, bool IsSame);
}
