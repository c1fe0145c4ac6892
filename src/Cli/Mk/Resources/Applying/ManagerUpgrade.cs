using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Apply;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;

namespace MiniKube.Cli.Mk.Resources.Applying;

/// <summary>Hands the fields that client-side apply has set to the manager of server-side apply. Otherwise they would keep their old
/// manager, and stay when they are removed from the manifest. Pure.</summary>
public static class ManagerUpgrade
{
    /// <summary>The managers that own the annotation of client-side apply.</summary>
    /// <param name="operation">Apply or Update.</param>
    public static IReadOnlySet<string> AnnotationOwners(JsonObject live, string operation) => Entries(live)
        .Where(e => e.Operation == operation && Fields(e).Has("f:metadata", "f:annotations", $"f:{LastApplied.Annotation}"))
        .Select(e => e.Manager ?? "").ToHashSet(StringComparer.Ordinal);

    /// <summary>A JSON patch for this version of the object; null if there is nothing to hand over.</summary>
    /// <param name="live">The result of an apply by <paramref name="manager"/>.</param>
    public static JsonArray? Patch(JsonObject live, string manager)
    {
        var (entries, clientSide) = (Entries(live), AnnotationOwners(live, "Update"));
        var old = entries.FindAll(
            e => e.Operation == "Update" && string.IsNullOrEmpty(e.Subresource) && clientSide.Contains(e.Manager ?? ""));
        if (old.Count == 0) return null;
        var own = entries.Find(e => e.Operation == "Apply" && string.IsNullOrEmpty(e.Subresource) && e.Manager == manager) ?? old[0];

        // Fields of another version of the kind may have other names, so they are dropped.
        var fields = old.Where(e => e.ApiVersion == own.ApiVersion).Aggregate(Fields(own), (all, e) => all.Union(Fields(e)));
        var upgraded = ApiJson.ToDocument(own with { Manager = manager, Operation = "Apply" });
        upgraded["fieldsV1"] = fields.ToJson();
        var kept = entries.Where(e => e == own || !old.Contains(e)).Select(e => e == own ? upgraded : ApiJson.ToDocument(e));
        return new JsonArray(
            Replace("/metadata/managedFields", new JsonArray([.. kept])),
            Replace("/metadata/resourceVersion", live["metadata"]?["resourceVersion"]?.DeepClone()));
    }

    private static JsonObject Replace(string path, JsonNode? value) => new() { ["op"] = "replace", ["path"] = path, ["value"] = value };

    private static List<ManagedFieldsEntry> Entries(JsonObject live) =>
        [.. (live["metadata"]?["managedFields"] as JsonArray ?? []).OfType<JsonObject>().Select(ApiJson.FromDocument<ManagedFieldsEntry>)];

    private static FieldSet Fields(ManagedFieldsEntry entry) => entry.FieldsV1 is { } fields ? FieldSet.FromJson(fields) : new FieldSet();
}
