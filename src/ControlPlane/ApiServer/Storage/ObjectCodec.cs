using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Objects.Protections;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Records;

namespace MiniKube.ControlPlane.ApiServer.Storage;

/// <summary>Converts between stored bytes and what clients see. Stored JSON has no resourceVersion: it is the key's mod revision, and is
/// inserted into the text of <c>metadata</c> when an object is read.</summary>
public static class ObjectCodec
{
    private const int NonceLength = 32;

    private static readonly IReadOnlyDictionary<string, string> NoLabels = new Dictionary<string, string>(StringComparer.Ordinal);

    private static ReadOnlySpan<byte> NonceCharacters => " \t"u8;

    /// <param name="tail">The key after the resource's folder: <c>namespace/name</c> or <c>name</c>.</param>
    /// <exception cref="JsonException">The value is not a JSON object with metadata.</exception>
    public static StoredObject Decode(ResourceDescriptor resource, string tail, ReadOnlySpan<byte> value, long revision,
        string encryptionKey = "")
    {
        if (resource.StoredAs is { } form)
            value = ObjectJson.ToBytes(form.FromStored(ObjectJson.Parse(value, ObjectJson.Caches)));
        bool hasFields = resource.Strategy.SelectableFields.Count > 0;
        Metadata found = Scan(value, checksRest: !hasFields); // reading fields parses the rest
        byte[] json = WithResourceVersion(value, found, revision);
        int slash = resource.Namespaced ? tail.IndexOf('/') : -1;
        return new StoredObject
        {
            Key = tail,
            Namespace = slash < 0 ? "" : string.Intern(tail[..slash]),
            Name = tail[(slash + 1)..],
            ResourceVersion = revision,
            Labels = found.Labels is { } labels ? SharedValues.Dictionary(labels) : NoLabels,
            // Metadata has no selectable field, and is often half of the text.
            Fields = hasFields ? Fields(resource, [.. value[..found.Start], .. value[found.End..]]) : [],
            Json = json,
            EncryptionKey = encryptionKey,
        };
    }

    /// <summary>The same object at another revision, as a delete event shows it.</summary>
    public static StoredObject AtRevision(StoredObject obj, long revision) =>
        obj.IsDeferred ? DeferredAt(obj, revision) : obj.UndecodedAt(revision) ?? CopyAt(obj, revision);

    private static StoredObject CopyAt(StoredObject obj, long revision) => new()
    {
        Key = obj.Key,
        Namespace = obj.Namespace,
        Name = obj.Name,
        ResourceVersion = revision,
        Labels = obj.Labels,
        Fields = obj.Fields,
        Json = ReplaceResourceVersion(obj.Json, revision),
    };

    /// <summary>The bytes to store: the stored version, without resourceVersion.</summary>
    public static byte[] Encode(ResourceDescriptor resource, JsonObject obj)
    {
        if (resource.StoredAs is { Converter: null } form)
            obj = form.ToStored((JsonObject)obj.DeepClone());
        using var text = JsonBuffer.Rent();
        WriteWithoutVersion(text.Writer, obj, "metadata");
        return text.Written.ToArray();
    }

    /// <summary>Appends random spaces and tabs, which readers of JSON ignore. Two clients can make the same change, and a server must be
    /// able to recognize its own write if the store's response is lost. A new object needs none, because it has a random UID.</summary>
    public static byte[] WithNonce(byte[] json)
    {
        var value = new byte[json.Length + NonceLength];
        json.CopyTo(value, 0);
        Random.Shared.GetItems(NonceCharacters, value.AsSpan(json.Length));
        return value;
    }

    /// <summary>The object that a stored value stands for, resourceVersion included.</summary>
    public static ApiObject Read(ResourceDescriptor resource, ReadOnlySpan<byte> value, long revision)
    {
        if (resource.StoredAs is { } form)
            value = ObjectJson.ToBytes(form.FromStored(ObjectJson.Parse(value)));
        return new ApiObject(WithResourceVersion(value, Scan(value), revision));
    }

    /// <summary>Like <see cref="Read"/>, for the result of <see cref="Encode"/>, which needs no checks.</summary>
    public static byte[] ReadEncoded(ResourceDescriptor resource, byte[] value, long revision) => resource.StoredAs is null
        ? Splice(value, (int)FindMetadata(value).BytesConsumed, empty: false, revision)
        : Read(resource, value, revision).Json;

    private static void SetResourceVersion(JsonObject obj, long revision)
    {
        if (obj["metadata"] is not JsonObject metadata)
            obj["metadata"] = metadata = [];
        metadata["resourceVersion"] = revision.ToString(CultureInfo.InvariantCulture);
    }

    /// <summary>Writes the document without the member resourceVersion of <paramref name="versioned"/>.</summary>
    private static void WriteWithoutVersion(Utf8JsonWriter writer, JsonObject obj, string versioned)
    {
        writer.WriteStartObject();
        foreach ((string name, JsonNode? member) in obj)
        {
            if (versioned.Length == 0 && name == "resourceVersion")
                continue;
            writer.WritePropertyName(name);
            if (name == versioned && member is JsonObject metadata)
                WriteWithoutVersion(writer, metadata, "");
            else if (member is null)
                writer.WriteNullValue();
            else
                member.WriteTo(writer);
        }
        writer.WriteEndObject();
    }

    private static byte[] WithResourceVersion(ReadOnlySpan<byte> value, Metadata found, long revision) => found.HasResourceVersion
        ? WithResourceVersion(ObjectJson.Parse(value), revision)
        : OnOneLine(Splice(value.TrimEnd(" \t\r\n"u8), found.Start, found.IsEmpty, revision));

    /// <summary>Replaces line breaks with spaces, because a watch event must be one line. JSON strings cannot contain them.</summary>
    private static byte[] OnOneLine(byte[] json)
    {
        for (Span<byte> rest = json; rest.IndexOfAny((byte)'\n', (byte)'\r') is var at and >= 0; rest = rest[at..])
            rest[at] = (byte)' ';
        return json;
    }

    private static byte[] WithResourceVersion(JsonObject obj, long revision)
    {
        SetResourceVersion(obj, revision);
        return ObjectJson.ToBytes(obj);
    }

    private static byte[] ReplaceResourceVersion(byte[] json, long revision)
    {
        ReadOnlySpan<byte> text = json;
        ReadOnlySpan<byte> old = JsonMember.Of(JsonMember.Metadata(text), "resourceVersion"u8);
        if (old.IsEmpty || !text.Overlaps(old, out int start))
            return WithResourceVersion(ObjectJson.Parse(text), revision);
        byte[] version = Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"\"{revision}\""));
        return [.. text[..start], .. version, .. text[(start + old.Length)..]];
    }

    private static StoredObject DeferredAt(StoredObject obj, long revision) =>
        new(obj.Key, obj.Namespace.Length > 0, revision, obj.Labels, obj.Size,
            () => (ReplaceResourceVersion(obj.Json, revision), obj.Fields));

    /// <exception cref="JsonException">The value is not a JSON object with metadata.</exception>
    internal static IReadOnlyDictionary<string, string> Labels(ReadOnlySpan<byte> value) => Scan(value).Labels ?? NoLabels;

    /// <summary>The values of the selectable fields.</summary>
    public static string[] Fields(ResourceDescriptor resource, byte[] json)
    {
        IReadOnlyDictionary<string, Func<JsonElement, string>> fields = resource.Strategy.SelectableFields;
        if (fields.Count == 0)
            return [];
        return json.Length > LongWork.LargeTextBytes ? LongWork.Parse(null, ReadFields) : ReadFields();

        string[] ReadFields()
        {
            using var document = JsonDocument.Parse(json, ApiJson.ReadingDocuments);
            var values = new string[fields.Count];
            int i = 0;
            foreach (Func<JsonElement, string> read in fields.Values)
                values[i++] = read(document.RootElement);
            return resource.TimeToLive is null ? Share(values) : values; // those of Events are all different, and are not kept
        }
    }

    /// <summary>Running pods differ in their addresses, so they can share only the other strings.</summary>
    private static string[] Share(string[] values)
    {
        string[] shared = SharedValues.List(values);
        for (int i = 0; ReferenceEquals(shared, values) && i < values.Length; i++)
            values[i] = SharedValues.Of(values[i]);
        return shared;
    }

    private static byte[] Splice(ReadOnlySpan<byte> value, int at, bool empty, long revision)
    {
        Span<byte> text = stackalloc byte[48];
        "\"resourceVersion\":\""u8.CopyTo(text);
        revision.TryFormat(text[19..], out int digits, default, CultureInfo.InvariantCulture);
        int length = 19 + digits;
        text[length++] = (byte)'"';
        if (!empty)
            text[length++] = (byte)',';
        var json = new byte[value.Length + length];
        value[..at].CopyTo(json);
        text[..length].CopyTo(json.AsSpan(at));
        value[at..].CopyTo(json.AsSpan(at + length));
        return json;
    }

    /// <param name="Start">Offset right after the brace that opens metadata.</param>
    /// <param name="End">Offset of the brace that closes it.</param>
    private readonly record struct Metadata(int Start, int End, bool IsEmpty, bool HasResourceVersion, Dictionary<string, string>? Labels);

    private static Metadata Scan(ReadOnlySpan<byte> value, bool checksRest = true)
    {
        Utf8JsonReader reader = FindMetadata(value);
        Metadata found = ScanMetadata(ref reader);
        while (checksRest && reader.Read())
        {
            // The rest must be valid too: lists join the texts of their objects, so one bad text would break the whole list.
        }

        return found;
    }

    private static Utf8JsonReader FindMetadata(ReadOnlySpan<byte> value)
    {
        var reader = new Utf8JsonReader(value, ApiJson.Reading);
        if (!reader.Read() || reader.TokenType != JsonTokenType.StartObject)
            throw new JsonException("the stored value is not a JSON object");
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            bool metadata = reader.ValueTextEquals("metadata"u8);
            reader.Read();
            if (metadata && reader.TokenType == JsonTokenType.StartObject)
                return reader;
            reader.Skip();
        }
        throw new JsonException("the stored value has no metadata");
    }

    private static Metadata ScanMetadata(ref Utf8JsonReader reader)
    {
        var start = (int)reader.BytesConsumed;
        bool empty = true;
        bool versioned = false;
        Dictionary<string, string>? labels = null;
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            empty = false;
            bool isLabels = reader.ValueTextEquals("labels"u8);
            versioned |= reader.ValueTextEquals("resourceVersion"u8);
            reader.Read();
            if (isLabels && reader.TokenType == JsonTokenType.StartObject)
                labels = ReadLabels(ref reader);
            else
                reader.Skip();
        }
        return new Metadata(start, (int)reader.TokenStartIndex, empty, versioned, labels);
    }

    private static Dictionary<string, string> ReadLabels(ref Utf8JsonReader reader)
    {
        var labels = new Dictionary<string, string>(StringComparer.Ordinal);
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            string key = reader.GetString()!;
            reader.Read();
            labels[key] = reader.GetString() ?? "";
        }
        return labels;
    }
}
