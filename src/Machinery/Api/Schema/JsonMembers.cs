using System.Text.Json.Nodes;

namespace MiniKube.Machinery.Api.Schema;

/// <summary>Changes of many members of a JSON object at once.</summary>
public static class JsonMembers
{
    /// <summary>Takes linear time. <see cref="JsonObject.Remove"/> moves all later members each time.</summary>
    /// <param name="isRemoved">Called once for each member, in order.</param>
    public static void RemoveAll(this JsonObject obj, Func<string, JsonNode?, bool> isRemoved)
    {
        List<KeyValuePair<string, JsonNode?>>? kept = null;
        for (var i = 0; i < obj.Count; i++)
        {
            var member = obj.GetAt(i);
            if (isRemoved(member.Key, member.Value)) kept ??= [.. obj.Take(i)];
            else kept?.Add(member);
        }

        if (kept is null) return;
        obj.Clear();
        foreach (var member in kept) obj.Add(member);
    }

    /// <summary>Removes the members that are null in a merge patch.</summary>
    internal static void RemoveNulled(this JsonObject obj, JsonObject patch)
    {
        if (patch.Any(p => p.Value is null)) obj.RemoveAll((name, _) => patch.TryGetPropertyValue(name, out var value) && value is null);
    }
}
