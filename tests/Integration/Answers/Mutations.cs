using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Integration.Tests.Answers;

/// <summary>One operation of a JSON patch.</summary>
internal sealed record Mutation(string Op, string Pointer, JsonNode? Value = null)
{
    public JsonArray Patch => [new JsonObject { ["op"] = Op, ["path"] = Pointer, ["value"] = Value?.DeepClone() }];

    public override string ToString() =>
        $"{Op} {Pointer} {Value?.ToJsonString() switch { { Length: > 40 } text => $"{text[..30]}...", var text => text }}".TrimEnd();
}

/// <summary>Derives changes of a sample from its values and its schema. It does not know which of them are valid.</summary>
internal sealed class Mutations
{
    private const string Malformed = "Not valid!";

    // Wrong types, long texts and unknown members get much the same answer everywhere. They would inflate the share if each place had them.
    private const int RareEvery = 8;

    private readonly HashSet<string> _completed = [];
    private int _places;

    /// <summary>Each value is removed and replaced, and each member that the sample lacks is added where its type first occurs.</summary>
    public IEnumerable<Mutation> OfContent(JsonNode value, SchemaNode? schema, string pointer) =>
        Places(value, schema, pointer).SelectMany(p => Replaced(p).Concat(Added(p)));

    /// <summary>Each value is removed and replaced by a similar one, which shows what is immutable.</summary>
    public static IEnumerable<Mutation> OfUpdate(JsonNode value, SchemaNode? schema) =>
        Places(value, schema, "").Where(p => p.Pointer.Length > 0).SelectMany(p =>
            Similar(p) is { } other ? [new Mutation("replace", p.Pointer, other)] : new[] { new Mutation("remove", p.Pointer) });

    private static IEnumerable<Place> Places(JsonNode value, SchemaNode? schema, string pointer)
    {
        IEnumerable<Place> below = value switch
        {
            JsonObject obj => obj.Where(m => pointer.Length > 0 || m.Key is not ("apiVersion" or "kind"))
                .SelectMany(m => Places(m.Value!, schema?.Find(m.Key)?.Node ?? schema?.Element, $"{pointer}/{m.Key}")),
            JsonArray list => list.SelectMany((item, i) => Places(item!, schema?.Element, $"{pointer}/{i}")),
            _ => [],
        };
        return below.Prepend(new Place(pointer, value, schema));
    }

    private IEnumerable<Mutation> Replaced(Place place)
    {
        if (place.Pointer.Length == 0) yield break;
        if (place.Value.Parent is not JsonArray) yield return new Mutation("remove", place.Pointer);
        bool rare = ++_places % RareEvery == 0;
        JsonNode[] values = place.Value.GetValueKind() switch
        {
            JsonValueKind.String when place.Schema?.Type == SchemaType.Quantity => ["-1", "0", "1.5Gi"],
            JsonValueKind.String => rare ? ["", Malformed, new string('a', 300), 1] : ["", Malformed],
            JsonValueKind.Number => rare ? [-1, 0, 100_000, "1"] : [-1, 0, 100_000],
            JsonValueKind.Array => rare ? [new JsonArray(), "a"] : [new JsonArray()],
            JsonValueKind.Object => rare ? [new JsonObject(), "a"] : [new JsonObject()],
            _ => [!(bool)place.Value],
        };
        foreach (JsonNode value in values.Where(v => !JsonNode.DeepEquals(v, place.Value)))
            yield return new Mutation("replace", place.Pointer, value);
        if (rare && place.Value is JsonObject) yield return new Mutation("add", $"{place.Pointer}/unknown", "a");
    }

    private IEnumerable<Mutation> Added(Place place) => (place.Value, place.Schema) switch
    {
        (JsonArray list, _) => [new Mutation("add", $"{place.Pointer}/-", list[0])],
        (JsonObject map, { Type: SchemaType.Map }) => [new Mutation("add", $"{place.Pointer}/{Malformed}", map.GetAt(0).Value)],
        (JsonObject obj, { } schema) when _completed.Add(schema.ApiName ?? place.Pointer) => schema.Fields
            .Where(f => !obj.ContainsKey(f.Name) && (place.Pointer.Length > 0 || f.Name != "status"))
            .SelectMany(f => Examples(f.Node).Select(v => new Mutation("add", $"{place.Pointer}/{f.Name}", v))),
        _ => [],
    };

    private static JsonNode[] Examples(SchemaNode schema) => schema.Type switch
    {
        SchemaType.String => [schema.Rules?.Enum?[^1] ?? "a", Malformed],
        SchemaType.Integer or SchemaType.Number or SchemaType.IntOrString => [1, -1],
        SchemaType.Boolean => [true, false],
        SchemaType.Quantity => ["1"],
        SchemaType.Bytes => ["AQI="],
        SchemaType.Time => ["2020-01-01T00:00:00Z"],
        SchemaType.MicroTime => ["2020-01-01T00:00:00.000000Z"],
        SchemaType.List => [.. Examples(schema.Element!).Select(e => new JsonArray(e))],
        SchemaType.Map => [new JsonObject { ["a"] = Examples(schema.Element!)[0] }],
        _ => [new JsonObject()],
    };

    private static JsonNode? Similar(Place place) => place.Value.GetValueKind() switch
    {
        JsonValueKind.String when place.Schema?.Type == SchemaType.Quantity => "3",
        JsonValueKind.String => place.Schema?.Rules?.Enum?.FirstOrDefault(e => e != (string?)place.Value) ?? "other",
        JsonValueKind.Number => int.Parse(place.Value.ToJsonString(), provider: null) + 1,
        JsonValueKind.True or JsonValueKind.False => !(bool)place.Value,
        _ => (JsonNode?)null,
    };

    private sealed record Place(string Pointer, JsonNode Value, SchemaNode? Schema);
}
