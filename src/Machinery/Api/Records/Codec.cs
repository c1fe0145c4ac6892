using System.Collections.Concurrent;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Records;

/// <summary>
/// Converts the values of one type from and to JSON text and documents. The base library's serializer converts between a record and a
/// document only through text, and prepares all types that a record can contain before it reads the first. Safe for concurrent use.
/// </summary>
/// <param name="itemType">The type of the values; for lists and dictionaries, that of their items.</param>
internal abstract class Codec(Type itemType)
{
    private static readonly ConcurrentDictionary<Type, Codec> Codecs = new();

    public Type ItemType { get; } = itemType;

    /// <summary>What <c>null</c> stands for in a list or a dictionary.</summary>
    public virtual object? NullItem => null;

    /// <exception cref="NotSupportedException">The type is not part of the API.</exception>
    public static Codec Of(Type type) => Codecs.TryGetValue(type, out var codec) ? codec : Of(type, typeof(Codec).Assembly);

    /// <param name="user">An assembly with a member of this type. If the type is a collection, its codec was generated there.</param>
    public static Codec Of(Type type, Assembly user) => Codecs.GetOrAdd(type, Create, user);

    /// <summary>Whether an exception indicates that a value does not match its type.</summary>
    public static bool IsMismatch(Exception e) => e is InvalidOperationException or FormatException;

    /// <summary>Reads the value that begins at the current token, which is not <c>null</c>, and stops at its last token.</summary>
    /// <param name="sharing">Null to read everything and share nothing.</param>
    public abstract object Read(ref Utf8JsonReader reader, ObjectReader? sharing);

    public abstract void Write(Utf8JsonWriter writer, object value);

    public virtual object FromNode(JsonNode node)
    {
        using var text = JsonBuffer.Of(node);
        var reader = new Utf8JsonReader(text.Written, ApiJson.Reading);
        reader.Read();
        return Read(ref reader, null);
    }

    public virtual JsonNode? ToNode(object value)
    {
        using var text = JsonBuffer.Rent();
        Write(text.Writer, value);
        return JsonNode.Parse(text.Written, documentOptions: ApiJson.ReadingDocuments);
    }

    /// <summary>Returns the node of <paramref name="value"/>. Records and lists modify and return <paramref name="node"/>, which
    /// represents <paramref name="old"/>, and convert only the parts that the two values do not share.</summary>
    public virtual JsonNode? Update(JsonNode? node, object? old, object value) => ToNode(value);

    protected static void Expect(in Utf8JsonReader reader, JsonTokenType start)
    {
        if (reader.TokenType != start) throw new FormatException($"expected {start}, but found {reader.TokenType}");
    }

    private static Codec Create(Type type, Assembly user)
    {
        if (type.IsAssignableTo(typeof(ApiRecord))) return new RecordCodec(type);
        if (Nullable.GetUnderlyingType(type) is { } underlying) return Of(underlying);
        var definition = type.IsGenericType ? type.GetGenericTypeDefinition() : null;
        if (definition != typeof(IReadOnlyList<>) && definition != typeof(IReadOnlyDictionary<,>))
            return ScalarCodecs.For(type) ?? throw new NotSupportedException($"{type} is not a type of the API");
        return RecordCatalogAttribute.Of(user)?.CodecOf(type) ?? ReflectedRecords.CodecOf(type, user);
    }
}
