using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Patch;

/// <summary>Merging, pruning and ordering of lists in a strategic merge patch. Elements are found by the text of their merge key, or of
/// themselves, so that the work grows with the lists and not with their product.</summary>
internal static class StrategicLists
{
    /// <summary>Each repetition of a merge key goes through the whole element again.</summary>
    private const int MostRepetitions = 8;

    public static JsonArray Merge(JsonArray original, JsonArray patch, SchemaField field)
    {
        if (field.Node.Element?.Type != SchemaType.Object) return Arrange(Union(original, patch), patch, original, null);
        var key = field.MergeKey ?? throw PatchException.Unclassified($"cannot merge lists without merge key for {field.Name}");
        if (patch.OfType<JsonObject>().Any(e => StrategicMergePatch.Directive(e) == "replace"))
            return (JsonArray)StrategicMergePatch.CleanValue(patch);
        if (patch.Select(e => Identity(e, key)).OfType<string>().CountBy(k => k).Any(k => k.Value > MostRepetitions))
            throw new PatchException($"more than {MostRepetitions} elements of {field.Name} have the same {key}", isMalformed: true);
        var merged = new KeyedElements(original, key);
        var present = RunDeletions(merged, patch, key);
        foreach (var (identity, element) in present)
        {
            merged.Put(identity, merged.Find(identity) is { } before
                ? StrategicMergePatch.Merge(before, element, field.Node.Element)
                : StrategicMergePatch.Clean(element));
        }

        return Arrange(merged.ToList(), present.Select(p => p.Element), original, key);
    }

    public static void DeletePrimitives(JsonObject original, string name, JsonNode? values)
    {
        if (values is not JsonArray gone || original[name] is not JsonArray list) return;
        var texts = gone.Select(g => Identity(g, null)).ToHashSet(StringComparer.Ordinal);
        list.RemoveAll(e => texts.Contains(Identity(e, null)));
    }

    /// <summary>Elements named in <paramref name="order"/> appear in that order; the others keep their place among them as far
    /// as the order on the server tells.</summary>
    /// <param name="merged">Without parents: they become elements of the result.</param>
    public static JsonArray Arrange(List<JsonNode?> merged, IEnumerable<JsonNode?> order, JsonArray serverOrder, string? key)
    {
        var identities = merged.ConvertAll(e => Identity(e, key));
        var ordered = InOrder(identities, order, key);
        var named = ordered.ToHashSet();
        var others = Enumerable.Range(0, merged.Count).Where(i => !named.Contains(i)).ToList();
        var places = new Dictionary<string, int>(StringComparer.Ordinal);
        for (var i = 0; i < serverOrder.Count; i++)
        {
            if (Identity(serverOrder[i], key) is { } identity) places.TryAdd(identity, i);
        }

        var result = new JsonArray();
        var (l, r) = (0, 0);
        while (l < others.Count || r < ordered.Count)
        {
            var takeOther = r >= ordered.Count || (l < others.Count && Precedes(identities[others[l]], identities[ordered[r]]));
            result.Add(merged[takeOther ? others[l++] : ordered[r++]]);
        }

        return result;

        bool Precedes(string? left, string? right) =>
            left is not null && right is not null && places.TryGetValue(left, out var a) && places.TryGetValue(right, out var b) && a < b;
    }

    /// <summary>
    /// What makes two elements the same: the merge key, or all of a primitive. Null for an element without the key, which is like no other.
    /// </summary>
    internal static string? Identity(JsonNode? element, string? key) =>
        key is null ? element?.ToJsonString() ?? "null" : (element as JsonObject)?[key]?.ToJsonString();

    /// <summary>The places of the elements that <paramref name="order"/> names.</summary>
    private static List<int> InOrder(List<string?> identities, IEnumerable<JsonNode?> order, string? key)
    {
        var waiting = new Dictionary<string, Queue<int>>(StringComparer.Ordinal);
        for (var i = 0; i < identities.Count; i++)
        {
            if (identities[i] is not { } identity) continue;
            if (!waiting.TryGetValue(identity, out var same)) waiting[identity] = same = new Queue<int>();
            same.Enqueue(i);
        }

        var places = new List<int>();
        foreach (var wanted in order)
        {
            if (Identity(wanted, key) is { } identity && waiting.TryGetValue(identity, out var same) && same.TryDequeue(out var at))
                places.Add(at);
        }

        return places;
    }

    /// <summary>Deletions come first, wherever they are in the patch: to reduce a repeated key to one element, kubectl sends that element
    /// and then a deletion of the key.</summary>
    /// <returns>The other elements of the patch.</returns>
    private static List<(string Identity, JsonObject Element)> RunDeletions(KeyedElements merged, JsonArray patch, string key)
    {
        var present = new List<(string, JsonObject)>(patch.Count);
        foreach (var node in patch)
        {
            if (node is not JsonObject element) throw PatchException.Unclassified("a list of objects is patched with objects");
            if (StrategicMergePatch.IsBareDirective(element)) continue;
            if (Identity(element, key) is not { } identity)
                throw PatchException.Unclassified($"map: {element.ToJsonString()} does not contain declared merge key: {key}");
            if (StrategicMergePatch.Directive(element) == "delete") merged.Remove(identity);
            else present.Add((identity, element));
        }

        return present;
    }

    private static List<JsonNode?> Union(JsonArray original, JsonArray patch)
    {
        var seen = new HashSet<string?>(StringComparer.Ordinal);
        return [.. original.Concat(patch).Where(e => seen.Add(Identity(e, null))).Select(e => e?.DeepClone())];
    }
}
