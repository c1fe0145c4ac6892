using System.Globalization;
using System.Text.Json.Nodes;
using Google.Protobuf;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.ApiExtensions;

namespace MiniKube.ControlPlane.ApiServer.Protobuf;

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

    /// <exception cref="InvalidProtocolBufferException">The bytes are not such a message.</exception>
    public static JsonObject Read(byte[] message, SchemaNode schema) => new ProtobufReader().ReadObject(message, schema);

    private JsonObject ReadObject(byte[] message, SchemaNode schema)
    {
        if (++_depth > 2 * ApiLimits.ObjectDepth) // schemas of definitions are recursive, and their items are wrapped in another message
            throw new DecodeException("exceeded max depth");
        JsonObject obj = [];
        ReadInto(obj, message, schema, inside: 0);
        _depth--;
        return obj;
    }

    /// <param name="inside">The number of the embedded message that these are the bytes of; its members are in the object itself. 0 for
    /// the message, and the numbers one after the other for a message within an embedded one.</param>
    private void ReadInto(JsonObject obj, byte[] message, SchemaNode schema, int inside)
    {
        var input = new CodedInputStream(message);
        int highest = 0;
        for (uint tag = input.ReadTag(); tag != 0; tag = input.ReadTag())
        {
            int number = WireFormat.GetTagFieldNumber(tag);
            if (ByNumber(schema, number, inside) is { } field)
            {
                int before = _values;
                ReadField(input, tag, field, obj);
                if (_values == before && number <= highest)
                    CountValue(); // zero values are not counted if they come as Go writes them: once, and in order
                highest = Math.Max(highest, number);
                continue;
            }
            CountValue(); // as in JSON, unknown fields count: each takes a search of the whole schema
            if (schema.Fields.Any(f => f.Inside == (inside * 10) + number))
                ReadInto(obj, input.ReadBytes().ToByteArray(), schema, (inside * 10) + number);
            else
                input.SkipLastField();
        }
    }

    private void ReadField(CodedInputStream input, uint tag, SchemaField field, JsonObject obj)
    {
        switch (field.Node.Type)
        {
            case SchemaType.List:
                if (obj[field.Name] is not JsonArray list)
                    obj[field.Name] = list = [];
                ReadElements(input, tag, field.Node.Element!, list);
                break;
            case SchemaType.Map:
                if (obj[field.Name] is not JsonObject map)
                    obj[field.Name] = map = [];
                ReadEntry(input.ReadBytes().ToByteArray(), field.Node.Element!, map);
                break;
            default:
                if (ReadValue(input, field.Node) is { } value && !ZeroValues.IsOmitted(value, field))
                    obj[field.Name] = Counted(value);
                break;
        }
    }

    private void ReadElements(CodedInputStream input, uint tag, SchemaNode element, JsonArray list)
    {
        bool packed = element.Type is SchemaType.Integer or SchemaType.Boolean
            && WireFormat.GetTagWireType(tag) == WireFormat.WireType.LengthDelimited;
        if (!packed)
        {
            list.Add(Counted(ReadValue(input, element)));
            return;
        }
        var values = new CodedInputStream(input.ReadBytes().ToByteArray());
        while (!values.IsAtEnd)
            list.Add(Counted(ReadValue(values, element)));
    }

    private void ReadEntry(byte[] entry, SchemaNode element, JsonObject map)
    {
        var input = new CodedInputStream(entry);
        string key = "";
        JsonNode? value = null;
        for (uint tag = input.ReadTag(); tag != 0; tag = input.ReadTag())
        {
            if (WireFormat.GetTagFieldNumber(tag) == 1)
                key = input.ReadString();
            else
                value = Counted(element.Type == SchemaType.List ? ReadStrings(input.ReadBytes().ToByteArray()) : ReadValue(input, element));
        }
        map[key] = value ?? Counted(element.IsContainer ? new JsonObject() : "");
    }

    /// <summary>The value of a map to lists (<c>extra</c> of an identity): a message with one repeated string.</summary>
    private JsonArray ReadStrings(byte[] message)
    {
        var input = new CodedInputStream(message);
        JsonArray list = [];
        for (uint tag = input.ReadTag(); tag != 0; tag = input.ReadTag())
            list.Add(Counted(input.ReadString()));
        return list;
    }

    private JsonNode? ReadValue(CodedInputStream input, SchemaNode node) => node.Type switch
    {
        SchemaType.String => input.ReadString(),
        SchemaType.Integer => input.ReadInt64(),
        SchemaType.Boolean => input.ReadBool(),
        SchemaType.Number => input.ReadDouble(),
        SchemaType.Bytes => Convert.ToBase64String(input.ReadBytes().Span),
        SchemaType.Quantity => ReadText(input.ReadBytes().ToByteArray()),
        SchemaType.IntOrString => ReadIntOrString(input.ReadBytes().ToByteArray()),
        SchemaType.Time => ReadTime(input.ReadBytes().ToByteArray(), "yyyy-MM-dd'T'HH:mm:ss'Z'"),
        SchemaType.MicroTime => ReadTime(input.ReadBytes().ToByteArray(), "yyyy-MM-dd'T'HH:mm:ss.ffffff'Z'"),
        SchemaType.Any => ReadRaw(input.ReadBytes().ToByteArray(), node),
        _ when node.AllowsOtherValues => ReadSchemaOrValue(input.ReadBytes().ToByteArray(), node),
        _ => ReadObject(input.ReadBytes().ToByteArray(), node),
    };

    /// <summary>Two bytes can stand for an object, so the limit applies while the document is built.</summary>
    private JsonNode? Counted(JsonNode? value)
    {
        CountValue();
        return value;
    }

    private void CountValue()
    {
        if (++_values > ApiLimits.ObjectValues)
            throw new DecodeException($"more than {ApiLimits.ObjectValues} values");
    }

    private JsonNode? WithContentCounted(JsonNode? value)
    {
        foreach (JsonNode? item in value as JsonArray ?? (value as JsonObject)?.Select(m => m.Value) ?? [])
            Counted(WithContentCounted(item));
        return value;
    }

    /// <summary>A message whose first field is a string.</summary>
    private static string? ReadText(byte[] message)
    {
        var input = new CodedInputStream(message);
        return input.ReadTag() != 0 ? input.ReadString() : null;
    }

    private JsonNode? ReadRaw(byte[] message, SchemaNode node)
    {
        if (node.ApiName == UntypedValues.SubresourceStatus)
            return new JsonObject();
        var input = new CodedInputStream(message);
        if (input.ReadTag() == 0)
            return null;
        try
        {
            return WithContentCounted(JsonTree.Parse(input.ReadBytes().Span));
        }
        catch (System.Text.Json.JsonException e)
        {
            throw new DecodeException($"embedded JSON: {e.Message}");
        }
    }

    /// <summary>A flag (1) and a schema (2), or a schema (1) and a list of schemas (2).</summary>
    private JsonNode ReadSchemaOrValue(byte[] message, SchemaNode node)
    {
        var input = new CodedInputStream(message);
        bool hasFlag = node.ApiName == UntypedValues.SchemaOrBool;
        JsonNode value = hasFlag ? JsonValue.Create(false) : new JsonArray();
        for (uint tag = input.ReadTag(); tag != 0; tag = input.ReadTag())
        {
            bool isFirst = WireFormat.GetTagFieldNumber(tag) == 1;
            if (hasFlag && isFirst)
                value = JsonValue.Create(input.ReadBool());
            else if (!isFirst && value is JsonArray list)
                list.Add(Counted(ReadObject(input.ReadBytes().ToByteArray(), node)));
            else
                value = Counted(ReadObject(input.ReadBytes().ToByteArray(), node))!;
        }
        return value;
    }

    private static JsonValue ReadIntOrString(byte[] message)
    {
        var input = new CodedInputStream(message);
        (long kind, int number, string text) = (0, 0, "");
        for (uint tag = input.ReadTag(); tag != 0; tag = input.ReadTag())
        {
            switch (WireFormat.GetTagFieldNumber(tag))
            {
                case 1:
                    kind = input.ReadInt64();
                    break;
                case 2:
                    number = input.ReadInt32();
                    break;
                default:
                    text = input.ReadString();
                    break;
            }
        }
        return kind == 0 ? JsonValue.Create(number) : JsonValue.Create(text);
    }

    private static string? ReadTime(byte[] message, string format)
    {
        if (message.Length == 0)
            return null;
        var input = new CodedInputStream(message);
        (long seconds, int nanos) = (0, 0);
        for (uint tag = input.ReadTag(); tag != 0; tag = input.ReadTag())
        {
            if (WireFormat.GetTagFieldNumber(tag) == 1)
                seconds = input.ReadInt64();
            else
                nanos = input.ReadInt32();
        }
        if (seconds is < -62135596799 or > 253402300799) // the zero time of Go, or no date at all
            return null;
        if (nanos is < 0 or > 999_999_999)
            throw new DecodeException("the nanoseconds of a time are out of range");
        return DateTimeOffset.FromUnixTimeSeconds(seconds).AddTicks(nanos / 100).UtcDateTime.ToString(format, CultureInfo.InvariantCulture);
    }

    internal static SchemaField? ByNumber(SchemaNode schema, int number, int inside)
    {
        foreach (SchemaField field in schema.Fields)
            if (field.Number == number && field.Inside == inside)
                return field;
        return null;
    }
}
