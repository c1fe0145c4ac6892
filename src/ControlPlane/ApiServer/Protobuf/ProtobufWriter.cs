using System.Text.Json;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.ApiExtensions;

namespace MiniKube.ControlPlane.ApiServer.Protobuf;

/// <summary>Converts the JSON text of an object to protobuf in one pass, with the field numbers of its schema. Members that the schema
/// does not know, and values of another type, have no form in protobuf and are left out.</summary>
public ref struct ProtobufWriter
{
    private const int LongestName = 128;

    private readonly ReadOnlySpan<byte> _json;
    private readonly MessageBuffer _output;
    private Utf8JsonReader _reader;

    private ProtobufWriter(MessageBuffer output, ReadOnlySpan<byte> json)
    {
        _json = json;
        _output = output;
        _reader = new Utf8JsonReader(json, ApiJson.Reading);
    }

    /// <summary>Appends the object as the field <paramref name="number"/>.</summary>
    public static void Write(MessageBuffer output, int number, ReadOnlySpan<byte> json, SchemaNode schema)
    {
        var writer = new ProtobufWriter(output, json);
        writer._reader.Read();
        writer.Value(number, schema);
    }

    private void Value(int number, SchemaNode node)
    {
        switch (node.Type, _reader.TokenType)
        {
            case (SchemaType.String, JsonTokenType.String):
                Text(number);
                break;
            case (SchemaType.Integer, JsonTokenType.Number) when _reader.TryGetInt64(out long integer):
                _output.Integer(number, integer);
                break;
            case (SchemaType.Number, JsonTokenType.Number) when _reader.TryGetDouble(out double real):
                _output.Real(number, real);
                break;
            case (SchemaType.Boolean, JsonTokenType.True or JsonTokenType.False):
                _output.Integer(number, _reader.GetBoolean() ? 1 : 0);
                break;
            case (SchemaType.Bytes, JsonTokenType.String) when _reader.TryGetBytesFromBase64(out byte[]? bytes):
                _output.Bytes(number, bytes);
                break;
            case (SchemaType.List, JsonTokenType.StartArray):
                while (_reader.Read() && _reader.TokenType != JsonTokenType.EndArray)
                    Value(number, node.Element!);
                break;
            case (SchemaType.Map, JsonTokenType.StartObject):
                Entries(number, node.Element!);
                break;
            case (SchemaType.Object or SchemaType.Any or SchemaType.Quantity or SchemaType.IntOrString or SchemaType.Time
                or SchemaType.MicroTime, not JsonTokenType.Null):
                int start = _output.Begin(number);
                Message(node);
                _output.End(start);
                break;
            default:
                _reader.Skip();
                break;
        }
    }

    private void Message(SchemaNode node)
    {
        switch (node.Type, _reader.TokenType)
        {
            case (SchemaType.Object, _) when node.AllowsOtherValues:
                SchemaOrValue(node);
                break;
            case (SchemaType.Object, JsonTokenType.StartObject):
                Members(node);
                break;
            case (SchemaType.Any, _) when node.ApiName != UntypedValues.SubresourceStatus:
                var start = (int)_reader.TokenStartIndex;
                _reader.Skip();
                _output.Bytes(1, _json[start..(int)_reader.BytesConsumed]);
                break;
            case (SchemaType.Quantity, JsonTokenType.String or JsonTokenType.Number):
                Text(1);
                break;
            case (SchemaType.IntOrString, JsonTokenType.Number) when _reader.TryGetInt32(out int integer):
                _output.Integer(2, integer);
                break;
            case (SchemaType.IntOrString, JsonTokenType.String):
                _output.Integer(1, 1);
                Text(3);
                break;
            case (SchemaType.Time or SchemaType.MicroTime, JsonTokenType.String) when _reader.TryGetDateTimeOffset(out DateTimeOffset time):
                _output.Integer(1, time.ToUnixTimeSeconds());
                _output.Integer(2, time.UtcTicks % TimeSpan.TicksPerSecond * TimeSpan.NanosecondsPerTick);
                break;
            default:
                _reader.Skip();
                break;
        }
    }

    private void Members(SchemaNode schema)
    {
        Span<char> name = stackalloc char[LongestName];
        while (_reader.Read() && _reader.TokenType == JsonTokenType.PropertyName)
        {
            SchemaField? field = _reader.ValueSpan.Length <= LongestName ? schema.Find(name[.._reader.CopyString(name)]) : null;
            _reader.Read();
            if (field is { Number: > 0 })
                Embedded(field, field.Inside);
            else
                _reader.Skip();
        }
    }

    /// <summary>Each member of an embedded message is written in a message of its own: readers merge those with the same number.</summary>
    private void Embedded(SchemaField field, int inside)
    {
        if (inside == 0)
        {
            Value(field.Number, field.Node);
            return;
        }
        int start = _output.Begin(inside < 10 ? inside : inside / 10);
        Embedded(field, inside < 10 ? 0 : inside % 10);
        _output.End(start);
    }

    private void Entries(int number, SchemaNode element)
    {
        while (_reader.Read() && _reader.TokenType == JsonTokenType.PropertyName)
        {
            int entry = _output.Begin(number);
            Text(1);
            _reader.Read();
            if (element.Type == SchemaType.List)
            {
                int list = _output.Begin(2);
                Value(1, element);
                _output.End(list);
            }
            else
            {
                Value(2, element);
            }
            _output.End(entry);
        }
    }

    /// <summary>A flag (1) and a schema (2), or only a schema (1): validation refuses the other values.</summary>
    private void SchemaOrValue(SchemaNode node)
    {
        bool hasFlag = node.ApiName == UntypedValues.SchemaOrBool;
        if (hasFlag)
            _output.Integer(1, _reader.TokenType == JsonTokenType.False ? 0 : 1);
        if (_reader.TokenType == JsonTokenType.StartObject)
            Value(hasFlag ? 2 : 1, node.Definition);
        else
            _reader.Skip();
    }

    private readonly void Text(int number)
    {
        if (_reader.ValueIsEscaped)
            _output.Text(number, _reader.GetString()!);
        else
            _output.Bytes(number, _reader.ValueSpan);
    }
}
