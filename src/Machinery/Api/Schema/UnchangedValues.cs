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

    private Pair? Element(JsonArray now, JsonArray before, SchemaNode list, string step)
    {
        if (_matched.Add(now))
        {
            var byKeys = before.OfType<JsonObject>().ToLookup(e => ValueChecks.IdentityOf(e, list), StringComparer.Ordinal);
            foreach (var element in now.OfType<JsonObject>())
            {
                if (byKeys[ValueChecks.IdentityOf(element, list)].FirstOrDefault() is { } found) _previous[element] = found;
            }
        }

        return int.TryParse(step, NumberStyles.None, CultureInfo.InvariantCulture, out var index)
            && now.ElementAtOrDefault(index) is { } value && _previous.TryGetValue(value, out var previous)
                ? PairOf(value, previous, list.Element)
                : null;
    }

    private Pair PairOf(JsonNode? now, JsonNode? before, SchemaNode? node) => new(now, before, node,
        now is null ? before is null : _same.TryGetValue(now, out var isSame) ? isSame : _same[now] = JsonNode.DeepEquals(now, before));

    private readonly record struct Pair(JsonNode? Now, JsonNode? Before, SchemaNode? Schema, bool IsSame);
}
