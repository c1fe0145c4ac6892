using System.Buffers.Text;
using System.Runtime.CompilerServices;
using System.Text.Json;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.ApiExtensions;

namespace MiniKube.Machinery.Api.Protobuf;

/// <summary>Converts the JSON text of an object to protobuf in one pass, with the field numbers of its schema. Members that the schema
/// does not know, and values of another type, have no form in protobuf and are left out.</summary>
/// <remarks>Methods with a <see cref="Utf8JsonReader"/> are not inlined: their callers would clear its memory for every value.</remarks>
internal ref struct ProtobufWriter
{
    private readonly MessageBuffer _output;
    private JsonCursor _json;

    private ProtobufWriter(MessageBuffer output, ReadOnlySpan<byte> json)
    {
        _output = output;
        _json = new JsonCursor(json);
    }

    /// <summary>Appends the object as the field <paramref name="number"/>.</summary>
    /// <param name="json">Must be valid.</param>
    public static void Write(MessageBuffer output, int number, ReadOnlySpan<byte> json, SchemaNode schema) =>
        Write(output, number, json, new ProtobufType(schema));

    internal static void Write(MessageBuffer output, int number, ReadOnlySpan<byte> json, ProtobufType type)
    {
        var writer = new ProtobufWriter(output, json);
        writer._json.Next();
        writer.Value(number, type);
    }

    private void Value(int number, ProtobufType node)
    {
        switch (node.Type, _json.Type)
        {
            case (SchemaType.String, JsonTokenType.String):
                Text(number);
                break;
            case (SchemaType.Integer, JsonTokenType.Number) when TryGetInteger(out long integer):
                _output.Integer(number, integer);
                break;
            case (SchemaType.Number, JsonTokenType.Number):
                Real(number);
                break;
            case (SchemaType.Boolean, JsonTokenType.True or JsonTokenType.False):
                _output.Integer(number, _json.Type == JsonTokenType.True ? 1 : 0);
                break;
            case (SchemaType.Bytes, JsonTokenType.String):
                Base64(number);
                break;
            case (SchemaType.List, JsonTokenType.StartArray):
                while (_json.Next() != JsonTokenType.EndArray)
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
                _json.Skip();
                break;
        }
    }

    private void Message(ProtobufType node)
    {
        switch (node.Type, _json.Type)
        {
            case (SchemaType.Object, _) when node.AllowsOtherValues:
                SchemaOrValue(node);
                break;
            case (SchemaType.Object, JsonTokenType.StartObject):
                Members(node.Fields);
                break;
            case (SchemaType.Any, _) when node.Node.ApiName != UntypedValues.SubresourceStatus:
                _json.Skip();
                _output.Bytes(1, _json.Token);
                break;
            case (SchemaType.Quantity, JsonTokenType.String):
                Text(1);
                break;
            case (SchemaType.Quantity, JsonTokenType.Number):
                _output.Bytes(1, _json.Token);
                break;
            case (SchemaType.IntOrString, JsonTokenType.Number) when TryGetInteger(out long integer) && integer == (int)integer:
                _output.Integer(2, integer);
                break;
            case (SchemaType.IntOrString, JsonTokenType.String):
                _output.Integer(1, 1);
                Text(3);
                break;
            case (SchemaType.Time or SchemaType.MicroTime, JsonTokenType.String):
                Time();
                break;
            default:
                _json.Skip();
                break;
        }
    }

    private void Members(ProtobufFields fields)
    {
        while (_json.Next() == JsonTokenType.String)
        {
            ProtobufField? field = fields.Find(_json.Text);
            _json.Next();
            if (field is null)
                _json.Skip();
            else if (field.Inside == 0)
                Value(field.Number, field.Type);
            else
                Embedded(field, field.Inside);
        }
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private readonly void Time()
    {
        if (!_json.Reader().TryGetDateTimeOffset(out DateTimeOffset time))
            return;
        _output.Integer(1, time.ToUnixTimeSeconds());
        _output.Integer(2, time.UtcTicks % TimeSpan.TicksPerSecond * TimeSpan.NanosecondsPerTick);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private readonly void Real(int number)
    {
        if (_json.Reader().TryGetDouble(out double real))
            _output.Real(number, real);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private readonly void Base64(int number)
    {
        if (_json.Reader().TryGetBytesFromBase64(out byte[]? bytes))
            _output.Bytes(number, bytes);
    }

    /// <summary>Each member of an embedded message is written in a message of its own: readers merge those with the same number.</summary>
    private void Embedded(ProtobufField field, int inside)
    {
        if (inside == 0)
        {
            Value(field.Number, field.Type);
            return;
        }
        int start = _output.Begin(inside < 10 ? inside : inside / 10);
        Embedded(field, inside < 10 ? 0 : inside % 10);
        _output.End(start);
    }

    private void Entries(int number, ProtobufType element)
    {
        while (_json.Next() == JsonTokenType.String)
        {
            int entry = _output.Begin(number);
            Text(1);
            _json.Next();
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
    private void SchemaOrValue(ProtobufType node)
    {
        bool hasFlag = node.Node.ApiName == UntypedValues.SchemaOrBool;
        if (hasFlag)
            _output.Integer(1, _json.Type == JsonTokenType.False ? 0 : 1);
        if (_json.Type != JsonTokenType.StartObject)
        {
            _json.Skip();
            return;
        }
        int start = _output.Begin(hasFlag ? 2 : 1);
        Members(node.Fields);
        _output.End(start);
    }

    private readonly void Text(int number) => _output.Bytes(number, _json.Text);

    private readonly bool TryGetInteger(out long integer)
    {
        ReadOnlySpan<byte> digits = _json.Token;
        return Utf8Parser.TryParse(digits, out integer, out int length) && length == digits.Length;
    }
}
