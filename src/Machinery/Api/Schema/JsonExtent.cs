using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Formats;

namespace MiniKube.Machinery.Api.Schema;

/// <summary>The approximate size and the depth of a JSON value.</summary>
/// <param name="Bytes">About its length as JSON.</param>
/// <param name="Depth">How many objects and lists nest in it; 0 for a scalar.</param>
public readonly record struct JsonExtent(long Bytes, int Depth)
{
    private const int AddedByServer = 5;

    /// <summary>The number of items of the longest list in it.</summary>
    public int LongestList { get; private init; }

    /// <summary>The objects, lists and scalars in it, and the value itself.</summary>
    public int Values { get; private init; } = 1;

    /// <summary>Whether an object of this extent can be decoded, which every patch and update has to do, also once the server has added its
    /// resourceVersion and marked it for deletion.</summary>
    public bool IsDecodable => Depth <= JsonLimits.ObjectDepth && Values <= JsonLimits.ObjectValues - AddedByServer;

    /// <summary>Whether an update goes further beyond the limits of <see cref="IsDecodable"/>. What is too deep must stay in its place.
    /// Otherwise users could move it into a field that conversion nests, and gain more levels with each update.</summary>
    public static bool ExceedsLimitsFurther(JsonNode now, JsonNode before) =>
        Of(now).Values > Math.Max(JsonLimits.ObjectValues - AddedByServer, Of(before).Values) || AddsLevels(now, before, depth: 0);

    private static bool AddsLevels(JsonNode? now, JsonNode? before, int depth) => (now, before) switch
    {
        (JsonObject members, JsonObject old) => members.Any(m => AddsLevels(m.Value, old[m.Key], depth + 1)),
        (JsonArray items, JsonArray old) => items.Index().Any(i => AddsLevels(i.Item, old.ElementAtOrDefault(i.Index), depth + 1)),
        _ => now is JsonObject or JsonArray && depth + Of(now).Depth > JsonLimits.ObjectDepth,
    };

    /// <summary>The limits of depth and values for an update. Conversions and new defaults can take a stored object beyond the usual ones,
    /// and it must still be able to lose its finalizers.</summary>
    public static JsonExtent MostAfter(JsonExtent? stored) =>
        new(0, Math.Max(JsonLimits.ObjectDepth, stored?.Depth ?? 0)) { Values = Math.Max(JsonLimits.ObjectValues, stored?.Values ?? 0) };

    public static JsonExtent Of(JsonNode? node)
    {
        var sum = default(Sum);
        sum.Add(node, depth: 0);
        return new JsonExtent(sum.Bytes, sum.Depth) { LongestList = sum.LongestList, Values = sum.Values };
    }

    private struct Sum
    {
        public long Bytes;
        public int Depth;
        public int LongestList;
        public int Values;

        /// <param name="depth">The number of objects and lists around the node.</param>
        public void Add(JsonNode? node, int depth)
        {
            Values++;
            switch (node)
            {
                case JsonObject obj:
                    (Bytes, Depth) = (Bytes + 2, Math.Max(Depth, depth + 1));
                    for (var i = 0; i < obj.Count; i++)
                    {
                        var (name, value) = obj.GetAt(i);
                        Bytes += name.Length + 4;
                        Add(value, depth + 1);
                    }

                    break;
                case JsonArray list:
                    (Bytes, Depth, LongestList) = (Bytes + 2 + list.Count, Math.Max(Depth, depth + 1), Math.Max(LongestList, list.Count));
                    for (var i = 0; i < list.Count; i++) Add(list[i], depth + 1);
                    break;
                default:
                    Bytes += BytesOfScalar(node);
                    break;
            }
        }

        private static int BytesOfScalar(JsonNode? node) => JsonScalars.Decoded(node)?.Length + 2
            ?? (node is JsonValue scalar && scalar.TryGetValue(out JsonElement parsed) ? JsonMarshal.GetRawUtf8Value(parsed).Length
                : JsonScalars.Text(node)?.Length + 2 ?? 4);
    }
}
