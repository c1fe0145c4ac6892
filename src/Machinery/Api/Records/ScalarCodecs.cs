using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Types.ApiExtensions;
using MiniKube.Machinery.Formats;

namespace MiniKube.Machinery.Api.Records;

/// <summary>The codecs of everything but records and collections. The frequent ones convert nodes without going through text.</summary>
internal static class ScalarCodecs
{
    public static Codec Element { get; } = new ElementCodec();

    private static readonly Codec[] All =
    [
        new StringCodec(),
        new Scalar<bool>(JsonMetadataServices.BooleanConverter, value => JsonValue.Create(value)),
        new Scalar<int>(JsonMetadataServices.Int32Converter, value => IntegerNodes.Of(value)),
        new Scalar<long>(JsonMetadataServices.Int64Converter, IntegerNodes.Of),
        new Scalar<double>(JsonMetadataServices.DoubleConverter),
        new Scalar<byte[]>(JsonMetadataServices.ByteArrayConverter!),
        new Scalar<Quantity>(new QuantityJsonConverter(), value => value.ToString()),
        new Scalar<IntOrString>(new IntOrStringJsonConverter()),
        new Scalar<Time>(new TimeJsonConverter(), value => value.ToString()),
        new Scalar<MicroTime>(new MicroTimeJsonConverter(), value => value.ToString()),
        new Scalar<SchemaOrValue>(new SchemaOrValueJsonConverter()),
        Element,
    ];

    public static Codec? For(Type type) => Array.Find(All, codec => codec.ItemType == type);

    private class Scalar<T>(JsonConverter<T> converter, Func<T, JsonNode?>? toNode = null) : Codec(typeof(T))
    {
        public override object? NullItem => default(T);

        public override object Read(ref Utf8JsonReader reader, ObjectReader? sharing) =>
            converter.Read(ref reader, ItemType, ApiJson.Options)!;

        public override void Write(Utf8JsonWriter writer, object value) => converter.Write(writer, (T)value, ApiJson.Options);

        public override object FromNode(JsonNode node) =>
            node is JsonValue scalar && scalar.TryGetValue(out T? value) ? value : base.FromNode(node);

        public override JsonNode? ToNode(object value) => toNode is null ? base.ToNode(value) : toNode((T)value);
    }

    private sealed class StringCodec() : Scalar<string>(JsonMetadataServices.StringConverter!, text => text)
    {
        public override object Read(ref Utf8JsonReader reader, ObjectReader? sharing)
        {
            Expect(reader, JsonTokenType.String);
            return sharing?.ReadString(ref reader) ?? reader.GetString()!;
        }

        public override object FromNode(JsonNode node) => JsonScalars.Text(node) ?? base.FromNode(node);
    }

    private sealed class ElementCodec() : Scalar<JsonElement>(JsonMetadataServices.JsonElementConverter)
    {
        public override object NullItem { get; } = JsonElement.Parse("null"u8);

        /// <summary>Bypasses the converter, which reads the value twice.</summary>
        public override object FromNode(JsonNode node)
        {
            using var text = JsonBuffer.Of(node);
            return JsonElement.Parse(text.Written, ApiJson.ReadingDocuments);
        }
    }
}
