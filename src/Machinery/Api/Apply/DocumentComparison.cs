using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Apply;

/// <summary>The fields that a write changed and removed, for tracking their owners. The sets are built from the leaves up, so
/// unchanged fields need no memory.</summary>
/// <param name="Changed">The fields that were added or modified, which the writer now owns.</param>
internal readonly record struct DocumentComparison(FieldSet Changed, FieldSet Removed, SchemaNode Schema)
{
    private static readonly JsonObject Empty = [];
    private static readonly Dictionary<string, List<JsonNode?>> NoElements = [];

    public static DocumentComparison Of(JsonObject before, JsonObject after, SchemaNode schema, bool hasSameSpec = false)
    {
        var found = Members(before, after, new Shape(schema), hasSameSpec ? Level.RootWithoutSpec : Level.Root);
        return new(found.Changed ?? new FieldSet(), found.Removed ?? new FieldSet(), schema);
    }

    /// <summary>The fields of a manager that the write has changed.</summary>
    public FieldSet ChangedOf(FieldSet owned) => Reconcile(owned).Intersect(Changed);

    /// <summary>The fields of a manager that the write has neither changed nor removed.</summary>
    public FieldSet Untouched(FieldSet owned) => Reconcile(owned).Except(Changed).Except(Removed);

    /// <summary>If a CRD has changed a field to atomic, the managers of its subfields own the whole field. This also covers managers
    /// of other versions, but only for the paths that the write changes.</summary>
    public FieldSet Reconcile(FieldSet owned) =>
        Schema.IsStructural ? owned.CollapseAtomic(Changed, new Shape(Schema)).CollapseAtomic(Removed, new Shape(Schema)) : owned;

    private static Difference Members(JsonObject? before, JsonObject? after, Shape shape, Level level)
    {
        var found = default(Difference);
        for (var i = 0; i < before?.Count; i++)
        {
            var (name, value) = before.GetAt(i);
            if (!IsSkipped(name, level)) found.AddField(name, OldMember(name, value, after, shape, level));
        }

        for (var i = 0; i < after?.Count; i++)
        {
            var (name, value) = after.GetAt(i);
            if (before?.ContainsKey(name) == true || IsSkipped(name, level)) continue;
            var member = shape.Member(name);
            var implied = before is not null && value is JsonObject && IsImplied(name, shape, level) ? Empty : null;
            found.AddField(name, value is null && before is null
                ? Difference.Change
                : Member(name, implied, value, member, level, wasThere: before is not null && member.IsRequired));
        }

        return found;
    }

    /// <summary>A member that is written as null is there, too.</summary>
    private static Difference OldMember(string name, JsonNode? value, JsonObject? after, Shape shape, Level level)
    {
        JsonNode? now = null;
        var isThere = after?.TryGetPropertyValue(name, out now) == true;
        var member = shape.Member(name);
        if (value is null && !isThere && shape.Node is { IsStructural: false }) return Difference.Removal;
        if (value is not null && isThere && now is null && member is { MergesElements: false, IsMapping: false }) return Difference.Change;
        return Member(name, value, now, member, level, wasThere: true);
    }

    /// <summary>Whether the member is there, if only empty, wherever the object around it is.</summary>
    private static bool IsImplied(string name, Shape shape, Level level) => shape.Node is { IsStructural: false } node
        && ((IsRoot(level) && name is "spec" or "status") || node.Find(name)?.Zero == Zero.Implied);

    private static bool IsRoot(Level level) => level is Level.Root or Level.RootWithoutSpec;

    private static bool IsSkipped(string name, Level level) => level switch
    {
        Level.Below => false,
        Level.Metadata => FieldSetBuilder.IsUnownedMetadata(name),
        _ => FieldSetBuilder.IsUnownedRoot(name) || (level == Level.RootWithoutSpec && name == "spec"),
    };

    /// <param name="wasThere">The member existed before, if only as null.</param>
    private static Difference Member(string name, JsonNode? before, JsonNode? after, Shape member, Level level, bool wasThere)
    {
        if (!IsRoot(level)) return Compare(before, after, member, wasThere);
        if (name == "metadata") return Members(before as JsonObject, after as JsonObject, member, Level.Metadata);
        // Most writes leave the spec or the status as it is. Further down, this check would visit the same values again and again.
        return JsonNode.DeepEquals(before, after) ? default : Compare(before, after, member, wasThere);
    }

    private static Difference Compare(JsonNode? before, JsonNode? after, Shape shape, bool wasThere = false)
    {
        if (before is null && after is null) return default;
        var hollow = IsHollow(before) && IsHollow(after);
        // An object or list that is added is a field of its own; a list that is always there is only the sum of its elements.
        if (!hollow && shape.IsMapping && before is (null or JsonObject) && after is (null or JsonObject))
            return Members(before as JsonObject, after as JsonObject, shape, Level.Below).Including(before is null, after is null);
        if (!hollow && shape.MergesElements && before is (null or JsonArray) && after is (null or JsonArray))
            return Elements(before as JsonArray, after as JsonArray, shape).Including(before is null && !wasThere, after is null);
        return after is null ? Difference.Removal : JsonNode.DeepEquals(before, after) ? default : Difference.Change;
    }

    private static Difference Elements(JsonArray? before, JsonArray? after, Shape shape)
    {
        var (old, now, found) = (Index(before, shape), Index(after, shape), default(Difference));
        foreach (var (step, elements) in old) found.Add(step, Element(elements, now.GetValueOrDefault(step), shape));
        foreach (var (step, elements) in now)
        {
            if (!old.ContainsKey(step)) found.Add(step, Element(null, elements, shape));
        }

        return found;
    }

    private static Difference Element(List<JsonNode?>? before, List<JsonNode?>? after, Shape shape)
    {
        if (!shape.IsSet && !(before?.Count > 1 || after?.Count > 1)) return Compare(before?[0], after?[0], shape.Element);
        if (after is null) return Difference.Removal;
        return before?.Count == after.Count && before.Zip(after).All(p => JsonNode.DeepEquals(p.First, p.Second))
            ? default
            : Difference.Change;
    }

    private static Dictionary<string, List<JsonNode?>> Index(JsonArray? list, Shape shape)
    {
        if (list is null) return NoElements;
        var index = new Dictionary<string, List<JsonNode?>>(StringComparer.Ordinal);
        for (var i = 0; i < list.Count; i++)
        {
            var step = shape.StepTo(list[i]) ?? $"i:{i}";
            if (!index.TryGetValue(step, out var same)) index[step] = same = new(1);
            same.Add(list[i]);
        }

        return index;
    }

    private static bool IsHollow(JsonNode? node) => node is null or JsonObject { Count: 0 } or JsonArray { Count: 0 };

    private enum Level
    {
        Root,
        RootWithoutSpec,
        Metadata,
        Below,
    }

    /// <summary>The differences at and below one value. Null stands for an empty set.</summary>
    private record struct Difference(FieldSet? Changed, FieldSet? Removed)
    {
        public static Difference Change => new(new FieldSet(isMember: true), null);

        public static Difference Removal => new(null, new FieldSet(isMember: true));

        public void AddField(string name, Difference below)
        {
            if (below is not (null, null)) Add(PathSteps.Field(name), below);
        }

        public void Add(string step, Difference below)
        {
            if (below.Changed is { } changed) (Changed ??= new()).Put(step, changed);
            if (below.Removed is { } removed) (Removed ??= new()).Put(step, removed);
        }

        /// <summary>Adds the value itself to the differences below it.</summary>
        public Difference Including(bool isAdded, bool isRemoved)
        {
            if (isRemoved) (Removed ??= new()).Mark();
            else if (isAdded) (Changed ??= new()).Mark();
            return this;
        }
    }
}
