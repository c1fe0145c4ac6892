using System.Runtime.InteropServices;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Formats;

namespace MiniKube.Machinery.Api.Records;

/// <summary>The one way components read and write typed objects. Members that are null are not written.</summary>
public static class ApiJson
{
    /// <summary>For readers of what a server sends or a store holds; the default follows fewer levels.</summary>
    public static readonly JsonReaderOptions Reading = new() { MaxDepth = JsonLimits.ReaderDepth };

    /// <summary>As <see cref="Reading"/>, for documents and nodes.</summary>
    public static readonly JsonDocumentOptions ReadingDocuments = new() { MaxDepth = JsonLimits.ReaderDepth };

    /// <summary>The default options. A node without options searches its ancestors for them on each access.</summary>
    public static JsonNodeOptions Nodes => default;

    /// <summary>For writing documents. Quotes and other characters stay readable; nothing of ours is embedded in HTML.</summary>
    public static JsonSerializerOptions Options { get; } =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, MaxDepth = JsonLimits.ReaderDepth };

    public static byte[] Serialize(object? record)
    {
        if (record is null) return [.. "null"u8];
        using var text = JsonBuffer.Rent();
        Codec.Of(record.GetType()).Write(text.Writer, record);
        return text.Written.ToArray();
    }

    /// <exception cref="JsonException">The text is not JSON or does not fit the type.</exception>
    public static T Deserialize<T>(ReadOnlySpan<byte> utf8) => (T)Deserialize(utf8, typeof(T), null);

    /// <summary>A document read as a typed record.</summary>
    /// <exception cref="JsonException">It does not fit the type.</exception>
    public static T FromDocument<T>(JsonNode document) => (T)FromDocument(document, typeof(T));

    /// <inheritdoc cref="FromDocument{T}"/>
    public static object FromDocument(JsonNode document, Type type)
    {
        try
        {
            return Codec.Of(type).FromNode(document ?? throw new JsonException($"null is not a {type.Name}"));
        }
        catch (Exception e) when (Codec.IsMismatch(e))
        {
            throw Invalid(type, e);
        }
    }

    /// <summary>Copies a record and replaces one member with that of the document. All other members are shared.</summary>
    /// <exception cref="JsonException">The member does not fit its type.</exception>
    public static ApiRecord WithMemberOf(JsonObject document, string name, ApiRecord earlier) =>
        ((RecordCodec)Codec.Of(earlier.GetType())).Refresh(earlier, document, name);

    /// <summary>A typed record written as a document of its own.</summary>
    public static JsonObject ToDocument(object record) => (JsonObject)Codec.Of(record.GetType()).ToNode(record)!;

    /// <summary>Like <see cref="ToDocument"/>, but reuses and modifies the document of an earlier version of the record.</summary>
    public static JsonObject UpdateDocument(JsonObject document, object earlier, object record) =>
        (JsonObject)Codec.Of(record.GetType()).Update(document, earlier, record)!;

    /// <exception cref="JsonException">The element does not fit the type.</exception>
    public static T FromElement<T>(JsonElement element) => Deserialize<T>(JsonMarshal.GetRawUtf8Value(element));

    public static JsonElement ToElement(object record) => JsonElement.Parse(Serialize(record), ReadingDocuments);

    internal static object Deserialize(ReadOnlySpan<byte> utf8, Type type, ObjectReader? sharing)
    {
        try
        {
            var reader = new Utf8JsonReader(utf8, Reading);
            reader.Read();
            var value = Codec.Of(type).Read(ref reader, sharing);
            reader.Read(); // fails if anything follows
            return value;
        }
        catch (Exception e) when (Codec.IsMismatch(e))
        {
            throw Invalid(type, e);
        }
    }

    private static JsonException Invalid(Type type, Exception e) => new($"invalid {type.Name}: {e.Message}", e);
}
