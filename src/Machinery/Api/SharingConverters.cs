using System.Text.Json;
using System.Text.Json.Serialization;

namespace MiniKube.Machinery.Api;

/// <summary>Reads the lists and dictionaries of typed objects as <see cref="SharedValues"/>.</summary>
internal sealed class SharingConverters : JsonConverterFactory
{
    public override bool CanConvert(Type typeToConvert) => ConverterOf(typeToConvert) is not null;

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        (JsonConverter)Activator.CreateInstance(ConverterOf(typeToConvert)!.MakeGenericType(typeToConvert.GetGenericArguments()[^1]))!;

    private static Type? ConverterOf(Type type)
    {
        if (!type.IsGenericType) return null;
        var definition = type.GetGenericTypeDefinition();
        if (definition == typeof(IReadOnlyList<>)) return typeof(ListConverter<>);
        return definition == typeof(IReadOnlyDictionary<,>) ? typeof(DictionaryConverter<>) : null;
    }

    private abstract class CollectionConverter<TCollection, T> : JsonConverter<TCollection>
    {
        private JsonConverter<T>? _items;

        public override void Write(Utf8JsonWriter writer, TCollection value, JsonSerializerOptions options) =>
            throw new NotSupportedException("this converter only reads");

        protected T ReadItem(ref Utf8JsonReader reader, JsonSerializerOptions options)
        {
            if (reader.TokenType == JsonTokenType.Null && default(T) is null) return default!;
            _items ??= (JsonConverter<T>)options.GetTypeInfo(typeof(T)).Converter;
            return _items.Read(ref reader, typeof(T), options)!;
        }
    }

    private sealed class ListConverter<T> : CollectionConverter<IReadOnlyList<T>, T>
    {
        public override IReadOnlyList<T> Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            if (reader.TokenType != JsonTokenType.StartArray) throw new JsonException();
            var items = new List<T>();
            while (reader.Read() && reader.TokenType != JsonTokenType.EndArray) items.Add(ReadItem(ref reader, options));
            return SharedValues.List(items.ToArray());
        }
    }

    private sealed class DictionaryConverter<T> : CollectionConverter<IReadOnlyDictionary<string, T>, T>
    {
        public override IReadOnlyDictionary<string, T> Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            if (reader.TokenType != JsonTokenType.StartObject) throw new JsonException();
            var entries = new Dictionary<string, T>(StringComparer.Ordinal);
            while (reader.Read() && reader.TokenType != JsonTokenType.EndObject)
            {
                var key = SharedValues.Of(reader.GetString()!);
                reader.Read();
                entries[key] = ReadItem(ref reader, options);
            }

            return SharedValues.Dictionary(entries);
        }
    }
}
