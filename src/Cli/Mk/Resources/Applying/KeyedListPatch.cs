using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Patch;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Cli.Mk.Resources.Applying;

/// <summary>The part of a <see cref="ThreeWayPatch"/> for a list whose elements have a merge key. Elements of others stay.</summary>
internal sealed class KeyedListPatch(ThreeWayPatch diff, SchemaField field, JsonArray original, JsonArray modified, JsonArray current)
{
    private readonly string _key = field.MergeKey!;

    public void AddTo(JsonObject patch)
    {
        if (HasUniqueKeys(original) && HasUniqueKeys(modified) && HasUniqueKeys(current)) AddChanges(patch);
        else AddWholeList(patch);
    }

    private void AddChanges(JsonObject patch)
    {
        var (before, now, live) = (Indexed(original, KeyOf), Indexed(modified, KeyOf), Indexed(current, KeyOf));
        var changes = new JsonArray();
        foreach (var (id, element) in now)
        {
            var change = live.TryGetValue(id, out var found)
                ? Diff(before.GetValueOrDefault(id), element, found)
                : element.DeepClone().AsObject();
            if (change.Count == 0) continue;
            change[_key] = element[_key]!.DeepClone();
            changes.Add((JsonNode)change);
        }

        foreach (var (_, gone) in before.Where(e => !now.ContainsKey(e.Key) && live.ContainsKey(e.Key)))
            changes.Add((JsonNode)new JsonObject { [_key] = gone[_key]!.DeepClone(), ["$patch"] = "delete" });
        if (changes.Count > 0) patch[field.Name] = changes;
        if (now.Count > 0 && (changes.Count > 0 || !now.Keys.SequenceEqual(live.Keys)))
            patch[$"$setElementOrder/{field.Name}"] =
                new JsonArray([.. now.Values.Select(e => new JsonObject { [_key] = e[_key]!.DeepClone() })]);
    }

    /// <summary>A patch cannot address one of several elements with the same key, such as port 53 for TCP and for UDP. Unlike kubectl,
    /// which then loses elements, this merges the list itself and replaces it.</summary>
    private void AddWholeList(JsonObject patch)
    {
        var (before, now, live) = (Indexed(original, FullKeyOf), Indexed(modified, FullKeyOf), Indexed(current, FullKeyOf));
        var others = new Queue<(string, int)>(live.Keys.Where(id => !now.ContainsKey(id) && !before.ContainsKey(id)));
        var merged = new JsonArray();
        foreach (var (id, element) in now)
        {
            while (others.TryPeek(out var other) && live.IndexOf(other) < live.IndexOf(id)) merged.Add(live[others.Dequeue()].DeepClone());
            var found = live.GetValueOrDefault(id) ?? [];
            merged.Add((JsonNode)StrategicMergePatch.Apply(found, Diff(before.GetValueOrDefault(id), element, found), field.Node.Element!));
        }

        foreach (var other in others) merged.Add(live[other].DeepClone());
        if (JsonNode.DeepEquals(merged, current)) return;
        merged.Add((JsonNode)new JsonObject { ["$patch"] = "replace" });
        patch[field.Name] = merged;
        diff.CopiesLiveList = true;
    }

    private JsonObject Diff(JsonObject? before, JsonObject now, JsonObject live) =>
        diff.ObjectDiff(before ?? [], now, live, field.Node.Element, field.PatchRetainsKeys);

    private bool HasUniqueKeys(JsonArray list) =>
        list.All(e => (e as JsonObject)?[_key] is not null) && list.DistinctBy(e => KeyOf(e!.AsObject())).Count() == list.Count;

    private string KeyOf(JsonObject element) => $"{element[_key]}";

    /// <summary>The merge key, and the other members by which server-side apply tells elements apart, with their defaults.</summary>
    private string FullKeyOf(JsonObject element) =>
        string.Join('\n', field.Node.ListKeys.Prepend(_key).Select(key => element[key] ?? field.Node.Element?.Find(key)?.Default));

    /// <summary>The elements by their key, and by how many with that key come before them.</summary>
    private static OrderedDictionary<(string Key, int Repetition), JsonObject> Indexed(JsonArray list, Func<JsonObject, string> keyOf)
    {
        OrderedDictionary<(string, int), JsonObject> indexed = [];
        Dictionary<string, int> seen = new(StringComparer.Ordinal);
        foreach (var node in list)
        {
            if (node is not (JsonObject or null)) throw new CommandException($"{node.GetPath().TrimStart('$', '.')} must be an object");
            var element = node?.AsObject() ?? [];
            var key = keyOf(element);
            indexed.Add((key, seen[key] = seen.GetValueOrDefault(key) + 1), element);
        }

        return indexed;
    }
}
