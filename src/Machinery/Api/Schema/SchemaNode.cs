using System.Collections.Frozen;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MiniKube.Machinery.Api.Schema;

/// <summary>How apply merges a list.</summary>
public enum ListType
{
    /// <summary>The whole list has one owner.</summary>
    Atomic,

    /// <summary>Each scalar element has its owner.</summary>
    Set,

    /// <summary>Elements are objects told apart by <see cref="SchemaNode.ListKeys"/>.</summary>
    Map,
}

/// <summary>How apply merges an object or a map.</summary>
public enum MapType
{
    /// <summary>Each member has its owner.</summary>
    Granular,

    /// <summary>The whole value has one owner.</summary>
    Atomic,
}

/// <summary>The shape of a value. Trees of nodes come from the wire records (<see cref="SchemaRegistry"/>) or from an OpenAPI document
/// (<see cref="OpenApiSchemaReader"/>); what walks them does not know which. Immutable, thread-safe, and possibly recursive: what is below
/// a node is resolved when it is first asked for.</summary>
public sealed class SchemaNode
{
    private readonly Content? _content;
    private SchemaNode? _definition;
    private long _defaultValues = -1;

    /// <summary>A value without anything below it.</summary>
    internal SchemaNode(SchemaType type, string goName) => (Type, GoName) = (type, goName);

    /// <param name="fields">The members of an object.</param>
    /// <param name="element">What the values of a map or the elements of a list are.</param>
    internal SchemaNode(SchemaType type, string goName, Func<IReadOnlyList<SchemaField>>? fields, Func<SchemaNode>? element)
        : this(type, goName) => _content = new Content(fields, element);

    /// <summary>Any value at all, where a structural schema leaves open what there may be.</summary>
    internal static SchemaNode Open { get; } = new(SchemaType.Any, "object") { IsStructural = true, IsNullable = true };

    public SchemaType Type { get; }

    /// <summary>The type's name in error messages: <c>v1.PodSpec</c>, <c>[]v1.Container</c>, <c>int32</c>.</summary>
    public string GoName { get; }

    /// <summary>
    /// The name in OpenAPI, <c>io.k8s.api.core.v1.PodSpec</c>; null for types that have none, and are written out where they are used.
    /// </summary>
    public string? ApiName { get; internal set; }

    /// <summary>OpenAPI's format: <c>int32</c>, <c>int64</c>, <c>double</c>, <c>byte</c>, <c>date-time</c>, <c>int-or-string</c>.</summary>
    public string? Format { get; internal init; }

    /// <summary>Group, version and kind, where the type is a top-level object.</summary>
    public ApiKindAttribute? Kind { get; internal init; }

    public string? Doc { get; internal init; }

    /// <summary>Null where the schema says nothing, which means granular.</summary>
    public MapType? MapType { get; internal set; }

    /// <summary>Null where the schema says nothing, which means atomic.</summary>
    public ListType? ListType { get; internal set; }

    /// <summary>The members that together identify an element of a list that merges as a map.</summary>
    public IReadOnlyList<string> ListKeys { get; internal set; } = [];

    /// <summary>What values must fulfil beyond their type; null where any value of the type may stand.</summary>
    public ValueRules? Rules { get; internal set; }

    /// <summary>The constraints of a structural schema on members that <see cref="Fields"/> omits or describes as records. Used
    /// only for validation.</summary>
    public SchemaNode? Restrictions { get; internal init; }

    /// <summary>The type without what the place that uses it says about its values.</summary>
    public SchemaNode Definition => _definition ?? this;

    /// <summary>The node comes from a structural schema, whose objects are kept as they were sent: a value of another type, and a null that
    /// may not be there, are found by validation. Records accept only what can be read into them.</summary>
    public bool IsStructural { get; internal init; }

    /// <summary>The object is a resource inside another one (<c>x-kubernetes-embedded-resource</c>).</summary>
    public bool IsEmbeddedResource { get; internal init; }

    /// <summary>Null is a value.</summary>
    public bool IsNullable { get; internal init; }

    /// <summary>The default in a structural schema. In a list or a map, it replaces a null that is not allowed.</summary>
    public JsonNode? Default { get; init; }

    /// <summary>Members that the schema does not know are kept.</summary>
    public bool PreservesUnknown { get; internal init; }

    /// <summary>Where the object can stand, another value can too. It is kept as it is.</summary>
    public bool AllowsOtherValues { get; internal set; }

    /// <summary>The OpenAPI document that the node was read from; null for records.</summary>
    public JsonElement? Document { get; internal init; }

    /// <summary>In the order of the declaration; empty unless <see cref="SchemaType.Object"/>.</summary>
    public IReadOnlyList<SchemaField> Fields => _content?.Fields ?? [];

    /// <summary>The same as <see cref="Fields"/>, for code that visits every value of an object.</summary>
    internal ReadOnlySpan<SchemaField> FieldSpan => _content?.Fields;

    /// <summary>The members of a record that are written even if they have no value.</summary>
    internal SchemaField[] ImpliedFields => _content?.Implied ?? [];

    /// <summary>The members that have a default, or contain one that has.</summary>
    internal SchemaField[] DefaultedFields => _content?.Defaulted ?? [];

    /// <summary>Of a list's elements or a map's values; null for other types.</summary>
    public SchemaNode? Element => _content?.Element;

    /// <summary>Whether defaulting can find anything to do at or below a value of this type.</summary>
    public bool HasDefaults => _content?.HasDefaults == true;

    /// <summary>An estimate of the largest factor by which the defaults of a structural schema multiply the values of an object.</summary>
    public long DefaultGrowth => field > 0 ? field : field = 1 + Defaulter.GrowthOf(this);

    /// <summary>The number of values that the defaults of a structural schema can add to an object regardless of its size.</summary>
    public long DefaultValues => _defaultValues >= 0 ? _defaultValues : _defaultValues = Defaulter.UnrepeatedValuesOf(this);

    /// <summary>Object, map or list: it has something below it.</summary>
    public bool IsContainer => Shape is SchemaType.Object or SchemaType.Map or SchemaType.List;

    /// <summary>The type, or for a schema without one, the type that its items or properties apply to.</summary>
    public SchemaType Shape => Type != SchemaType.Any ? Type
        : Element is not null ? SchemaType.List
        : Fields.Count > 0 ? SchemaType.Object : Type;

    public SchemaField? Find(string name) => _content is not null && _content.ByName.TryGetValue(name, out var field) ? field : null;

    public SchemaField? Find(ReadOnlySpan<char> name) =>
        _content is not null && _content.ByName.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(name, out var field) ? field : null;

    public override string ToString() => GoName;

    /// <summary>The same type with properties of its own, for the place where a field uses it.</summary>
    internal SchemaNode With(Action<SchemaNode> change)
    {
        var copy = (SchemaNode)MemberwiseClone();
        copy._definition = Definition;
        change(copy);
        return copy;
    }

    /// <summary>The children of a type, shared by all its uses. Only one thread resolves the fields and the element,
    /// because that parses their defaults, which can be large.</summary>
    private sealed class Content(Func<IReadOnlyList<SchemaField>>? fields, Func<SchemaNode>? element)
    {
        private SchemaField[]? _fields;
        private FrozenDictionary<string, SchemaField>? _byName;
        private SchemaNode? _element;
        private object? _gate;
        private volatile DefaultsBelow _defaults;

        public SchemaField[] Fields =>
            fields is null ? [] : _fields ?? LazyInitializer.EnsureInitialized(ref _fields, ref _gate, ReadFields);

        public FrozenDictionary<string, SchemaField> ByName => _byName ??= Fields.ToFrozenDictionary(f => f.Name, StringComparer.Ordinal);

        public SchemaField[] Implied => field ??= [.. Fields.Where(f => f.Zero is Zero.Implied or Zero.Null or Zero.ByType)];

        public SchemaField[] Defaulted => field ??= [.. Fields.Where(f => f.Default is not null || f.Node.HasDefaults)];

        public SchemaNode? Element =>
            element is null ? null : _element ?? LazyInitializer.EnsureInitialized(ref _element, ref _gate, element);

        public bool HasDefaults
        {
            get
            {
                if (_defaults == DefaultsBelow.Unknown)
                    _defaults = Reaches(c => c.Element?.Default is not null || c.Fields.Any(f => f.Default is not null))
                        ? DefaultsBelow.Some
                        : DefaultsBelow.None;
                return _defaults == DefaultsBelow.Some;
            }
        }

        private SchemaField[] ReadFields() => [.. fields!()];

        private bool Reaches(Func<Content, bool> found)
        {
            var seen = new HashSet<Content> { this };
            var open = new Stack<Content>(seen);
            while (open.TryPop(out var content))
            {
                if (found(content)) return true;
                foreach (var next in content.Fields.Select(f => f.Node).Append(content.Element))
                {
                    if (next?._content is { } below && seen.Add(below)) open.Push(below);
                }
            }

            return false;
        }
    }

    private enum DefaultsBelow
    {
        Unknown,
        None,
        Some,
    }
}
