using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Nodes;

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
    public bool IsDecodable => Depth <= ApiLimits.ObjectDepth && Values <= ApiLimits.ObjectValues - AddedByServer;

    /// <summary>The limits of depth and values for an update. Conversions and new defaults can take a stored object beyond the usual ones,
    /// and it must still be able to lose its finalizers.</summary>
    public static JsonExtent MostAfter(JsonExtent? stored) =>
        new(0, Math.Max(ApiLimits.ObjectDepth, stored?.Depth ?? 0)) { Values = Math.Max(ApiLimits.ObjectValues, stored?.Values ?? 0) };

    public static JsonExtent Of(JsonNode? node)
    {
        var inside = new JsonExtent(2, 0);
        switch (node)
        {
            case JsonObject obj:
                for (var i = 0; i < obj.Count; i++)
                {
                    var (name, value) = obj.GetAt(i);
                    inside = inside.With(Of(value), name.Length + 4);
                }

                return inside with { Depth = inside.Depth + 1 };
            case JsonArray list:
                for (var i = 0; i < list.Count; i++) inside = inside.With(Of(list[i]), 1);
                return inside with { Depth = inside.Depth + 1, LongestList = Math.Max(inside.LongestList, list.Count) };
            case JsonValue scalar when scalar.TryGetValue<JsonElement>(out var element):
                return new JsonExtent(JsonMarshal.GetRawUtf8Value(element).Length, 0);
            case JsonValue scalar when scalar.TryGetValue<string>(out var text):
                return new JsonExtent(text.Length + 2, 0);
            default:
                return new JsonExtent(4, 0);
        }
    }

    private JsonExtent With(JsonExtent member, int more) =>
        new(Bytes + member.Bytes + more, Math.Max(Depth, member.Depth))
        {
            LongestList = Math.Max(LongestList, member.LongestList),
            Values = Values + member.Values,
        };
}
