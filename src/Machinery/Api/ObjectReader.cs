using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api;

/// <summary>
/// Reads many typed objects that are kept in memory: it skips what their user does not need, and equal strings share one instance.
/// </summary>
public sealed class ObjectReader
{
    private readonly ApiJsonContext _context;
    private readonly Delegate? _keep;

    /// <param name="skipped">Record types whose values read as null, alone, in lists and in dictionaries, such as
    /// <see cref="ManagedFieldsEntry"/>. Objects read without them must not be written back as a whole.</param>
    public ObjectReader(params IEnumerable<Type> skipped)
        : this([new SharedStringConverter(text => text), new SkippingConverters([.. skipped])], null)
    {
    }

    private ObjectReader(JsonConverter[] converters, Delegate? keep)
    {
        var options = new JsonSerializerOptions(ApiJsonContext.Default.Options) { MaxDepth = ApiLimits.ReaderDepth };
        foreach (var converter in converters) options.Converters.Add(converter);
        (_context, _keep) = (new ApiJsonContext(options), keep);
    }

    /// <summary>Skips managed fields only. An update without them leaves those of the server as they are.</summary>
    public static ObjectReader Default { get; } = new(typeof(ManagedFieldsEntry));

    /// <summary>
    /// Reads the same as <see cref="Default"/>, but strings, lists and dictionaries are <see cref="SharedValues"/>. This takes more
    /// time, and much less memory if many objects are alike.
    /// </summary>
    /// <param name="keep">Returns what is kept of an object of this one kind.</param>
    public static ObjectReader Sharing<T>(Func<T, T> keep) => new(
        [new SharedStringConverter(text => SharedValues.Of(text)), new SkippingConverters([typeof(ManagedFieldsEntry)]),
            new SharingConverters()],
        keep);

    /// <exception cref="JsonException">The text does not fit the type.</exception>
    public T Read<T>(ReadOnlySpan<byte> utf8)
    {
        var read = (T?)JsonSerializer.Deserialize(utf8, _context.Options.GetTypeInfo(typeof(T)))
            ?? throw new JsonException($"null is not a {typeof(T).Name}");
        return _keep is Func<T, T> keep ? keep(read) : read;
    }

    /// <summary>
    /// Finds strings that were read before by their hash. Of two strings with the same hash, the later one replaces the earlier.
    /// </summary>
    private sealed class SharedStringConverter(Func<string, string> share) : JsonConverter<string>
    {
        private const int LongestShared = 128;
        private readonly string?[] _known = new string?[8192];

        public override string? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => Share(ref reader);

        public override string ReadAsPropertyName(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            Share(ref reader)!;

        public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options) => writer.WriteStringValue(value);

        private string? Share(ref Utf8JsonReader reader)
        {
            if (reader.HasValueSequence || reader.ValueIsEscaped || reader.ValueSpan.Length > LongestShared)
                return share(reader.GetString()!);
            var hash = default(HashCode);
            hash.AddBytes(reader.ValueSpan);
            ref var known = ref _known[(uint)hash.ToHashCode() % (uint)_known.Length];
            var found = known;
            return found is not null && Ascii.Equals(reader.ValueSpan, found) ? found : known = share(reader.GetString()!);
        }
    }

    private sealed class SkippingConverters(HashSet<Type> skipped) : JsonConverterFactory
    {
        public override bool CanConvert(Type typeToConvert) =>
            skipped.Contains(typeToConvert) || (typeToConvert.IsGenericType && skipped.Contains(typeToConvert.GetGenericArguments()[^1]));

        public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
            (JsonConverter)Activator.CreateInstance(typeof(SkippingConverter<>).MakeGenericType(typeToConvert))!;
    }

    private sealed class SkippingConverter<T> : JsonConverter<T>
    {
        public override T? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            reader.Skip();
            return default;
        }

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
            throw new NotSupportedException("an object that was read in part cannot be written");
    }
}
