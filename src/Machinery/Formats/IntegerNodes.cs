using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MiniKube.Machinery.Formats;

/// <summary>Creates the JSON nodes of integers with few allocations.</summary>
public static class IntegerNodes
{
    // A number read by itself takes 300 bytes, and a body can hold a million of them. Most numbers are small: those share one document.
    private static readonly JsonElement[] SmallIntegers = [.. JsonElement.Parse($"[{string.Join(',', Enumerable.Range(0, 1000))}]")
        .EnumerateArray()];

    /// <summary>A number that is known to be an integer.</summary>
    public static JsonNode? Of(ref Utf8JsonReader reader) =>
        reader.ValueSpan.Length <= 3 && reader.TryGetInt32(out var value) && value >= 0
            ? JsonValue.Create(SmallIntegers[value])
            : JsonNode.Parse(ref reader);

    /// <summary>Unlike a node that is created from a number, it can be read as any numeric type.</summary>
    public static JsonNode? Of(long value) => value >= 0 && value < SmallIntegers.Length
        ? JsonValue.Create(SmallIntegers[value])
        : JsonNode.Parse(value.ToString(CultureInfo.InvariantCulture));
}
