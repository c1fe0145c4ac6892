using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Formats;

namespace MiniKube.Machinery.Api.Patch;

/// <summary>RFC 6902: a list of operations, all of which apply or none. Whatever is put into the document is measured first, since a short
/// patch can ask for a large and deep result. As in Kubernetes, <c>replace</c> and <c>test</c> take a missing member as null, and a
/// negative index counts from the end.</summary>
public static class JsonPatch
{
    private const long MostShifted = 10_000_000;

    /// <summary>A changed copy of <paramref name="document"/>.</summary>
    /// <exception cref="PatchException">The patch is malformed, names what is not there, or a test failed.</exception>
    public static JsonObject Apply(JsonObject document, JsonNode? patch)
    {
        if (patch is not JsonArray operations) throw new PatchException("a JSON patch is an array of operations", isMalformed: true);
        JsonNode? root = document.DeepClone();
        var work = default(Work);
        foreach (var item in operations)
        {
            var operation = item as JsonObject ?? throw new PatchException("a JSON patch operation must be an object", isMalformed: true);
            try
            {
                root = Step(root, ref work, operation);
            }
            catch (PatchException e) when (e.IsMissing)
            {
                throw DoesNotApply(operation, "path", e);
            }
        }

        return root as JsonObject ?? throw new PatchException("the patch does not leave an object", isMalformed: false);
    }

    private static JsonNode? Step(JsonNode? root, ref Work work, JsonObject operation)
    {
        var path = JsonPointer.Parse(Text(operation, "path"));
        switch (Text(operation, "op"))
        {
            case "add": return Add(root, path, Value(operation));
            case "remove": return Remove(root, path, ref work);
            case "replace": return Replace(root, path, Value(operation));
            case "move": return Move(root, operation, path, ref work);
            case "copy":
                var value = Source(root, operation);
                Count(value, ref work);
                return Add(root, path, value?.DeepClone());
            case "test": return Test(root, path, operation);
            case var other: throw new PatchException($"Unexpected kind: {other}", isMalformed: false);
        }
    }

    private static JsonNode? Source(JsonNode? root, JsonObject operation)
    {
        try
        {
            return JsonPointer.Get(root, JsonPointer.Parse(Text(operation, "from")));
        }
        catch (PatchException e) when (e.IsMissing)
        {
            throw DoesNotApply(operation, "from", e);
        }
    }

    private static JsonNode? Move(JsonNode? root, JsonObject operation, string[] path, ref Work work)
    {
        var source = JsonPointer.Parse(Text(operation, "from"));
        if (path.Length > source.Length && path.AsSpan(0, source.Length).SequenceEqual(source))
            throw new PatchException("a value cannot be moved into itself", isMalformed: false);
        var value = Source(root, operation);
        root = Remove(root, source, ref work);
        if (path.Length <= source.Length) return Insert(root, path, value);
        Count(value, ref work);
        return Add(root, path, value);
    }

    private static void Count(JsonNode? value, ref Work work)
    {
        var copied = work.Copied += JsonExtent.Of(value).Bytes;
        if (copied > ApiLimits.PatchCopyBytes)
            throw TooLarge(
                $"Unable to complete the copy, the accumulated size increase of copy is {copied}, "
                + $"exceeding the limit {ApiLimits.PatchCopyBytes}");
    }

    private static void CheckDepth(string[] path, JsonNode? value)
    {
        if (path.Length + JsonExtent.Of(value).Depth > JsonLimits.ObjectDepth)
            throw TooLarge($"the patched object exceeds the max depth of {JsonLimits.ObjectDepth}");
    }

    private static JsonNode? Add(JsonNode? root, string[] path, JsonNode? value)
    {
        CheckDepth(path, value);
        return Insert(root, path, value);
    }

    private static JsonNode? Insert(JsonNode? root, string[] path, JsonNode? value)
    {
        if (path.Length == 0) return value;
        switch (JsonPointer.Get(root, path.AsSpan(0, path.Length - 1)))
        {
            case JsonObject obj: obj[path[^1]] = value; break;
            case JsonArray list: list.Insert(JsonPointer.Index(list, path[^1], forInsert: true), value); break;
            default: throw JsonPointer.Unresolved("missing value: the parent is not an object or an array");
        }

        return root;
    }

    private static JsonNode? Remove(JsonNode? root, string[] path, ref Work work)
    {
        if (path.Length == 0) return null;
        var parent = JsonPointer.Get(root, path.AsSpan(0, path.Length - 1));
        JsonPointer.Child(parent, path[^1]);
        if (parent is JsonObject large && (work.Shifted += large.Count) > MostShifted)
            throw TooLarge("the patch removes too many members of large objects; use a merge patch");
        if (parent is JsonObject obj) obj.Remove(path[^1]);
        else if (parent is JsonArray list) list.RemoveAt(JsonPointer.Index(list, path[^1], forInsert: false));
        return root;
    }

    private static JsonNode? Replace(JsonNode? root, string[] path, JsonNode? value)
    {
        CheckDepth(path, value);
        if (path.Length == 0) return value;
        var parent = JsonPointer.Get(root, path.AsSpan(0, path.Length - 1));
        if (parent is not JsonObject) JsonPointer.Child(parent, path[^1]);
        if (parent is JsonObject obj) obj[path[^1]] = value;
        else if (parent is JsonArray list) list[JsonPointer.Index(list, path[^1], forInsert: false)] = value;
        return root;
    }

    private static JsonNode? Test(JsonNode? root, string[] path, JsonObject operation)
    {
        var found = path.Length > 0 && JsonPointer.Get(root, path.AsSpan(0, path.Length - 1)) is JsonObject parent
            ? parent[path[^1]]
            : JsonPointer.Get(root, path);
        if (!JsonNode.DeepEquals(found, operation["value"]))
            throw new PatchException($"testing value {Text(operation, "path")} failed: test failed", isMalformed: false) { IsFailedTest = true };
        return root;
    }

    /// <summary>As in Kubernetes, a missing value is null. Webhooks that are written in Go often leave it out.</summary>
    private static JsonNode? Value(JsonObject operation) => operation["value"]?.DeepClone();

    private static string Text(JsonObject operation, string member) =>
        operation[member] is JsonValue v && v.TryGetValue<string>(out var text)
            ? text
            : throw new PatchException($"operation has no {member}", isMalformed: operation[member] is not null);

    private static PatchException TooLarge(string message) => new(message, isMalformed: false) { IsTooLarge = true };

    /// <param name="member">The member of the operation whose pointer leads nowhere.</param>
    private static PatchException DoesNotApply(JsonObject operation, string member, PatchException cause) => new(
        $"{Text(operation, "op")} operation does not apply: doc is missing {(member == "from" ? "from path" : "path")}: "
        + $"\"{LongText.Cut(Text(operation, member))}\": {cause.Message}", isMalformed: false);

    /// <param name="Copied">In bytes.</param>
    /// <param name="Shifted">Each removal moves the other members of its object.</param>
    private record struct Work(long Copied, long Shifted);
}
