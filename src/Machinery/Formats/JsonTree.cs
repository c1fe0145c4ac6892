using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MiniKube.Machinery.Formats;

/// <summary>JSON from outside as nodes, read whole and checked at once. Nodes that the base library parses notice a repeated name or a
/// string that is not Unicode only when they are first used, far from where the client could be told. Its parser also leaves up to
/// twenty times the size of a text in the array pool of the thread.</summary>
public static class JsonTree
{
    public const string NotUnicode = "invalid UTF-8 or unpaired surrogate in string";

    /// <param name="repeated">Gets the names that an object has more than once; the last value counts. Null refuses them.</param>
    /// <exception cref="JsonException">The text is not JSON, nests deeper than <paramref name="maxDepth"/>, has too many values or a
    /// repeated name.</exception>
    public static JsonNode? Parse(ReadOnlySpan<byte> utf8, ICollection<string>? repeated = null, int maxDepth = JsonLimits.ObjectDepth,
        int maxValues = JsonLimits.ObjectValues)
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
    public static JsonNode? Read(ref Utf8JsonReader reader, ICollection<string>? repeated, ref int left)
    {
        try
        {
            return ToNode(ref reader, repeated, ref left);
        }
        catch (InvalidOperationException e)
        {
            throw new JsonException(NotUnicode, e);
        }
    }

    /// <exception cref="JsonException">There are more values than allowed.</exception>
    public static void Count(ref int left)
    {
        if (--left < 0) throw new JsonException($"more than {JsonLimits.ObjectValues} values");
    }

    private static JsonNode? ToNode(ref Utf8JsonReader reader, ICollection<string>? repeated, ref int left)
    {
        Count(ref left);
        return reader.TokenType switch
        {
            JsonTokenType.StartObject => ToObject(ref reader, repeated, ref left),
            JsonTokenType.StartArray => ToArray(ref reader, repeated, ref left),
            JsonTokenType.String => JsonValue.Create(reader.GetString()),
            JsonTokenType.Number => reader.TryGetInt64(out _) ? IntegerNodes.Of(ref reader) : Number(ref reader),
            JsonTokenType.Null => null,
            _ => JsonValue.Create(reader.GetBoolean()),
        };
    }

    /// <summary>Each number gets one spelling, so that <c>80</c> and <c>8e1</c> are the same key of a list.</summary>
    private static JsonNode? Number(ref Utf8JsonReader reader)
    {
        if (!reader.TryGetDouble(out var number) || !double.IsFinite(number)) throw new JsonException("a number is out of range");
        var isInteger = double.IsInteger(number) && Math.Abs(number) < long.MaxValue;
        var text = isInteger ? ((long)number).ToString(CultureInfo.InvariantCulture) : number.ToString(CultureInfo.InvariantCulture);
        return JsonNode.Parse(text.Replace('E', 'e'));
    }

    private static JsonObject ToObject(ref Utf8JsonReader reader, ICollection<string>? repeated, ref int left)
    {
        var result = new JsonObject();
        while (reader.Read() && reader.TokenType != JsonTokenType.EndObject)
        {
            var name = reader.GetString()!;
            reader.Read();
            var node = ToNode(ref reader, repeated, ref left);
            if (result.TryAdd(name, node)) continue;
            (repeated ?? throw new JsonException($"duplicate field \"{name}\"")).Add(name);
            result[name] = node;
        }

        return result;
    }

    private static JsonArray ToArray(ref Utf8JsonReader reader, ICollection<string>? repeated, ref int left)
    {
        var result = new JsonArray();
        while (reader.Read() && reader.TokenType != JsonTokenType.EndArray) result.Add(ToNode(ref reader, repeated, ref left));
        return result;
    }
}
