using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Formats;

namespace MiniKube.Machinery.Api.Schema;

/// <summary>One run of the decoder over one body.</summary>
internal ref struct DecodePass
{
    private readonly SchemaNode _root;
    private readonly DecodePath _path = new();
    private List<string>? _problems;
    private Utf8JsonReader _reader;
    private int _left;

    public DecodePass(ReadOnlySpan<byte> utf8, SchemaNode root, JsonExtent most)
    {
        (_root, _left) = (root, most.Values);
        _reader = new Utf8JsonReader(utf8, new JsonReaderOptions { MaxDepth = most.Depth });
    }

    public readonly bool HasTooManyValues => _left < 0;

    public Decoded Run()
    {
        if (!_reader.Read()) throw new JsonException("unexpected end of JSON input");
        if (_reader.TokenType != JsonTokenType.StartObject) throw Mismatch(_root, null);
        var document = ReadObject(_root);
        _reader.Read();
        return new Decoded(document, _problems ?? (IReadOnlyList<string>)[]);
    }

    private JsonNode? ReadValue(SchemaNode schema, SchemaNode? owner)
    {
        JsonTree.Count(ref _left);
        if (schema.IsStructural) return ReadStructural(schema);
        return schema.Type switch
        {
            SchemaType.Object when schema.AllowsOtherValues && _reader.TokenType != JsonTokenType.StartObject => ReadAny(),
            SchemaType.Object => _reader.TokenType == JsonTokenType.StartObject ? ReadObject(schema) : throw Mismatch(schema, owner),
            SchemaType.Map => _reader.TokenType == JsonTokenType.StartObject ? ReadMap(schema, owner) : throw Mismatch(schema, owner),
            SchemaType.List => _reader.TokenType == JsonTokenType.StartArray ? ReadList(schema, owner) : throw Mismatch(schema, owner),
            SchemaType.String =>
                _reader.TokenType == JsonTokenType.String ? JsonValue.Create(_reader.GetString()) : throw Mismatch(schema, owner),
            SchemaType.Boolean =>
                _reader.TokenType is JsonTokenType.True or JsonTokenType.False
                    ? JsonValue.Create(_reader.GetBoolean())
                    : throw Mismatch(schema, owner),
            SchemaType.Integer => IsInteger(schema) ? IntegerNodes.Of(ref _reader) : throw Mismatch(schema, owner),
            SchemaType.Number => _reader.TokenType == JsonTokenType.Number ? JsonNode.Parse(ref _reader) : throw Mismatch(schema, owner),
            SchemaType.IntOrString => ReadIntOrString(),
            SchemaType.Any => ReadAny(),
            _ => DecodeScalars.Read(ref _reader, schema.Type),
        };
    }

    // What is not of its type is read as it is, and found by validation.
    private JsonNode? ReadStructural(SchemaNode schema) => (_reader.TokenType, schema.Shape) switch
    {
        (JsonTokenType.StartObject, SchemaType.Object) => ReadObject(schema),
        (JsonTokenType.StartObject, SchemaType.Map) => ReadMap(schema, null),
        (JsonTokenType.StartArray, SchemaType.List) => ReadList(schema, null),
        _ => ReadAny(),
    };

    private JsonObject ReadObject(SchemaNode schema)
    {
        var result = new JsonObject(ApiJson.Nodes);
        Span<char> buffer = stackalloc char[64];
        HashSet<string>? nulls = null;
        while (_reader.Read() && _reader.TokenType != JsonTokenType.EndObject)
        {
            var field = FindField(schema, buffer);
            if (field is null)
            {
                ReadUnknown(schema, result);
                continue;
            }

            if (nulls?.Remove(field.Name) == true || result.ContainsKey(field.Name)) Report("duplicate field", field.Name);
            _reader.Read();
            if (_reader.TokenType == JsonTokenType.Null && !field.Node.IsNullable)
            {
                (nulls ??= []).Add(field.Name);
                continue;
            }

            _path.Enter(field.Name, isField: true);
            result[field.Name] = ReadValue(field.Node, schema);
            _path.Leave();
        }

        return nulls is not null && _problems is not null ? Without(result, nulls) : result;
    }

    // A null that repeats a name removes the earlier value, as in the other readers of a body, such as the audit log.
    private static JsonObject Without(JsonObject obj, HashSet<string> nulls)
    {
        obj.RemoveAll((name, _) => nulls.Contains(name));
        return obj;
    }

    private void ReadUnknown(SchemaNode schema, JsonObject result)
    {
        var name = _reader.GetString()!;
        if (!schema.PreservesUnknown)
        {
            Report("unknown field", name);
            _reader.Skip();
            return;
        }

        if (result.ContainsKey(name)) Report("duplicate field", name);
        _reader.Read();
        _path.Enter(name, isField: true);
        JsonTree.Count(ref _left);
        result[name] = ReadAny();
        _path.Leave();
    }

    // A name of the schema has at most a few dozen characters; it is looked up without making a string of it.
    private readonly SchemaField? FindField(SchemaNode schema, Span<char> buffer)
    {
        if (_reader.ValueSpan.Length > buffer.Length) return schema.Find(_reader.GetString()!);
        var length = _reader.CopyString(buffer);
        return schema.Find(buffer[..length]);
    }

    private JsonObject ReadMap(SchemaNode schema, SchemaNode? owner)
    {
        var result = new JsonObject(ApiJson.Nodes);
        var element = schema.Element!;
        HashSet<string>? nulls = null;
        while (_reader.Read() && _reader.TokenType != JsonTokenType.EndObject)
        {
            var key = _reader.GetString()!;
            if (key.Length > ApiLimits.KeyLength) throw new JsonException($"a key is longer than {ApiLimits.KeyLength} characters");
            if (nulls?.Remove(key) == true || result.ContainsKey(key)) Report("duplicate field", key);
            _reader.Read();
            if (_reader.TokenType == JsonTokenType.Null && element is { IsStructural: true, IsNullable: false, Default: null })
            {
                if (result.ContainsKey(key)) (nulls ??= []).Add(key);
                continue;
            }

            _path.Enter(key, isField: false);
            result[key] = ReadElement(element, owner);
            _path.Leave();
        }

        return nulls is null ? result : Without(result, nulls);
    }

    private JsonArray ReadList(SchemaNode schema, SchemaNode? owner)
    {
        var result = new JsonArray(ApiJson.Nodes);
        while (_reader.Read() && _reader.TokenType != JsonTokenType.EndArray)
        {
            _path.Enter(result.Count);
            result.Add(ReadElement(schema.Element!, owner));
            _path.Leave();
        }

        return result;
    }

    private JsonNode? ReadElement(SchemaNode schema, SchemaNode? owner)
    {
        if (_reader.TokenType != JsonTokenType.Null) return ReadValue(schema, owner);
        JsonTree.Count(ref _left);
        return schema.IsStructural ? null : DecodeScalars.Zero(schema);
    }

    private JsonNode? ReadAny()
    {
        var repeated = new List<string>();
        _left++; // the caller has counted the value itself
        var value = JsonTree.Read(ref _reader, repeated, ref _left);
        foreach (var name in repeated) Report("duplicate field", name);
        return value;
    }

    private JsonNode? ReadIntOrString() => _reader.TokenType switch
    {
        JsonTokenType.String => JsonValue.Create(_reader.GetString()),
        JsonTokenType.Number when _reader.TryGetInt32(out _) => IntegerNodes.Of(ref _reader),
        _ => throw new DecodeException($"json: cannot unmarshal {Found()} into Go value of type int32"),
    };

    private readonly bool IsInteger(SchemaNode schema) => _reader.TokenType == JsonTokenType.Number
        && (schema.Format == "int64" ? _reader.TryGetInt64(out _) : _reader.TryGetInt32(out _))
        && !_reader.ValueSpan.ContainsAny("eE."u8);

    private void Report(string problem, string name)
    {
        _problems ??= [];
        if (_problems.Count < StrictDecoder.MaxProblems) _problems.Add($"{problem} \"{_path.Full(name)}\"");
    }

    private readonly DecodeException Mismatch(SchemaNode expected, SchemaNode? owner)
    {
        var found = expected.Type == SchemaType.Integer && _reader.TokenType == JsonTokenType.Number
            ? $"number {Encoding.UTF8.GetString(_reader.ValueSpan)}"
            : Found();
        if (owner is null) return new DecodeException($"json: cannot unmarshal {found} into Go value of type {expected.GoName}");
        var structName = owner.GoName[(owner.GoName.LastIndexOf('.') + 1)..];
        return new DecodeException(
            $"json: cannot unmarshal {found} into Go struct field {structName}.{_path.FieldsOnly()} of type {expected.GoName}")
        {
            AfterStrategicMerge = expected.Type switch
            {
                SchemaType.Map => $"cannot restore map from {FoundInGo()} in {_path.FieldsOnly()}",
                SchemaType.List => $"cannot restore slice from {FoundInGo()} in {_path.FieldsOnly()}",
                SchemaType.Object => $"cannot restore struct from: {FoundInGo()} in {_path.FieldsOnly()}",
                _ => null,
            },
        };
    }

    private readonly string FoundInGo() => _reader.TokenType switch
    {
        JsonTokenType.Number => _reader.TryGetInt64(out _) ? "int64" : "float64",
        JsonTokenType.StartArray => "slice",
        JsonTokenType.StartObject => "map",
        _ => Found(),
    };

    private readonly string Found() => _reader.TokenType switch
    {
        JsonTokenType.String => "string",
        JsonTokenType.Number => "number",
        JsonTokenType.True or JsonTokenType.False => "bool",
        JsonTokenType.StartArray => "array",
        JsonTokenType.StartObject => "object",
        _ => "null",
    };
}
