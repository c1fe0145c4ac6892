using System.Globalization;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.ApiExtensions;
using MiniKube.Machinery.Formats;

namespace MiniKube.Machinery.Api.Protobuf;

/// <summary>Reads a protobuf message against a schema into the document that the JSON form of the same object would give. Fields are found
/// by the numbers of the schema; unknown numbers are skipped. Go writes zero values in protobuf that it leaves out in JSON;
/// they are dropped.</summary>
public sealed class ProtobufReader
{
    private int _depth;
    private int _values;

    private ProtobufReader()
    {
    }

    /// <exception cref="DecodeException">The bytes are not such a message.</exception>
    public static JsonObject Read(ReadOnlySpan<byte> message, SchemaNode schema) =>
        new ProtobufReader().ReadObject(message, new ProtobufType(schema));

    private JsonObject ReadObject(ReadOnlySpan<byte> message, ProtobufType schema)
    {
        if (++_depth > 2 * JsonLimits.ObjectDepth) // schemas of definitions are recursive, and their items are wrapped in another message
            throw new DecodeException("exceeded max depth");
        var obj = new JsonObject(ApiJson.Nodes);
        ReadInto(obj, message, schema.Fields, inside: 0);
        _depth--;
        return obj;
    }

    /// <param name="inside">The number of the embedded message that these are the bytes of; its members are in the object itself. 0 for
    /// the message, and the numbers one after the other for a message within an embedded one.</param>
    private void ReadInto(JsonObject obj, ReadOnlySpan<byte> message, ProtobufFields fields, int inside)
    {
        var input = new MessageReader(message);
        int highest = 0;
        while (input.Next())
        {
            int number = input.Number;
            if (fields.Find(number, inside) is { } field)
            {
                int before = _values;
                if (!field.OmitsZero || !input.TrySkipZero())
                    ReadField(ref input, field, obj);
                if (_values == before && number <= highest)
                    CountValue(); // zero values are not counted if they come as Go writes them: once, and in order
                highest = Math.Max(highest, number);
                continue;
            }
            CountValue(); // as in JSON, unknown fields count
            if (fields.HasMembersInside((inside * 10) + number))
                ReadInto(obj, input.ReadBytes(), fields, (inside * 10) + number);
            else
                input.Skip();
        }
    }

    private void ReadField(ref MessageReader input, ProtobufField field, JsonObject obj)
    {
        switch (field.Type.Type)
        {
            case SchemaType.List:
                if (obj[field.Schema.Name] is not JsonArray list)
                    obj[field.Schema.Name] = list = [];
                ReadElements(ref input, field.Type.Element!, list);
                break;
            case SchemaType.Map:
                if (obj[field.Schema.Name] is not JsonObject map)
                    obj[field.Schema.Name] = map = [];
                ReadEntry(input.ReadBytes(), field.Type.Element!, map);
                break;
            default:
                if (ReadValue(ref input, field.Type) is { } value && !ZeroValues.IsOmitted(value, field.Schema))
                    obj[field.Schema.Name] = Counted(value);
                break;
        }
    }

    private void ReadElements(ref MessageReader input, ProtobufType element, JsonArray list)
    {
        bool packed = element.Type is SchemaType.Integer or SchemaType.Boolean && input.IsDelimited;
        if (!packed)
        {
            list.Add(Counted(ReadValue(ref input, element)));
            return;
        }
        var values = new MessageReader(input.ReadBytes());
        while (!values.IsAtEnd)
            list.Add(Counted(ReadValue(ref values, element)));
    }

    private void ReadEntry(ReadOnlySpan<byte> entry, ProtobufType element, JsonObject map)
    {
        var input = new MessageReader(entry);
        string key = "";
        JsonNode? value = null;
        while (input.Next())
        {
            if (input.Number == 1)
                key = input.ReadString();
            else
                value = Counted(element.Type == SchemaType.List ? ReadStrings(input.ReadBytes()) : ReadValue(ref input, element));
        }
        map[key] = value ?? Counted(element.Node.IsContainer ? new JsonObject() : "");
    }

    /// <summary>The value of a map to lists (<c>extra</c> of an identity): a message with one repeated string.</summary>
    private JsonArray ReadStrings(ReadOnlySpan<byte> message)
    {
        var input = new MessageReader(message);
        JsonArray list = [];
        while (input.Next())
            list.Add(Counted(input.ReadString()));
        return list;
    }

    private JsonNode? ReadValue(ref MessageReader input, ProtobufType node) => node.Type switch
    {
        SchemaType.String => input.ReadString(),
        SchemaType.Integer => input.ReadInt64(),
        SchemaType.Boolean => input.ReadInt64() != 0,
        SchemaType.Number => input.ReadDouble(),
        SchemaType.Bytes => Convert.ToBase64String(input.ReadBytes()),
        SchemaType.Quantity => ReadText(input.ReadBytes()),
        SchemaType.IntOrString => ReadIntOrString(input.ReadBytes()),
        SchemaType.Time => ReadTime(input.ReadBytes(), "yyyy-MM-dd'T'HH:mm:ss'Z'"),
        SchemaType.MicroTime => ReadTime(input.ReadBytes(), "yyyy-MM-dd'T'HH:mm:ss.ffffff'Z'"),
        SchemaType.Any => ReadRaw(input.ReadBytes(), node),
        _ when node.AllowsOtherValues => ReadSchemaOrValue(input.ReadBytes(), node),
        _ => ReadObject(input.ReadBytes(), node),
    };

    /// <summary>Two bytes can stand for an object, so the limit applies while the document is built.</summary>
    private JsonNode? Counted(JsonNode? value)
    {
        CountValue();
        return value;
    }

    private void CountValue()
    {
        if (++_values > JsonLimits.ObjectValues)
            throw new DecodeException($"more than {JsonLimits.ObjectValues} values");
    }

    private JsonNode? WithContentCounted(JsonNode? value)
    {
        foreach (JsonNode? item in value as JsonArray ?? (value as JsonObject)?.Select(m => m.Value) ?? [])
            Counted(WithContentCounted(item));
        return value;
    }

    /// <summary>A message whose first field is a string.</summary>
    private static string? ReadText(ReadOnlySpan<byte> message)
    {
        var input = new MessageReader(message);
        return input.Next() ? input.ReadString() : null;
    }

    private JsonNode? ReadRaw(ReadOnlySpan<byte> message, ProtobufType node)
    {
        if (node.Node.ApiName == UntypedValues.SubresourceStatus)
            return new JsonObject();
        var input = new MessageReader(message);
        if (!input.Next())
            return null;
        try
        {
            return WithContentCounted(JsonTree.Parse(input.ReadBytes()));
        }
        catch (System.Text.Json.JsonException e)
        {
            throw new DecodeException($"embedded JSON: {e.Message}");
        }
    }

    /// <summary>A flag (1) and a schema (2), or a schema (1) and a list of schemas (2).</summary>
    private JsonNode ReadSchemaOrValue(ReadOnlySpan<byte> message, ProtobufType node)
    {
        var input = new MessageReader(message);
        bool hasFlag = node.Node.ApiName == UntypedValues.SchemaOrBool;
        JsonNode value = hasFlag ? JsonValue.Create(false) : new JsonArray();
        while (input.Next())
        {
            bool isFirst = input.Number == 1;
            if (hasFlag && isFirst)
                value = JsonValue.Create(input.ReadInt64() != 0);
            else if (!isFirst && value is JsonArray list)
                list.Add(Counted(ReadObject(input.ReadBytes(), node)));
            else
                value = Counted(ReadObject(input.ReadBytes(), node))!;
        }
        return value;
    }

    private static JsonValue ReadIntOrString(ReadOnlySpan<byte> message)
    {
        var input = new MessageReader(message);
        (long kind, int number, string text) = (0, 0, "");
        while (input.Next())
        {
            switch (input.Number)
            {
                case 1:
                    kind = input.ReadInt64();
                    break;
                case 2:
                    number = (int)input.ReadInt64();
                    break;
                default:
                    text = input.ReadString();
                    break;
            }
        }
        return kind == 0 ? JsonValue.Create(number) : JsonValue.Create(text);
    }

    private static string? ReadTime(ReadOnlySpan<byte> message, string format)
    {
        if (message.Length == 0)
            return null;
        var input = new MessageReader(message);
        (long seconds, int nanos) = (0, 0);
        while (input.Next())
        {
            if (input.Number == 1)
                seconds = input.ReadInt64();
            else
                nanos = (int)input.ReadInt64();
        }
        if (seconds is < -62135596799 or > 253402300799) // the zero time of Go, or no date at all
            return null;
        if (nanos is < 0 or > 999_999_999)
            throw new DecodeException("the nanoseconds of a time are out of range");
        return DateTimeOffset.FromUnixTimeSeconds(seconds).AddTicks(nanos / 100).UtcDateTime.ToString(format, CultureInfo.InvariantCulture);
    }
}
