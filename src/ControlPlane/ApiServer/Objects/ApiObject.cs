using System.Text.Json.Nodes;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.ControlPlane.ApiServer.Objects;

/// <summary>One object during a request, as JSON text, as a document and as a typed record. Each form is created on first use and kept
/// until the object changes, so strategies, admission, validation and the response share one conversion. A kind without a record has a
/// document only. Not thread-safe.</summary>
public sealed partial class ApiObject : ITypedObject
{
    private byte[]? _json;
    private JsonObject? _document;
    private object? _record;

    /// <summary>A record that matches the document in everything but the metadata.</summary>
    private ApiRecord? _earlier;

    /// <summary>The previous record and its document. Updating that document is cheaper than creating a new one.</summary>
    private (JsonObject Document, object Record)? _replaced;

    /// <summary>Objects that share this token are known to differ only in metadata and status.</summary>
    private object? _bodyToken;
    private JsonExtent? _extent;
    private bool _isNormalized;

    public ApiObject(JsonObject document) => _document = document;

    /// <param name="json">The complete object. The array is never modified.</param>
    public ApiObject(byte[] json) => _json = json;

    private ApiObject()
    {
    }

    /// <summary>The number of changes so far.</summary>
    public int Changes { get; private set; }

    /// <summary>The store has the object in an earlier version, or encrypted with an earlier key. Then an update that changes nothing is
    /// written too, which is how objects are migrated and keys are rotated.</summary>
    public bool NeedsRewrite { get; set; }

    /// <summary>Valid until the object changes. Callers must not modify it; <see cref="Edit"/> returns one that they may modify.</summary>
    public JsonObject Document => _document ??= CreateDocument();

    public byte[] Json => _json ??= _document is null ? ApiJson.Serialize(_record!) : ObjectJson.ToBytes(_document);

    /// <summary>The kind in the object, or an empty string if it has none.</summary>
    public string Kind => _document is null ? JsonMember.Text(Json, "kind"u8) : JsonScalars.Text(_document["kind"]) ?? "";

    /// <summary>The managedFields that the object is to be stored with. They are large, so they are put into it as late as
    /// possible.</summary>
    public JsonArray? PendingOwners { get; set; }

    /// <summary>The object before a webhook or a policy first changed it; null if none has.</summary>
    public ApiObject? BeforeMutation { get; set; }

    public ObjectMetadata Metadata => field ??= new ObjectMetadata(this);

    public JsonExtent Extent => _extent ??= JsonExtent.Of(Document);

    public static ApiObject Of<T>(T record)
        where T : class => new() { _record = record };

    public T As<T>()
        where T : class
    {
        if (_record is T known)
            return known;
        T record = _earlier is T ? (T)(object)ApiJson.WithMemberOf(Document, "metadata", _earlier)
            : _json is null ? ApiJson.FromDocument<T>(Document) : ApiJson.Deserialize<T>(_json);
        _record = record;
        return record;
    }

    /// <summary>Replaces the content of the object. Members without a property are kept in the record, so nothing is lost. Passing the
    /// record that <see cref="As"/> returned has no effect.</summary>
    public void Set<T>(T record)
        where T : class
    {
        if (ReferenceEquals(record, _record))
            return;
        var replaced = _document is not null && _record is not null ? (_document, _record) : _replaced;
        Invalidate();
        (_record, _replaced) = (record, replaced);
    }

    /// <summary>Replaces the content of the object.</summary>
    /// <param name="json">The complete object. The array is never modified.</param>
    public void Set(byte[] json)
    {
        Invalidate();
        _json = json;
    }

    /// <summary>Returns the document for modification. The caller must finish its changes before the object is used again.</summary>
    public JsonObject Edit()
    {
        JsonObject document = Document;
        Invalidate();
        return _document = document;
    }

    /// <summary>As <see cref="Edit"/>, for the metadata alone. The rest of the record is not converted again.</summary>
    internal JsonObject EditMetadata()
    {
        var kept = (_record as ApiRecord ?? _earlier, _bodyToken);
        JsonObject document = Edit();
        (_earlier, _bodyToken) = kept;
        if (document["metadata"] is not JsonObject metadata)
            document["metadata"] = metadata = [];
        return metadata;
    }

    /// <summary>Keeps only the text. The other forms are many small objects, which the garbage collector would have to move while the
    /// request waits.</summary>
    public void Compact() => (_json, _document, _record, _earlier, _replaced) = (Json, null, null, null, null);

    /// <summary>Returns a deep copy. Cloning the document avoids parsing the JSON twice.</summary>
    public ApiObject Copy() => new() { _json = _json, _record = _record, _document = (JsonObject?)Document.DeepClone() };

    /// <summary>Adds and removes zero values as a Go client would. Does nothing if the object has not changed since.</summary>
    public void Normalize(SchemaNode schema)
    {
        if (!_isNormalized && ZeroValues.Normalize(Document, schema))
            Edit();
        _isNormalized = true;
    }

    public bool HasSameContent(ApiObject other) => JsonNode.DeepEquals(Document, other.Document);

    private JsonObject CreateDocument()
    {
        if (_replaced is not { } replaced)
            return _json is null ? ApiJson.ToDocument(_record!) : ObjectJson.Parse(_json);
        _replaced = null;
        return ApiJson.UpdateDocument(replaced.Document, replaced.Record, _record!);
    }

    /// <summary>Counts a change, and discards all forms and everything computed from them. The caller sets the new content.</summary>
    private void Invalidate()
    {
        (_json, _document, _record, _earlier, _replaced) = (null, null, null, null, null);
        (_bodyToken, _extent, _isNormalized) = (null, null, false);
        Changes++;
    }
}
