using System.Text.Json.Nodes;

namespace MiniKube.Machinery.Api.Apply;

/// <summary><c>metadata.managedFields</c> as a working table: one row per manager.</summary>
internal sealed class ManagedFields
{
    /// <summary>More updaters than this are folded into one, oldest first.</summary>
    private const int MaxUpdaters = 10;

    /// <summary>With its version and subresource. It is repeated for each conflict.</summary>
    private const int LongestManager = 1024;
    private const string AncientChanges = "ancient-changes";

    private readonly Dictionary<Manager, Row> _rows = [];

    public bool IsEmpty => _rows.Count == 0;

    public IEnumerable<Manager> Managers => _rows.Keys;

    public FieldSet? this[Manager manager] => _rows.GetValueOrDefault(manager)?.Set;

    /// <summary>Null if the entries cannot be read; then the caller falls back on what was stored.</summary>
    public static ManagedFields? TryRead(JsonNode? entries)
    {
        var result = new ManagedFields();
        try
        {
            foreach (var entry in (entries as JsonArray ?? []).OfType<JsonObject>()) result.Read(entry);
            return result;
        }
        catch (FormatException)
        {
            return null;
        }
    }

    public void Put(Manager manager, FieldSet set, string? time)
    {
        if (set.IsEmpty) _rows.Remove(manager);
        else _rows[manager] = new Row(manager, set, time ?? _rows.GetValueOrDefault(manager)?.Time);
    }

    public string? TimeOf(Manager manager) => _rows.GetValueOrDefault(manager)?.Time;

    public void Remove(Manager manager) => _rows.Remove(manager);

    /// <summary>Replaces every manager's set but one's.</summary>
    public void ForOthers(Manager self, Func<FieldSet, FieldSet> change)
    {
        foreach (var row in _rows.Values.Where(r => r.Manager != self).ToList()) Put(row.Manager, change(row.Set), null);
    }

    /// <summary>If a CRD has made a value atomic, those who own its parts in the version of the write now own all of it.</summary>
    public void CollapseAtomic(FieldWrite write)
    {
        if (!write.Schema.IsStructural) return;
        foreach (var row in _rows.Values.Where(r => r.Manager.ApiVersion == write.ApiVersion).ToList())
            Put(row.Manager, row.Set.CollapseAtomic(along: null, new Shape(write.Schema)), null);
    }

    public FieldSet UnionOfAll() => FieldSet.UnionOf([.. _rows.Values.Select(r => r.Set)]);

    public bool SameAs(ManagedFields other) =>
        _rows.Count == other._rows.Count
            && _rows.Values.All(
                r => other[r.Manager] is { } set && set.SetEquals(r.Set)
                    && other._rows[r.Manager].Manager.ApiVersion == r.Manager.ApiVersion);

    /// <summary>The entries for the wire: appliers first, then by time and name.</summary>
    public JsonArray ToJson()
    {
        if (_rows.Count > MaxUpdaters) Cap();
        var rows = _rows.Values
            .OrderBy(r => r.Manager.Operation, StringComparer.Ordinal).ThenBy(r => r.Time, StringComparer.Ordinal)
            .ThenBy(r => r.Manager.Name, StringComparer.Ordinal).ThenBy(r => r.Manager.ApiVersion, StringComparer.Ordinal)
            .ThenBy(r => r.Manager.Subresource, StringComparer.Ordinal);
        return new JsonArray([.. rows.Select(Write)]);
    }

    private static JsonNode Write(Row row)
    {
        var entry = new JsonObject
        {
            ["manager"] = row.Manager.Name,
            ["operation"] = row.Manager.Operation,
            ["apiVersion"] = row.Manager.ApiVersion,
        };
        if (row.Time is not null) entry["time"] = row.Time;
        entry["fieldsType"] = "FieldsV1";
        entry["fieldsV1"] = row.Set.ToJson();
        if (row.Manager.Subresource.Length > 0) entry["subresource"] = row.Manager.Subresource;
        return entry;
    }

    private void Read(JsonObject entry)
    {
        var operation = Text(entry, "operation");
        if (operation is not (Manager.ApplyOperation or Manager.UpdateOperation))
            throw new FormatException("operation must be Apply or Update");
        var manager = new Manager(Text(entry, "manager"), operation, Text(entry, "apiVersion"), Text(entry, "subresource"));
        if (manager.Name.Length + manager.ApiVersion.Length + manager.Subresource.Length > LongestManager)
            throw new FormatException("the manager is too long");
        if (manager.ApiVersion.Length == 0) throw new FormatException("apiVersion must not be empty");
        var set = FieldSet.FromJson(entry["fieldsV1"]);
        var time = Text(entry, "time");
        Put(manager, set, time.Length == 0 ? null : time);
    }

    /// <summary>Merges the oldest updaters of each version into one, which counts toward the limit too.</summary>
    private void Cap()
    {
        var updaters = _rows.Values.Where(r => !r.Manager.IsApplier)
            .OrderBy(r => r.Time, StringComparer.Ordinal).ThenBy(r => r.Manager.Name, StringComparer.Ordinal).ToList();
        var (versions, merged) = (new HashSet<string>(StringComparer.Ordinal), 0);
        while (merged < updaters.Count && updaters.Count - merged + versions.Count > MaxUpdaters)
            versions.Add(updaters[merged++].Manager.ApiVersion);
        foreach (var rows in updaters[..merged].GroupBy(r => r.Manager.ApiVersion, StringComparer.Ordinal).Where(g => g.Count() > 1))
        {
            var bucket = new Manager(AncientChanges, Manager.UpdateOperation, rows.Key, "");
            var set = FieldSet.UnionOf([this[bucket] ?? new FieldSet(), .. rows.Select(r => r.Set)]);
            foreach (var row in rows) _rows.Remove(row.Manager);
            Put(bucket, set, rows.Last().Time);
        }
    }

    private static string Text(JsonObject entry, string member) => JsonScalars.Text(entry[member]) ?? "";

    private sealed record Row(Manager Manager, FieldSet Set, string? Time);
}
