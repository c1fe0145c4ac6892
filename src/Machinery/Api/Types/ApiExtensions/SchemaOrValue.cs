using System.Text.Json;
using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Records;

namespace MiniKube.Machinery.Api.Types.ApiExtensions;

/// <summary>A schema in a place where JSON Schema also allows another value: a boolean for <c>additionalProperties</c>, a list for
/// <c>items</c>.</summary>
/// <param name="Schema">Null if it is another value.</param>
/// <param name="Value">The other value.</param>
[JsonConverter(typeof(SchemaOrValueJsonConverter))]
public sealed record SchemaOrValue(JSONSchemaProps? Schema, JsonElement Value = default)
{
    public bool IsTrue => Value.ValueKind == JsonValueKind.True;
}

internal sealed class SchemaOrValueJsonConverter : JsonConverter<SchemaOrValue>
{
    public override SchemaOrValue Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.TokenType == JsonTokenType.StartObject
            ? new SchemaOrValue((JSONSchemaProps)Codec.Of(typeof(JSONSchemaProps)).Read(ref reader, null))
            : new SchemaOrValue(null, JsonElement.ParseValue(ref reader));

    public override void Write(Utf8JsonWriter writer, SchemaOrValue value, JsonSerializerOptions options)
    {
        if (value.Schema is { } schema) Codec.Of(typeof(JSONSchemaProps)).Write(writer, schema);
        else value.Value.WriteTo(writer);
    }
}
