using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Apply;

/// <summary>The set of all fields a document sets: what a manager owns by applying it.</summary>
internal static class FieldSetBuilder
{
    /// <summary>Members of metadata that identify or version the object; nobody owns them.</summary>
    private static readonly HashSet<string> Unowned =
        ["name", "namespace", "creationTimestamp", "selfLink", "uid", "generation", "managedFields", "resourceVersion"];

    /// <exception cref="FormatException">An element of a keyed list lacks its keys or repeats those of another.</exception>
    public static FieldSet Of(JsonObject document, SchemaNode schema)
    {
        var (root, shape) = (new FieldSet(), new Shape(schema));
        foreach (var (name, value) in document)
        {
            if (IsUnownedRoot(name)) continue;
            root.Put(PathSteps.Field(name), name == "metadata" && value is JsonObject meta
                ? Metadata(meta, schema)
                : Walk(value, shape.Member(name), shape.Declares(name), FieldPath.Of(name)));
        }

        return root;
    }

    public static bool IsUnownedRoot(string name) => name is "apiVersion" or "kind";

    public static bool IsUnownedMetadata(string name) => Unowned.Contains(name);

    private static FieldSet Metadata(JsonObject meta, SchemaNode schema)
    {
        var (set, shape) = (new FieldSet(), new Shape(schema).Member("metadata"));
        foreach (var (name, value) in meta)
        {
            if (!IsUnownedMetadata(name))
                set.Put(PathSteps.Field(name), Walk(value, shape.Member(name), isNamed: true, FieldPath.Of("metadata", name)));
        }

        return set;
    }

    /// <summary>Empty for a keyed list or set without elements: only its elements have owners.</summary>
    private static FieldSet Walk(JsonNode? value, Shape shape, bool isNamed, FieldPath path)
    {
        var set = new FieldSet(isMember: !isNamed);
        switch (value)
        {
            case JsonObject { Count: > 0 } obj when shape.IsMapping:
                foreach (var (name, member) in obj)
                    set.Put(PathSteps.Field(name), Walk(member, shape.Member(name), shape.Declares(name), path.Child(name)));
                break;
            case JsonArray list when shape.MergesElements:
                Elements(list, shape, set, path);
                break;
            default:
                set.Mark();
                break;
        }

        return set;
    }

    private static void Elements(JsonArray list, Shape shape, FieldSet set, FieldPath path)
    {
        var seen = new HashSet<string>(StringComparer.Ordinal);
        foreach (var element in list)
        {
            var step = shape.StepTo(element) ?? throw new FormatException(
                $".{path}: element {seen.Count}: associative list with keys has an element that omits {MissingKey(element, shape.Node!)}");
            if (!seen.Add(step)) throw new FormatException($".{path}: duplicate entries for key {PathSteps.Print(step)}");
            if (shape.IsSet) set.Add(step);
            else set.Put(step, Walk(element, shape.Element, isNamed: false, path.Key(PathSteps.Print(step)[1..^1])));
        }
    }

    private static string MissingKey(JsonNode? element, SchemaNode list) =>
        list.ListKeys.FirstOrDefault(k => element is JsonObject o && o[k] is null && list.Element?.Find(k)?.Default is not null) is { } key
            ? $"key field \"{key}\" (and the defaults of its omitted keys exceed {PathSteps.LongestDefaults} bytes)"
            : $"key field \"{list.ListKeys[0]}\" (and doesn't have default value)";
}
