using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.ControlPlane.ApiServer.Objects;

/// <summary>What can be done with the parts that objects of all kinds have in common, with or without a record.</summary>
public sealed partial class ApiObject
{
    private const string Spec = "spec";
    private const string Status = "status";

    /// <summary>
    /// The metadata that a client can change, and what follows from it. What a write records about itself (managedFields, resourceVersion)
    /// is not part of it.
    /// </summary>
    private static readonly string[] ChangeableMetadata = ["labels", "annotations", "finalizers", "ownerReferences", "deletionTimestamp",
        "generateName", "generation"];

    /// <summary>The members of the status, for rules that apply to several kinds. Callers must not modify them.</summary>
    public IEnumerable<KeyValuePair<string, JsonNode?>> StatusMembers => Document[Status] as JsonObject ?? [];

    public void SetStatus(JsonObject status)
    {
        if (!JsonNode.DeepEquals(Document[Status], status))
            Edit()[Status] = status;
    }

    public void KeepStatus(ApiObject old) => Keep(old, Status);

    public void KeepSpec(ApiObject old) => Keep(old, Spec);

    /// <summary>Takes back every change outside status and metadata.</summary>
    public void KeepAllButStatus(ApiObject old)
    {
        HashSet<string> added = [.. BodyMembers(old).Where(name => !old.Document.ContainsKey(name))];
        if (added.Count > 0)
            Edit().RemoveAll((name, _) => added.Contains(name));
        foreach (string name in BodyMembers(old))
            Keep(old, name);
    }

    /// <summary>Takes back what a write changed in metadata.</summary>
    public void KeepMetadata(ApiObject old)
    {
        foreach (string name in ChangeableMetadata)
            Metadata.CopyFrom(old.Metadata, name);
    }

    /// <summary>Whether the objects are equal except for metadata and status. A match is cached until either changes.</summary>
    public bool HasSameBody(ApiObject other)
    {
        if (_bodyToken is not null && _bodyToken == other._bodyToken)
            return true;
        if (!BodyMembers(other).TrueForAll(name => JsonNode.DeepEquals(Document[name], other.Document[name])))
            return false;
        _bodyToken = other._bodyToken ??= new object();
        return true;
    }

    /// <summary>Most updates change only metadata or status. Then the records of the old and the new object share all other members,
    /// which are neither converted twice nor compared again.</summary>
    public void ShareRecordOf(ApiObject changed)
    {
        if (_record is null && changed._record is ApiRecord record && Document.ContainsKey(Status) && changed.HasSameBody(this))
            _earlier = ApiJson.WithMemberOf(Document, Status, record);
    }

    private List<string> BodyMembers(ApiObject other) =>
        [.. Document.Concat(other.Document.Where(m => !Document.ContainsKey(m.Key))).Select(m => m.Key)
            .Where(name => name is not ("metadata" or Status or "apiVersion" or "kind"))];

    private void Keep(ApiObject old, string name)
    {
        JsonNode? before = old.Document[name];
        if (before is null ? !Document.ContainsKey(name) : JsonNode.DeepEquals(Document[name], before))
            return;
        if (before is null)
            Edit().Remove(name);
        else
            Edit()[name] = before.DeepClone();
    }
}
