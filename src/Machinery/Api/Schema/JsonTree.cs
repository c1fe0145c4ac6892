using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MiniKube.Machinery.Api.Schema;

/// <summary>JSON from outside as nodes, read whole and checked at once. Nodes that the base library parses notice a repeated name or a
/// string that is not Unicode only when they are first used, far from where the client could be told.</summary>
public static class JsonTree
{
    internal const string NotUnicode = "invalid UTF-8 or unpaired surrogate in string";

    /// <param name="repeated">Gets the names that an object has more than once; the last value counts. Null refuses them.</param>
    /// <exception cref="JsonException">The text is not JSON, nests deeper than <paramref name="maxDepth"/>, has too many values or a
    /// repeated name.</exception>
    public static JsonNode? Parse(ReadOnlySpan<byte> utf8, ICollection<string>? repeated = null, int maxDepth = ApiLimits.ObjectDepth,
        int maxValues = ApiLimits.ObjectValues)
    {
        var reader = new Utf8JsonReader(utf8, new JsonReaderOptions { MaxDepth = maxDepth });
        if (!reader.Read()) throw new JsonException("unexpected end of JSON input");
        var left = maxValues;
        var root = Read(ref reader, repeated, ref left);
        return reader.Read() ? throw new JsonException("trailing data") : root;
    }

    /// <summary>The value that the reader stands on; it is left at the value's end.</summary>
    /// <param name="left">How many values there may be; lowered by those that are read.</param>
    /// <exception cref="JsonException">As for <see cref="Parse"/>.</exception>
    internal static JsonNode? Read(ref Utf8JsonReader reader, ICollection<string>? repeated, ref int left)
    {
        try
        {
            return ToNode(JsonElement.ParseValue(ref reader), repeated, ref left);
        }
        catch (InvalidOperationException e)
        {
            throw new JsonException(NotUnicode, e);
        }
    }

    /// <exception cref="JsonException">There are more values than allowed.</exception>
    internal static void Count(ref int left)
    {
        if (--left < 0) throw new JsonException($"more than {ApiLimits.ObjectValues} values");
    }

    private static JsonNode? ToNode(JsonElement value, ICollection<string>? repeated, ref int left)
    {
        Count(ref left);
        return value.ValueKind switch
        {
            JsonValueKind.Object => ToObject(value, repeated, ref left),
            JsonValueKind.Array => ToArray(value, repeated, ref left),
            JsonValueKind.String => JsonValue.Create(value.GetString()),
            JsonValueKind.Null => null,
            JsonValueKind.Number when !value.TryGetInt64(out _) || JsonMarshal.GetRawUtf8Value(value).SequenceEqual("-0"u8) => Number(value),
            _ => JsonValue.Create(value),
        };
    }

    /// <summary>Each number gets one spelling, so that <c>80</c> and <c>8e1</c> are the same key of a list.</summary>
    private static JsonNode? Number(JsonElement value)
    {
        if (!value.TryGetDouble(out var number) || !double.IsFinite(number)) throw new JsonException("a number is out of range");
        var isInteger = double.IsInteger(number) && Math.Abs(number) < long.MaxValue;
        var text = isInteger ? ((long)number).ToString(CultureInfo.InvariantCulture) : number.ToString(CultureInfo.InvariantCulture);
        return JsonNode.Parse(text.Replace('E', 'e'));
    }

    private static JsonObject ToObject(JsonElement value, ICollection<string>? repeated, ref int left)
    {
        var result = new JsonObject(ApiJson.Nodes);
        foreach (var member in value.EnumerateObject())
        {
            var node = ToNode(member.Value, repeated, ref left);
            if (result.TryAdd(member.Name, node)) continue;
            (repeated ?? throw new JsonException($"duplicate field \"{member.Name}\"")).Add(member.Name);
            result[member.Name] = node;
        }

        return result;
    }

    private static JsonArray ToArray(JsonElement value, ICollection<string>? repeated, ref int left)
    {
        var result = new JsonArray(ApiJson.Nodes);
        foreach (var element in value.EnumerateArray()) result.Add(ToNode(element, repeated, ref left));
        return result;
    }
}
