using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Apply;

/// <summary>The parts of an apply that look at an object in other versions than the applied one.</summary>
/// <param name="schemaOf">The schema of an apiVersion; null if there is no such version.</param>
/// <param name="convert">Returns the object in another version, and leaves its argument unchanged.</param>
public sealed class OtherVersions(Func<string, SchemaNode?> schemaOf, Func<JsonObject, string, Task<JsonObject>> convert)
{
    /// <summary>The fields of a version that no longer exists count as those of the applied one.</summary>
    internal string Known(string? version, FieldWrite write) =>
        version is not null && schemaOf(version) is not null ? version : write.ApiVersion;

    /// <summary>Removes what the applier owned before, and then restores in each version what is still owned there.</summary>
    /// <param name="owned">By version.</param>
    /// <returns>The object in the applied version.</returns>
    internal async Task<JsonObject> PruneAsync(JsonObject merged, FieldSet last, string lastVersion, Dictionary<string, FieldSet> owned,
        FieldWrite write)
    {
        var dropped = FieldManager.Unowned(last, owned.GetValueOrDefault(lastVersion));
        if (dropped.IsEmpty) return merged;
        // Both pass through the same conversions, so that what these lose is not taken for removed.
        var unpruned = await CopyAsync(merged, lastVersion);
        var pruned = (JsonObject)unpruned.DeepClone();
        FieldRemover.Remove(pruned, dropped, schemaOf(lastVersion)!, owned.GetValueOrDefault(lastVersion));
        foreach (var version in owned.Keys.Where(v => v != write.ApiVersion).Append(write.ApiVersion))
        {
            var (whole, schema) = (await CopyAsync(merged, version), schemaOf(version)!);
            var gone = DocumentComparison.Of(await CopyAsync(unpruned, version), await CopyAsync(pruned, version), schema).Removed;
            (unpruned, pruned) = (whole, (JsonObject)whole.DeepClone());
            var unowned = gone.Intersect(FieldManager.Unowned(gone, owned.GetValueOrDefault(version)));
            // An object that is empty here, but not gone, has an owner in this version or in an earlier one.
            FieldRemover.Remove(pruned, unowned, schema, kept: gone.WithNamedParents());
        }

        return pruned;
    }

    /// <summary>What has changed in each of the versions except the applied one.</summary>
    internal async Task<Dictionary<string, DocumentComparison>> ChangesAsync(JsonObject live, JsonObject merged,
        IEnumerable<string> versions, FieldWrite write)
    {
        var changes = new Dictionary<string, DocumentComparison>(StringComparer.Ordinal);
        foreach (var version in versions.Where(v => v != write.ApiVersion))
        {
            var (before, after) = (await convert(live, version), await convert(merged, version));
            changes[version] = DocumentComparison.Of(before, after, schemaOf(version)!);
        }

        return changes;
    }

    private async Task<JsonObject> CopyAsync(JsonObject obj, string version) =>
        (string?)obj["apiVersion"] == version ? (JsonObject)obj.DeepClone() : await convert(obj, version);
}
