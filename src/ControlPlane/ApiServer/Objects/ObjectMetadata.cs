using System.Globalization;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.ControlPlane.ApiServer.Objects;

/// <summary>Reads and writes <c>metadata</c> of any object. Setting what is already there changes nothing.</summary>
public sealed class ObjectMetadata(ApiObject obj)
{
    private const string Member = "metadata";

    public string Name { get => Text("name"); set => Set("name", value); }

    public string GenerateName => Text("generateName");

    public string Namespace { get => Text("namespace"); set => Set("namespace", value); }

    public string Uid { get => Text("uid"); set => Set("uid", value); }

    public string ResourceVersion { get => Text("resourceVersion"); set => Set("resourceVersion", value); }

    public long? Generation { get => Number("generation"); set => Set("generation", value); }

    public string CreationTimestamp { get => Text("creationTimestamp"); set => Set("creationTimestamp", value); }

    public bool IsBeingDeleted => Text("deletionTimestamp").Length > 0;

    public DateTimeOffset? DeletionTimestamp
    {
        get => DateTimeOffset.TryParse(Text("deletionTimestamp"), CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal,
            out DateTimeOffset t) ? t : null;
        set => Set("deletionTimestamp", value is { } t ? Timestamp(t) : "");
    }

    public long? DeletionGracePeriodSeconds
    {
        get => Number("deletionGracePeriodSeconds");
        set => Set("deletionGracePeriodSeconds", value);
    }

    public IReadOnlyList<string> Finalizers
    {
        get => this["finalizers"] is JsonArray list ? [.. list.Select(f => (string?)f ?? "")] : [];
        set => Replace("finalizers", value.Count == 0 ? null : new JsonArray([.. value.Select(v => (JsonNode)v)]));
    }

    public IReadOnlyDictionary<string, string> Labels =>
        this["labels"] is JsonObject labels
            ? labels.ToDictionary(l => l.Key, l => (string?)l.Value ?? "", StringComparer.Ordinal)
            : new Dictionary<string, string>();

    /// <summary>The resourceVersion as a revision; 0 if there is none or it is not a number.</summary>
    public long Revision => long.TryParse(ResourceVersion, CultureInfo.InvariantCulture, out long revision) ? revision : 0;

    private JsonNode? this[string member] => (obj.Document[Member] as JsonObject)?[member];

    public static string Timestamp(DateTimeOffset time) => new Time(time).ToString();

    public bool Has(string member) => this[member] is not null;

    public void Remove(string member)
    {
        if (obj.Document[Member] is JsonObject metadata && metadata.ContainsKey(member))
            Replace(member, null);
    }

    /// <summary>Removes the timestamps from a request body that is not stored. A forged <c>deletionTimestamp</c> could bypass admission
    /// policies that exempt terminating objects.</summary>
    public void RemoveTimestamps()
    {
        foreach (string member in (ReadOnlySpan<string>)["creationTimestamp", "deletionTimestamp", "deletionGracePeriodSeconds"])
            Remove(member);
    }

    /// <summary>Adds the member <c>metadata</c> if the object has none.</summary>
    public void Ensure()
    {
        if (obj.Document[Member] is not JsonObject)
            obj.EditMetadata();
    }

    /// <summary>Makes a member what it is in another object, absence included.</summary>
    public void CopyFrom(ObjectMetadata other, string member)
    {
        JsonNode? value = other[member];
        if (!JsonNode.DeepEquals(this[member], value))
            Replace(member, value?.DeepClone());
    }

    public void SetLabel(string key, string value)
    {
        if (this["labels"] is JsonObject labels && JsonScalars.Text(labels[key]) == value)
            return;
        JsonObject metadata = obj.EditMetadata();
        if (metadata["labels"] is not JsonObject all)
            metadata["labels"] = all = [];
        all[key] = value;
    }

    private string Text(string member) => JsonScalars.Text(this[member]) ?? "";

    private long? Number(string member) =>
        this[member] is not JsonValue v ? null : v.TryGetValue(out long n) ? n : v.TryGetValue(out int i) ? i : null;

    private void Set(string member, string value)
    {
        if (value.Length == 0)
            Remove(member);
        else if (Text(member) != value)
            Replace(member, value);
    }

    private void Set(string member, long? value)
    {
        if (value is null)
            Remove(member);
        else if (Number(member) != value)
            Replace(member, value.Value);
    }

    private void Replace(string member, JsonNode? value)
    {
        if (value is null)
            obj.EditMetadata().Remove(member);
        else
            obj.EditMetadata()[member] = value;
    }
}
