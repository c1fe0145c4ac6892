using System.Text.Json.Nodes;
using DiffPlex.Renderer;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Machinery.Api.Selectors;

namespace MiniKube.Cli.Mk.Resources.History;

/// <summary>How an object has changed between two moments. Pure.</summary>
/// <param name="Before">Null if it has been created.</param>
/// <param name="After">Null if it has been deleted.</param>
public sealed record ObjectDiff(string Namespace, string Name, JsonObject? Before, JsonObject? After)
{
    public string Change => Before is null ? "created" : After is null ? "deleted"
        : JsonNode.DeepEquals(Before["metadata"]?["uid"], After["metadata"]?["uid"]) ? "changed" : "replaced";

    /// <summary>The objects that differ, sorted by namespace and name.</summary>
    /// <param name="areSecrets">Hides the values, like <c>kubectl diff</c>.</param>
    public static IEnumerable<ObjectDiff> Between(IEnumerable<JsonObject> before, IEnumerable<JsonObject> after, bool areSecrets)
    {
        var (old, now) = (before.ToDictionary(KeyOf, Relevant), after.ToDictionary(KeyOf, Relevant));
        return old.Keys.Union(now.Keys).OrderBy(k => k.Namespace, StringComparer.Ordinal).ThenBy(k => k.Name, StringComparer.Ordinal)
            .Select(k => new ObjectDiff(k.Namespace, k.Name, old.GetValueOrDefault(k), now.GetValueOrDefault(k)))
            .Where(d => !JsonNode.DeepEquals(d.Before, d.After))
            .Select(d => !areSecrets ? d
                : d with { Before = Masked(d.Before, d.After, "before"), After = Masked(d.After, d.Before, "after") });
    }

    /// <summary>Matches the old or the new labels, so that an object whose label was removed is not shown as deleted.</summary>
    public bool Matches(Selector selector) =>
        new[] { Before, After }.Any(item => item is not null && selector.Matches(item["metadata"]?["labels"] as JsonObject));

    /// <summary>The change of the object's YAML, in the format of <c>diff -u</c>.</summary>
    public string Unified(string before, string after) =>
        UnidiffRenderer.GenerateUnidiff(Yaml(Before), Yaml(After), before, after, ignoreWhitespace: false);

    private static string Yaml(JsonObject? item) => item is null ? "" : PrettyJson.Yaml(item).TrimEnd('\n');

    private static (string Namespace, string Name) KeyOf(JsonObject item) =>
        ((string?)item["metadata"]?["namespace"] ?? "", (string?)item["metadata"]?["name"] ?? "");

    /// <summary>Without what changes along with everything else, or repeats it.</summary>
    private static JsonObject Relevant(JsonObject item)
    {
        var copy = item.DeepClone().AsObject();
        if (copy["metadata"] is not JsonObject metadata) return copy;
        metadata.Remove("resourceVersion");
        metadata.Remove("managedFields");
        (metadata["annotations"] as JsonObject)?.Remove("kubectl.kubernetes.io/last-applied-configuration");
        return copy;
    }

    private static JsonObject? Masked(JsonObject? secret, JsonObject? other, string side)
    {
        if (secret?.DeepClone() is not JsonObject copy || copy["data"] is not JsonObject data) return secret;
        foreach (var (key, value) in data.ToList())
            data[key] = other?["data"]?[key] is { } then && !JsonNode.DeepEquals(value, then) ? $"*** ({side})" : "***";
        return copy;
    }
}
