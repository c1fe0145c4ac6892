using System.Text;
using System.Text.Json.Nodes;
using Google.Protobuf;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.ControlPlane.ApiServer.OpenApi;

/// <summary>An OpenAPI v2 document in the protobuf form that kubectl reads (gnostic's <c>openapi.v2.Document</c>): version, title, all
/// definitions with their vendor extensions, and an outline of the PATCH operations. Other operations and bounds of values are left to the
/// JSON form. Defaults are left out too, because clients reject the whole document if their YAML parser refuses one, such as an
/// escaped emoji.</summary>
public static class OpenApiProtobuf
{
    public const string MediaType = "application/com.github.proto-openapi.spec.v2.v1.0+protobuf";

    // Field numbers of the messages Document, Info, Schema, NamedSchema and Any.
    private const int DocumentSwagger = 1, DocumentInfo = 2, DocumentPaths = 8, DocumentDefinitions = 9;
    private const int InfoTitle = 1, InfoVersion = 2;
    private const int SchemaReference = 1, SchemaFormat = 2, SchemaDescription = 4, SchemaRequired = 19, SchemaEnum = 20;
    private const int SchemaAdditional = 21, SchemaType = 22, SchemaItems = 23, SchemaAllOf = 24, SchemaProperties = 25, SchemaExtension =
        31;
    private const int First = 1, NamedValue = 2, AnyYaml = 2;

    // Field numbers of the messages Paths, PathItem, Operation, Parameter, NonBodyParameter and QueryParameterSubSchema.
    private const int PathsPath = 2, PathPatch = 8, OperationConsumes = 7, OperationParameter = 8, OperationExtension = 13;
    private const int ParameterNonBody = 2, NonBodyQuery = 3, QueryIn = 2, QueryName = 4;

    public static byte[] Encode(JsonObject document) => Message(output =>
    {
        Text(output, DocumentSwagger, (string)document["swagger"]!);
        Nested(output, DocumentInfo, info =>
        {
            Text(info, InfoTitle, (string)document["info"]!["title"]!);
            Text(info, InfoVersion, (string)document["info"]!["version"]!);
        });
        Nested(output, DocumentPaths, all => Paths(all, document["paths"]!.AsObject()));
        Nested(output, DocumentDefinitions, all => NamedSchemas(all, document["definitions"]!.AsObject()));
    });

    /// <summary>Older clients, such as kubectl before 1.27, use <c>dryRun</c> and <c>fieldValidation</c> only if the PATCH operation of the
    /// kind has that parameter.</summary>
    private static void Paths(FieldList output, JsonObject paths)
    {
        foreach (var (path, item) in paths)
        {
            if ((item as JsonObject)?["patch"] is not JsonObject patch) continue;
            Nested(output, PathsPath, named =>
            {
                Text(named, First, path);
                Nested(named, NamedValue, value => Nested(value, PathPatch, operation => Operation(operation, patch)));
            });
        }
    }

    private static void Operation(FieldList output, JsonObject operation)
    {
        // kubectl sends a strategic merge patch only if the operation accepts one.
        foreach (var mediaType in operation["consumes"] as JsonArray ?? []) Text(output, OperationConsumes, (string)mediaType!);
        foreach (var parameter in (operation["parameters"] as JsonArray ?? []).OfType<JsonObject>())
        {
            if (JsonScalars.Text(parameter["in"]) == "query" && JsonScalars.Text(parameter["name"]) is { } name)
                Nested(output, OperationParameter, item => Nested(item, First, inner => QueryParameter(inner, name)));
        }

        Extension(output, OperationExtension, OpenApiSchemas.KindsExtension, operation[OpenApiSchemas.KindsExtension]);
    }

    private static void QueryParameter(FieldList output, string name) =>
        Nested(output, ParameterNonBody, nonBody => Nested(nonBody, NonBodyQuery, query =>
        {
            Text(query, QueryIn, "query");
            Text(query, QueryName, name);
        }));

    private static void NamedSchemas(FieldList output, JsonObject schemas)
    {
        foreach (var (name, schema) in schemas)
        {
            Nested(output, First, named =>
            {
                Text(named, First, name);
                Nested(named, NamedValue, value => Schema(value, schema!.AsObject()));
            });
        }
    }

    private static void Schema(FieldList output, JsonObject schema)
    {
        foreach (var (key, value) in schema)
        {
            switch (key)
            {
                case "$ref": Text(output, SchemaReference, (string)value!); break;
                case "format": Text(output, SchemaFormat, (string)value!); break;
                case "description": Text(output, SchemaDescription, (string)value!); break;
                case "required": foreach (var name in value!.AsArray()) Text(output, SchemaRequired, (string)name!); break;
                case "enum": foreach (var one in value!.AsArray()) Nested(output, SchemaEnum, any => Text(any, AnyYaml, Yaml(one))); break;
                case "additionalProperties" when value is JsonObject of:
                    Nested(output, SchemaAdditional, item => Nested(item, First, inner => Schema(inner, of))); break;
                case "type": Nested(output, SchemaType, item => Text(item, First, (string)value!)); break;
                case "items": Nested(output, SchemaItems, item => Nested(item, First, inner => Schema(inner, value!.AsObject()))); break;
                case "allOf":
                    foreach (var one in value!.AsArray())
                        Nested(output, SchemaAllOf, inner => Schema(inner, one!.AsObject())); break;
                case "properties": Nested(output, SchemaProperties, inner => NamedSchemas(inner, value!.AsObject())); break;
                case ['x', '-', ..]: Extension(output, SchemaExtension, key, value); break;
            }
        }
    }

    private static void Extension(FieldList output, int field, string name, JsonNode? value) => Nested(output, field, extension =>
    {
        Text(extension, First, name);
        Nested(extension, NamedValue, any => Text(any, AnyYaml, Yaml(value)));
    });

    /// <summary>JSON is valid YAML, except for escaped surrogate pairs. Clients skip such an extension.</summary>
    private static string Yaml(JsonNode? value) => (value?.ToJsonString() ?? "null") + "\n";

    private static void Text(FieldList output, int field, string text) =>
        output.Complete(output.Reserve(), field, Encoding.UTF8.GetByteCount(text), text);

    private static void Nested(FieldList output, int field, Action<FieldList> write)
    {
        var (index, start) = (output.Reserve(), output.Size);
        write(output);
        output.Complete(index, field, output.Size - start, text: null);
    }

    private static byte[] Message(Action<FieldList> write)
    {
        var output = new FieldList();
        write(output);
        return output.Encode();
    }

    /// <summary>The fields of a message and of all messages in it, in wire order. They are encoded when all lengths are known, so that
    /// a text is not copied once for each level around it.</summary>
    private sealed class FieldList
    {
        private readonly List<(int Field, int Length, string? Text)> _fields = [];

        /// <summary>The encoded size of the completed fields.</summary>
        public int Size { get; private set; }

        public int Reserve()
        {
            _fields.Add(default);
            return _fields.Count - 1;
        }

        /// <param name="text">Null for a message, whose content is the fields that follow.</param>
        public void Complete(int index, int field, int length, string? text)
        {
            _fields[index] = (field, length, text);
            Size += CodedOutputStream.ComputeTagSize(field) + CodedOutputStream.ComputeLengthSize(length) + (text is null ? 0 : length);
        }

        public byte[] Encode()
        {
            var bytes = new byte[Size];
            using var output = new CodedOutputStream(bytes);
            foreach (var (field, length, text) in _fields)
            {
                output.WriteTag(field, WireFormat.WireType.LengthDelimited);
                if (text is null) output.WriteLength(length);
                else output.WriteString(text);
            }

            return bytes;
        }
    }
}
