using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Patch;

/// <summary>RFC 7386: members of the patch replace members of the object, null removes, objects merge, all else is replaced.</summary>
public static class MergePatch
{
    /// <summary>A changed copy of <paramref name="document"/>.</summary>
    /// <exception cref="PatchException">The patch is not an object.</exception>
    public static JsonObject Apply(JsonObject document, JsonNode? patch)
    {
        if (patch is not JsonObject changes) throw new PatchException("a merge patch is an object", isMalformed: true);
        var result = (JsonObject)document.DeepClone();
        Merge(result, changes);
        return result;
    }

    private static void Merge(JsonObject target, JsonObject patch)
    {
        target.RemoveNulled(patch);
        foreach (var (name, value) in patch)
        {
            switch (value)
            {
                case JsonObject changes:
                    if (target[name] is not JsonObject child) target[name] = child = [];
                    Merge(child, changes);
                    break;
                case not null:
                    target[name] = value.DeepClone();
                    break;
            }
        }
    }
}
