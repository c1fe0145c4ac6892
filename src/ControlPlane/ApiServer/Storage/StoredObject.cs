using System.Globalization;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.Machinery.Api;

namespace MiniKube.ControlPlane.ApiServer.Storage;

/// <summary>One object as the cache keeps it: its complete JSON as clients get it (apiVersion, kind, resourceVersion included) and what
/// selectors need. Immutable and shared by all readers.</summary>
public sealed class StoredObject : ITypedObject
{
    private object? _typed;

    /// <summary>Empty for cluster-scoped objects.</summary>
    public required string Namespace { get; init; }

    public required string Name { get; init; }

    /// <summary><c>namespace/name</c>, or <c>name</c>: the tail of the store's key, whose ordinal order is the order of lists.</summary>
    public required string Key { get; init; }

    /// <summary>The store's mod revision.</summary>
    public required long ResourceVersion { get; init; }

    public required IReadOnlyDictionary<string, string> Labels { get; init; }

    /// <summary>Values of the kind's selectable fields, in the order of their names; empty if it has none.</summary>
    public required string[] Fields { get; init; }

    public required byte[] Json { get; init; }

    /// <summary>Identifies the key that the stored value is encrypted with; empty if it is not encrypted.</summary>
    public string EncryptionKey { get; init; } = "";

    public string Uid => JsonMember.Text(JsonMember.Metadata(Json), "uid"u8);

    public DateTimeOffset? DeletionTimestamp => JsonMember.Text(JsonMember.Metadata(Json), "deletionTimestamp"u8) is { Length: > 0 } text
        ? DateTimeOffset.Parse(text, CultureInfo.InvariantCulture)
        : null;

    /// <summary>The object for use in a request.</summary>
    public ApiObject ToObject() => new(Json);

    /// <summary>A private copy of the document.</summary>
    public JsonObject Parse() => ObjectCodec.Parse(Json);

    /// <summary>The typed record, decoded once and kept. For kinds that are read frequently (roles, service accounts).</summary>
    public T As<T>()
        where T : class
    {
        if (_typed is T known)
            return known;
        T decoded = ApiJson.Deserialize<T>(Json);
        _typed = decoded;
        return decoded;
    }

    public static string KeyOf(string ns, string name) => ns.Length == 0 ? name : string.Concat(ns, "/", name);

    public override string ToString() => $"{Key}@{ResourceVersion}";
}
