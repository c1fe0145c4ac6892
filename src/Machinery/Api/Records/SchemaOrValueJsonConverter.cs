using System.Text.Json;
using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Types.ApiExtensions;

namespace MiniKube.Machinery.Api.Records;

internal sealed class SchemaOrValueJsonConverter : JsonConverter<SchemaOrValue>
{
    public override SchemaOrValue Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.TokenType == JsonTokenType.StartObject
            ? new SchemaOrValue((JSONSchemaProps)Codec.Of(typeof(JSONSchemaProps)).Read(ref reader, null))
            : new SchemaOrValue(null, JsonElement.ParseValue(ref reader));

    public override void Write(Utf8JsonWriter writer, SchemaOrValue value, JsonSerializerOptions options)
    {
        if (value.Schema is { } schema)
            Codec.Of(typeof(JSONSchemaProps)).Write(writer, schema);
        else
            value.Value.WriteTo(writer);
    }
}
