using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Records;

namespace MiniKube.ControlPlane.ApiServer.Objects;

/// <summary>One object as the cache keeps it: its complete JSON as clients get it (apiVersion, kind, resourceVersion included) and what
/// selectors need. Immutable and shared by all readers.</summary>
public class StoredObject : ITypedObject
{
    private readonly DeferredJson? _deferred;
    private object? _typed;

    public StoredObject()
    {
    }

    /// <summary>An object whose JSON and fields are made when they are first read.</summary>
    [SetsRequiredMembers]
    internal StoredObject(string key, bool isNamespaced, long revision, IReadOnlyDictionary<string, string> labels, int size,
        Func<(byte[] Json, string[] Fields)> read)
    {
        int slash = isNamespaced ? key.IndexOf('/') : -1;
        (Key, Namespace, Name) = (key, slash < 0 ? "" : string.Intern(key[..slash]), key[(slash + 1)..]);
        (ResourceVersion, Labels, Size, _deferred) = (revision, labels, size, new(size, read));
        Json = null!;
        Fields = null!;
    }

    /// <summary>An object in another form, from which <see cref="Unpack"/> or <see cref="Decode"/> restores it.</summary>
    [SetsRequiredMembers]
    private protected StoredObject(StoredObject whole)
    {
        (Key, Namespace, ResourceVersion, Labels) = (whole.Key, whole.Namespace, whole.ResourceVersion, whole.Labels);
        (Size, EncryptionKey) = (whole.Size, whole.EncryptionKey);
        Name = null!;
        Json = null!;
        Fields = null!;
    }

    /// <summary>Empty for cluster-scoped objects.</summary>
    public required string Namespace { get; init; }

    public required string Name { get => field ?? Key[(Key.IndexOf('/') + 1)..]; init; }

    /// <summary><c>namespace/name</c>, or <c>name</c>: the tail of the store's key, whose ordinal order is the order of lists.</summary>
    public required string Key { get; init; }

    /// <summary>The store's mod revision.</summary>
    public required long ResourceVersion { get; init; }

    public required IReadOnlyDictionary<string, string> Labels { get; init; }

    /// <summary>Values of the kind's selectable fields, in the order of their names. Objects can share the array.</summary>
    public required string[] Fields { get => field ?? Decode()?.Fields ?? _deferred!.Fields; init; }

    public required byte[] Json { get => field ?? Unpack() ?? Decode()?.Json ?? _deferred!.Value.Json; init; }

    /// <summary>The length of <see cref="Json"/>, or of the stored value if the JSON is deferred.</summary>
    public int Size { get => IsDeferred || field > 0 ? field : Json.Length; private protected init; }

    /// <summary>An estimate of the object's memory. A parsed label takes about 100 bytes, however short it is.</summary>
    internal long Footprint => field > 0 ? field : field = Size + (100L * Labels.Count);

    /// <summary>The size used for flow control. Exceeds <see cref="Size"/> if the object contains many small values.</summary>
    internal int WeightedSize { get => IsDeferred || field > 0 ? field : field = ObjectWeight.SizeOf(Json); init; }

    /// <summary>The length of <see cref="Json"/>. Does not rebuild deferred JSON that has been released.</summary>
    internal int JsonLength => _deferred?.Length ?? Size;

    internal bool IsDeferred => _deferred is not null;

    /// <summary>Whether <see cref="Json"/> and <see cref="Fields"/> can be read without parsing.</summary>
    internal virtual bool IsDecoded => !IsDeferred;

    /// <summary>Identifies the key that the stored value is encrypted with; empty if it is not encrypted.</summary>
    public string EncryptionKey { get; init; } = "";

    /// <summary>Where the server keeps another encoding of <see cref="Json"/>, once a client has asked for it.</summary>
    internal object? Encoded { get; set; }

    public string Uid => JsonMember.Text(JsonMember.Metadata(Json), "uid"u8);

    public DateTimeOffset? DeletionTimestamp => JsonMember.Text(JsonMember.Metadata(Json), "deletionTimestamp"u8) is { Length: > 0 } text
        ? DateTimeOffset.Parse(text, CultureInfo.InvariantCulture)
        : null;

    /// <summary>The object for use in a request.</summary>
    public ApiObject ToObject() => new(Json);

    /// <summary>A private copy of the document.</summary>
    public JsonObject Parse() => ObjectJson.Parse(Json);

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

    /// <summary>False if it is known without decoding the object that one of its <see cref="Fields"/> has another value.</summary>
    internal virtual bool MayHave(int field, string value) => true;

    /// <summary>This object at another revision, if it is kept in a form that does not contain the revision.</summary>
    internal virtual StoredObject? UndecodedAt(long revision) => null;

    private protected virtual byte[]? Unpack() => null;

    private protected virtual StoredObject? Decode() => null;

    /// <summary>Frees the typed record of an object that has been replaced or deleted, and is kept only for watches.</summary>
    internal void MarkOutdated() => _typed = null;

    /// <summary>Loads deferred JSON, so that concurrent readers of <see cref="Json"/> do not each block a thread.</summary>
    internal Task LoadAsync() => _deferred?.LoadAsync() ?? Task.CompletedTask;

    /// <summary>Whether defaults or a conversion have added more than the limits for the stored size allow for.</summary>
    internal static bool HasGrownMuch(int storedBytes, int bytes) => bytes > (2 * storedBytes) + 4096;

    public static string KeyOf(string ns, string name) => ns.Length == 0 ? name : string.Concat(ns, "/", name);

    public override string ToString() => $"{Key}@{ResourceVersion}";
}
