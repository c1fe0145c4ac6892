using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Apply;

/// <summary>One write as ownership sees it.</summary>
public sealed record FieldWrite
{
    public required SchemaNode Schema { get; init; }

    /// <summary>The manager's name, from <see cref="FieldManagerNames.From"/>.</summary>
    public required string Manager { get; init; }

    /// <summary><c>apps/v1</c>, <c>v1</c>.</summary>
    public required string ApiVersion { get; init; }

    /// <summary>Empty for the resource itself.</summary>
    public string Subresource { get; init; } = "";

    public required DateTimeOffset Now { get; init; }

    /// <summary>Fields this endpoint does not let the writer set (<c>f:status</c> on the main resource), hence not own.</summary>
    public FieldSet? ResetFields { get; init; }

    /// <summary>Whether an update is known to leave the spec unchanged, so that it need not be compared again.</summary>
    public bool KeepsSpec { get; init; }

    /// <summary>Whether the <c>managedFields</c> that the writer sends are ignored. For a subresource, they always are.</summary>
    public bool IgnoresSentOwners { get; init; }
}

/// <summary>Keeps <c>metadata.managedFields</c>: who set which field, so that appliers can share an object, drop what they no
/// longer want, and hear of conflicts.</summary>
public static class FieldManager
{
    private const string BeforeFirstApply = "before-first-apply";

    /// <summary>Records a create, update or patch.</summary>
    /// <param name="live">The stored object; an empty one on create. Only read.</param>
    /// <param name="updated">Gets its <c>managedFields</c> written.</param>
    public static void TrackUpdate(JsonObject live, JsonObject updated, FieldWrite write) =>
        Store(updated, AfterUpdate(live, updated, write));

    /// <summary>The <c>managedFields</c> after a create, update or patch, for <see cref="Store"/>. Both documents are only read.</summary>
    /// <param name="updated">With its defaults, but without what admission and the server add: the writer does not own that.</param>
    public static JsonArray AfterUpdate(JsonObject live, JsonObject updated, FieldWrite write)
    {
        var managed = Managed(live, write.Subresource.Length > 0 || write.IgnoresSentOwners ? live : updated);
        // Fields of an existing object that has no managers are tracked from the first apply on.
        if (managed.IsEmpty && live["metadata"]?["uid"] is not null) return [];
        managed.CollapseAtomic(write);
        var self = new Manager(write.Manager, Manager.UpdateOperation, write.ApiVersion, write.Subresource);
        var changes = WithoutReset(DocumentComparison.Of(live, updated, write.Schema, write.KeepsSpec), write);
        managed.ForOthers(self, changes.Untouched);
        var own = changes.Reconcile(managed[self] ?? new FieldSet()).Except(changes.Removed).Union(changes.Changed);
        managed.Put(self, own, changes.Changed.IsEmpty ? null : Stamp(write));
        return managed.ToJson();
    }

    /// <summary>Replaces the <c>managedFields</c> of a document.</summary>
    public static void Store(JsonObject document, JsonArray entries)
    {
        if (document["metadata"] is not JsonObject meta) document["metadata"] = meta = [];
        meta.Remove("managedFields");
        if (entries.Count > 0) meta["managedFields"] = entries;
    }

    /// <summary>Whether a change has made the <c>managedFields</c> unreadable.</summary>
    public static bool HasBrokenEntries(JsonObject changed, JsonObject before) => changed["metadata"]?["managedFields"] is { } entries
        && !JsonNode.DeepEquals(entries, before["metadata"]?["managedFields"]) && ManagedFields.TryRead(entries) is null;

    /// <summary>Whether the documents differ in nothing but the times of their <c>managedFields</c>.</summary>
    public static bool DiffersOnlyInTimes(JsonObject live, JsonObject applied) => SameDocument(live, applied)
        && ManagedFields.TryRead(live["metadata"]?["managedFields"]) is { } before
        && ManagedFields.TryRead(applied["metadata"]?["managedFields"])?.SameAs(before) == true;

    /// <summary>Merges an applied configuration into the live object.</summary>
    /// <param name="live">The stored object, or null if the apply creates it. Only read.</param>
    /// <param name="config">Exactly what the applier wants to own, decoded but not defaulted. Only read.</param>
    /// <returns>The merged object with its <c>managedFields</c>; equal to <paramref name="live"/> if nothing changes.</returns>
    /// <exception cref="StatusException">409: fields are owned by others with other values, and not <paramref name="force"/>; 400 or
    /// 500: the configuration is malformed.</exception>
    public static JsonObject Apply(JsonObject? live, JsonObject config, FieldWrite write, bool force)
    {
        var (managed, last) = Claim(live, config, write);
        var merged = DocumentMerger.Merge(live ?? [], config, write.Schema);
        if (last is not null) Prune(merged, last, managed.UnionOfAll(), write.Schema);
        Settle(live ?? [], merged, managed, write, force, changedIn: null);
        return Finish(live, merged, config, managed, write);
    }

    /// <summary>The same for a resource whose versions name their fields differently. What a manager owns is compared in the version in
    /// which that manager has written it.</summary>
    public static async Task<JsonObject> ApplyAsync(JsonObject live, JsonObject config, FieldWrite write, bool force,
        OtherVersions versions)
    {
        var (managed, last) = Claim(live, config, write);
        var merged = DocumentMerger.Merge(live, config, write.Schema);
        var owned = managed.Managers.GroupBy(m => versions.Known(m.ApiVersion, write), m => managed[m]!, StringComparer.Ordinal)
            .ToDictionary(g => g.Key, g => FieldSet.UnionOf([.. g]), StringComparer.Ordinal);
        var previous = ManagedFields.TryRead(live["metadata"]?["managedFields"])?.Managers.FirstOrDefault(m => m == Applier(write));
        if (last is not null) merged = await versions.PruneAsync(merged, last, versions.Known(previous?.ApiVersion, write), owned, write);
        var changedIn = SameDocument(live, merged) ? null : await versions.ChangesAsync(live, merged, owned.Keys, write);
        Settle(live, merged, managed, write, force, changedIn);
        return Finish(live, merged, config, managed, write);
    }

    private static Manager Applier(FieldWrite write) => new(write.Manager, Manager.ApplyOperation, write.ApiVersion, write.Subresource);

    /// <returns>The owners with what the applier wants now, and what it owned before.</returns>
    private static (ManagedFields Managed, FieldSet? Last) Claim(JsonObject? live, JsonObject config, FieldWrite write)
    {
        if (config["metadata"]?["managedFields"] is JsonArray { Count: > 0 })
            throw ApiErrors.BadRequest("metadata.managedFields must be nil");
        var (self, wanted) = (Applier(write), WithoutReset(SetOf(config, write), write));
        var managed = ManagedFields.TryRead(live?["metadata"]?["managedFields"]) ?? new ManagedFields();
        if (live is not null && managed.IsEmpty) ClaimExisting(live, managed, write);
        managed.CollapseAtomic(write);
        var last = managed[self];
        managed.Remove(self);
        managed.Put(self, wanted, null);
        return (managed, last);
    }

    private static JsonObject Finish(JsonObject? live, JsonObject merged, JsonObject config, ManagedFields managed, FieldWrite write)
    {
        var (self, before) = (Applier(write), ManagedFields.TryRead(live?["metadata"]?["managedFields"]) ?? new ManagedFields());
        if (write.Manager == ClientSideApply.Manager) ClientSideApply.Record(merged, config);
        if (live is not null && managed.SameAs(before) && SameDocument(live, merged)) return (JsonObject)live.DeepClone();
        var time = live is not null && SameDocument(live, merged) ? before.TimeOf(self) : Stamp(write);
        managed.Put(self, managed[self] ?? new FieldSet(), time);
        Store(merged, managed.ToJson());
        return merged;
    }

    private static ManagedFields Managed(JsonObject live, JsonObject updated)
    {
        // A client may rewrite the table; an empty entry in it means "forget everything".
        var sent = updated["metadata"]?["managedFields"] as JsonArray;
        if (sent is { Count: 1 } && sent[0] is JsonObject { Count: 0 }) return new ManagedFields();
        var own = sent is { Count: > 0 } ? ManagedFields.TryRead(sent) : null;
        return own ?? ManagedFields.TryRead(live["metadata"]?["managedFields"]) ?? new ManagedFields();
    }

    private static FieldSet SetOf(JsonObject config, FieldWrite write)
    {
        try
        {
            return FieldSetBuilder.Of(config, write.Schema);
        }
        catch (FormatException e)
        {
            var (ns, name) = (config["metadata"]?["namespace"]?.ToString(), config["metadata"]?["name"]?.ToString());
            throw ApiErrors.Unclassified(
                $"failed to create typed patch object ({ns}/{name}; {write.ApiVersion}, Kind={write.Schema.Kind?.Kind}): {e.Message}", e);
        }
    }

    // An object nobody's fields were tracked for: what it has now belongs to its past, so that apply can conflict with it.
    internal static void ClaimExisting(JsonObject live, ManagedFields managed, FieldWrite write)
    {
        var existing = WithoutReset(DocumentComparison.Of([], live, write.Schema).Changed, write);
        managed.Put(new Manager(BeforeFirstApply, Manager.UpdateOperation, write.ApiVersion, ""), existing, Stamp(write));
    }

    // What this applier owned, wants no longer, and nobody else owns either.
    private static void Prune(JsonObject merged, FieldSet last, FieldSet owned, SchemaNode schema) =>
        FieldRemover.Remove(merged, Unowned(last, owned), schema, owned);

    internal static FieldSet Unowned(FieldSet fields, FieldSet? owned)
    {
        var keep = (owned ?? new FieldSet()).WithNamedParents();
        foreach (var root in (ReadOnlySpan<string>)["f:apiVersion", "f:kind", "f:metadata"]) keep.Add(root);
        return fields.WithNamedParents().Except(keep);
    }

    /// <param name="changedIn">The changes in the versions that name their fields differently.</param>
    private static void Settle(JsonObject live, JsonObject merged, ManagedFields managed, FieldWrite write, bool force,
        Dictionary<string, DocumentComparison>? changedIn)
    {
        var self = Applier(write);
        var changes = OfApply(DocumentComparison.Of(live, merged, write.Schema), write);
        var disputed = force || write.Manager != ClientSideApply.Manager
            ? changes
            : changes with { Changed = changes.Changed.Except(ClientSideApply.UnchangedFields(live, write)) };
        var others = managed.Managers.Where(m => m != self).ToList();
        var conflicts = others.Select(m => (Manager: m, Set: (Converted(m) ?? disputed).ChangedOf(managed[m]!)))
            .Where(c => !c.Set.IsEmpty).ToList();
        if (conflicts.Count > 0 && !force) throw ApplyConflicts.Error(conflicts);
        foreach (var other in others) managed.Put(other, (Converted(other) ?? changes).Untouched(managed[other]!), null);

        DocumentComparison? Converted(Manager manager) =>
            changedIn is not null && changedIn.TryGetValue(manager.ApiVersion, out var found) ? OfApply(found, write) : null;
    }

    /// <summary>As in Kubernetes, a map or list keeps its owners if an apply removes its contents but not the field itself.</summary>
    private static DocumentComparison OfApply(DocumentComparison changes, FieldWrite write) =>
        WithoutReset(changes with { Removed = changes.Removed.Elements() }, write);

    private static bool SameDocument(JsonObject live, JsonObject merged) => SameExcept("metadata", live, merged)
        && SameExcept("managedFields", live["metadata"] as JsonObject ?? [], merged["metadata"] as JsonObject ?? []);

    private static bool SameExcept(string name, JsonObject a, JsonObject b) =>
        a.Count(m => m.Key != name) == b.Count(m => m.Key != name)
        && a.All(m => m.Key == name || (b.TryGetPropertyValue(m.Key, out var other) && JsonNode.DeepEquals(m.Value, other)));

    private static FieldSet WithoutReset(FieldSet set, FieldWrite write) =>
        write.ResetFields is null ? set : set.ExceptBelow(write.ResetFields);

    private static DocumentComparison WithoutReset(DocumentComparison changes, FieldWrite write) =>
        changes with { Changed = WithoutReset(changes.Changed, write), Removed = WithoutReset(changes.Removed, write) };

    private static string Stamp(FieldWrite write) => new Time(write.Now).ToString();
}
