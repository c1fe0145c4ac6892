using System.Text.Json.Nodes;

namespace MiniKube.Cli.Mk.Resources.Applying;

/// <summary>The <see cref="ThreeWayPatch"/> for custom resources: a JSON merge patch, which replaces lists. As in kubectl, a null in the
/// manifest removes a member only when the null is new.</summary>
internal static class ThreeWayMergePatch
{
    /// <param name="current">Null if the live object has no object in this place.</param>
    public static JsonObject Between(JsonObject original, JsonObject modified, JsonObject? current)
    {
        var patch = new JsonObject();
        foreach (var (name, value) in modified)
        {
            var live = current?[name];
            if (value is JsonObject members)
            {
                var below = Between(original[name] as JsonObject ?? [], members, live as JsonObject);
                if (below.Count > 0 || (members.Count == 0 && live is not JsonObject)) patch[name] = below;
            }
            else if (value is null ? original[name] is not null || !original.ContainsKey(name) : !JsonNode.DeepEquals(value, live))
            {
                patch[name] = value?.DeepClone();
            }
        }

        foreach (var (name, _) in original.Where(member => !modified.ContainsKey(member.Key))) patch[name] = null;
        return patch;
    }
}
