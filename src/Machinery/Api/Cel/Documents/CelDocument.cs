using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Cel.Values;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Formats;

namespace MiniKube.Machinery.Api.Cel.Documents;

/// <summary>Objects of the API as values. They are read where an expression looks at them, and never copied.</summary>
public static class CelDocument
{
    private const int LongText = 64;

    /// <summary>A parsed document would decode a text whenever it is read, and each list made of such texts would have copies.</summary>
    private static readonly ConditionalWeakTable<JsonValue, string> LongTexts = [];

    /// <summary>Texts with a format, such as timestamps, are slow to parse, but reading one costs only 1.</summary>
    private static readonly ConditionalWeakTable<JsonNode, StrongBox<CelValue>> ParsedTexts = [];

    /// <summary>A document without a schema: numbers are of the type that fits them, and all strings are strings.</summary>
    public static CelValue Of(JsonNode? node) => node switch
    {
        null => CelValue.Null,
        JsonObject members => new DocumentMap(members, null),
        JsonArray elements => new DocumentList(elements, null),
        _ => OfScalar((JsonValue)node),
    };

    /// <summary>A document whose values have the types that the schema gives them.</summary>
    public static CelValue Of(JsonNode? node, SchemaNode? schema)
    {
        if (schema is null) return Of(node);
        if (node is null) return schema.IsNullable ? CelValue.Null : CelValue.Fail("invalid data, got null for schema with nullable=false");
        return schema.Type switch
        {
            SchemaType.Object or SchemaType.Map => node is JsonObject members
                ? new DocumentMap(members, schema)
                : Invalid("a map for the provided schema with type=object"),
            SchemaType.List => node is JsonArray elements
                ? MergingList.For(elements, schema)
                : Invalid("an array for the provided schema with type=array"),
            SchemaType.Integer => OfScalar(node as JsonValue) is { Kind: CelKind.Int } number ? number : Invalid("int"),
            SchemaType.Number => ToDouble(OfScalar(node as JsonValue)),
            SchemaType.Boolean => OfScalar(node as JsonValue) is { Kind: CelKind.Bool } value ? value : Invalid("bool"),
            SchemaType.String or SchemaType.Time or SchemaType.MicroTime or SchemaType.Bytes => OfString(node, FormatOf(schema)),
            _ => Of(node),
        };
    }

    internal static string? FormatOf(SchemaNode schema) => schema.Type switch
    {
        SchemaType.Time or SchemaType.MicroTime => "date-time",
        SchemaType.Bytes => "byte",
        SchemaType.String => schema.Format,
        _ => null,
    };

    private static CelValue Invalid(string expected) => CelValue.Fail($"invalid data, expected {expected}");

    private static CelValue OfScalar(JsonValue? value)
    {
        if (value is null) return CelValue.Null;
        if (value.TryGetValue<JsonElement>(out var element))
        {
            return element.ValueKind switch
            {
                JsonValueKind.String when JsonMarshal.GetRawUtf8Value(element).Length >= LongText =>
                    LongTexts.GetValue(value, static v => v.GetValue<string>()),
                JsonValueKind.String => element.GetString()!,
                JsonValueKind.Number => element.TryGetInt64(out var whole) ? (CelValue)whole : element.GetDouble(),
                JsonValueKind.True => true,
                JsonValueKind.False => false,
                _ => CelValue.Null,
            };
        }

        if (value.TryGetValue<string>(out var text)) return text;
        if (value.TryGetValue<bool>(out var flag)) return flag;
        if (value.TryGetValue<long>(out var number)) return number;
        if (value.TryGetValue<int>(out var small)) return small;
        return value.TryGetValue<double>(out var real) ? real : OfScalar(JsonValue.Create(JsonElement.Parse(value.ToJsonString())));
    }

    private static CelValue ToDouble(in CelValue number) => number.Kind switch
    {
        CelKind.Double => number,
        CelKind.Int => (double)number.AsInt,
        _ => Invalid("float"),
    };

    private static CelValue OfString(JsonNode node, string? format) => format is "date-time" or "date" or "duration" or "byte"
        ? ParsedTexts.GetOrAdd(node, static (n, f) => new StrongBox<CelValue>(Parse(n, f)), format).Value
        : Parse(node, null);

    private static CelValue Parse(JsonNode node, string? format) =>
        OfScalar(node as JsonValue) is { Kind: CelKind.String } text ? OfText(text.AsString, format) : Invalid("string");

    private static CelValue OfText(string text, string? format)
    {
        switch (format)
        {
            case "date-time":
                return CelTimestamp.TryParse(text, out var time) ? time : CelValue.Fail($"Invalid date-time formatted string {text}");
            case "date":
                return CelTimestamp.TryParse($"{text}T00:00:00Z", out var day)
                    ? day
                    : CelValue.Fail($"Invalid date formatted string {text}");
            case "duration":
                return GoDuration.TryParseNanoseconds(text, out var nanoseconds) || WordDuration.TryParse(text, out nanoseconds)
                    ? CelValue.FromDuration(nanoseconds)
                    : CelValue.Fail($"Invalid duration {text}");
            case "byte":
                var bytes = new byte[text.Length];
                return Convert.TryFromBase64String(text, bytes, out var length)
                    ? bytes[..length]
                    : CelValue.Fail($"Invalid byte formatted string {text}");
            default:
                return text;
        }
    }
}
