using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Patterns;
using MiniKube.Machinery.Formats;

namespace MiniKube.Machinery.Api.Schema;

/// <summary>Builds the schema tree of a kind from an OpenAPI v3 document: the structural schema of a CustomResourceDefinition. Anything in
/// the document that is not of the type it should have counts as absent: whether a schema is well-formed is checked where it comes
/// in.</summary>
public sealed class OpenApiSchemaReader
{
    private static readonly SchemaField[] OfEveryObject = OfObject(isEmbedded: false);
    private static readonly SchemaField[] OfEveryEmbedded = OfObject(isEmbedded: true);
    private static readonly SchemaField ListMetadata =
        new() { Name = "metadata", Node = SchemaRegistry.For<ListMeta>(), Doc = SharedDocs.ListMetadata };

    private readonly PatternSet _patterns;

    private OpenApiSchemaReader(PatternSet patterns) => _patterns = patterns;

    /// <param name="document">What is below <c>openAPIV3Schema</c>. It has to outlive the tree, which is read as it is used.</param>
    /// <param name="apiName">The name of the kind's definition in OpenAPI.</param>
    /// <param name="patterns">Those of the document, if they have been prepared.</param>
    public static SchemaNode ReadKind(JsonElement document, ApiKindAttribute kind, string apiName, PatternSet? patterns = null) =>
        new OpenApiSchemaReader(patterns ?? new PatternSet()).ReadRoot(document, kind, apiName);

    private SchemaNode ReadRoot(JsonElement document, ApiKindAttribute kind, string apiName) =>
        new(SchemaType.Object, $"{kind.Version}.{kind.Kind}",
            () => [.. OfEveryObject, .. FieldsOf(document, name => !IsOfEveryObject(name))], null)
        {
            ApiName = apiName,
            Kind = kind,
            Document = document,
            Doc = Text(document, "description"),
            IsStructural = true,
            PreservesUnknown = Flag(document, "x-kubernetes-preserve-unknown-fields"),
            Rules = RulesOf(document),
            Restrictions = RestrictionsOf(document, IsOfEveryObject),
        };

    /// <summary>The schema of a kind whose record has no members for <c>apiVersion</c> and <c>kind</c>.</summary>
    public static SchemaNode KindOf(SchemaNode record, ApiKindAttribute kind, string apiName) =>
        new(SchemaType.Object, $"{kind.Version}.{kind.Kind}", () => [.. OfEveryObject[..2], .. record.Fields], null)
        {
            ApiName = apiName,
            Kind = kind,
            Doc = record.Doc,
        };

    /// <summary>The schema of a list of such a kind.</summary>
    public static SchemaNode ListOf(SchemaNode item, string apiName, string listKind)
    {
        var items = new SchemaNode(SchemaType.List, $"[]{item.GoName}", null, () => item);
        var kind = new ApiKindAttribute(item.Kind!.Group, item.Kind.Version, listKind);
        return new SchemaNode(SchemaType.Object, $"{kind.Version}.{listKind}",
            () => [.. OfEveryObject[..2], new() { Name = "items", Node = items, Required = true, Doc = SharedDocs.Items }, ListMetadata],
            null)
        {
            ApiName = apiName,
            Kind = kind,
            Doc = SharedDocs.ListOf(item.Kind.Kind),
        };
    }

    private static SchemaField[] OfObject(bool isEmbedded) =>
    [
        new() { Name = "apiVersion", Node = SchemaRegistry.For<string>(), Required = isEmbedded, Doc = SharedDocs.ApiVersion },
        new() { Name = "kind", Node = SchemaRegistry.For<string>(), Required = isEmbedded, Doc = SharedDocs.Kind },
        new() { Name = "metadata", Node = SchemaRegistry.For<ObjectMeta>(), Doc = SharedDocs.Metadata },
    ];

    /// <summary>The additional constraints that a schema puts on the keys of a map, or on apiVersion, kind and metadata.</summary>
    private SchemaNode RestrictionsOf(JsonElement schema, Func<string, bool> includes) =>
        new(SchemaType.Any, "object", () => FieldsOf(schema, includes), null) { IsStructural = true };

    private SchemaNode Read(JsonElement schema) => Read(schema, isInPreservedList: false);

    /// <param name="isInPreservedList">A list that preserves unknown fields does so for its elements.</param>
    private SchemaNode Read(JsonElement schema, bool isInPreservedList)
    {
        var preserves = isInPreservedList || Flag(schema, "x-kubernetes-preserve-unknown-fields");
        var type = TypeOf(schema);
        var isEmbedded = Flag(schema, "x-kubernetes-embedded-resource");
        IReadOnlyList<SchemaField> Fields() => type == SchemaType.Map ? []
            : isEmbedded ? [.. OfEveryEmbedded, .. FieldsOf(schema, name => !IsOfEveryObject(name))]
            : FieldsOf(schema, _ => true);
        return new SchemaNode(type, NameOf(type), Fields, ElementsOf(schema, type, preserves))
        {
            Document = schema,
            Doc = Text(schema, "description"),
            Default = DefaultOf(schema),
            Format = Text(schema, "format"),
            IsStructural = true,
            IsEmbeddedResource = isEmbedded,
            IsNullable = Flag(schema, "nullable"),
            PreservesUnknown = preserves || (type == SchemaType.Object && Flag(schema, "additionalProperties")),
            Rules = RulesOf(schema),
            Restrictions = isEmbedded ? RestrictionsOf(schema, IsOfEveryObject)
                : type == SchemaType.Map && Member(schema, "required") is not null ? RestrictionsOf(schema, _ => true)
                : type == SchemaType.Any && Member(schema, "additionalProperties") is { ValueKind: JsonValueKind.Object } values
                    ? new SchemaNode(SchemaType.Map, "object", null, () => Read(values))
                : null,
            MapType = Text(schema, "x-kubernetes-map-type") switch { null => null, "atomic" => MapType.Atomic, _ => MapType.Granular },
            ListType = Text(schema, "x-kubernetes-list-type") switch
            {
                null => null,
                "set" => ListType.Set,
                "map" => ListType.Map,
                _ => ListType.Atomic
            },
            ListKeys = Strings(schema, "x-kubernetes-list-map-keys"),
        };
    }

    private static JsonNode? DefaultOf(JsonElement schema) =>
        Member(schema, "default") is { } value ? JsonTree.Parse(JsonMarshal.GetRawUtf8Value(value)) : null;

    private Func<SchemaNode>? ElementsOf(JsonElement schema, SchemaType type, bool preserves)
    {
        // The parts of allOf, anyOf, oneOf and not say nothing of the type, but they can restrict the elements of a list.
        var below = Member(schema, type == SchemaType.Map ? "additionalProperties" : "items");
        if (below is { ValueKind: JsonValueKind.Object } element && type is SchemaType.List or SchemaType.Map or SchemaType.Any)
            return () => Read(element, preserves && type != SchemaType.Map);
        return type is SchemaType.List or SchemaType.Map ? () => SchemaNode.Open : null;
    }

    private static SchemaType TypeOf(JsonElement schema)
    {
        if (Flag(schema, "x-kubernetes-int-or-string")) return SchemaType.IntOrString;
        return Text(schema, "type") switch
        {
            "object" => Member(schema, "additionalProperties") is not null && Member(schema, "properties") is null
                ? SchemaType.Map
                : SchemaType.Object,
            "array" => SchemaType.List,
            "string" => SchemaType.String,
            "integer" => SchemaType.Integer,
            "number" => SchemaType.Number,
            "boolean" => SchemaType.Boolean,
            _ => SchemaType.Any,
        };
    }

    private static string NameOf(SchemaType type) => type switch
    {
        SchemaType.Map => "object",
        SchemaType.List => "array",
        SchemaType.IntOrString => "integer,string",
        _ => type.ToString().ToLowerInvariant(),
    };

    private List<SchemaField> FieldsOf(JsonElement schema, Func<string, bool> includes)
    {
        var required = Strings(schema, "required").Where(includes).Distinct().Index().ToDictionary(r => r.Item, r => r.Index);
        var fields = new List<SchemaField>();
        var names = new HashSet<string>(StringComparer.Ordinal);
        if (Member(schema, "properties") is { ValueKind: JsonValueKind.Object } properties)
        {
            foreach (var property in properties.EnumerateObject())
            {
                if (!includes(property.Name) || !names.Add(property.Name)) continue;
                var node = Read(property.Value);
                fields.Add(new SchemaField
                {
                    Name = property.Name,
                    Node = node,
                    Required = required.Remove(property.Name, out var position),
                    Position = position,
                    Default = node.Default,
                    Doc = Text(property.Value, "description"),
                });
            }
        }

        fields.AddRange(
            required.Select(r => new SchemaField { Name = r.Key, Node = SchemaNode.Open, Required = true, Position = r.Value }));
        return fields;
    }

    private static bool IsOfEveryObject(string name) => name is "apiVersion" or "kind" or "metadata";

    private ValueRules? RulesOf(JsonElement schema)
    {
        var rules = new ValueRules
        {
            TypedEnum = Member(schema, "enum") is { ValueKind: JsonValueKind.Array } typed
                ? [.. typed.EnumerateArray().Select(v => ValueChecks.EnumKey(JsonTree.Parse(JsonMarshal.GetRawUtf8Value(v))))]
                : null,
            Enum = Member(schema, "enum") is { ValueKind: JsonValueKind.Array } values
                ? [.. values.EnumerateArray().Select(v => v.ValueKind == JsonValueKind.String ? v.GetString()! : v.GetRawText())]
                : null,
            Minimum = Number(schema, "minimum"),
            ExclusiveMinimum = Flag(schema, "exclusiveMinimum"),
            Maximum = Number(schema, "maximum"),
            ExclusiveMaximum = Flag(schema, "exclusiveMaximum"),
            MultipleOf = Member(schema, "multipleOf") is { ValueKind: JsonValueKind.Number } factor && factor.TryGetDecimal(out var exact)
                ? exact
                : null,
            MinLength = Count(schema, "minLength"),
            MaxLength = Count(schema, "maxLength"),
            Pattern = Text(schema, "pattern") is { Length: > 0 } pattern ? _patterns.Get(pattern) : null,
            MinItems = Count(schema, "minItems"),
            MaxItems = Count(schema, "maxItems"),
            UniqueItems = Flag(schema, "uniqueItems"),
            MinProperties = Count(schema, "minProperties"),
            MaxProperties = Member(schema, "additionalProperties")?.ValueKind == JsonValueKind.False ? 0 : Count(schema, "maxProperties"),
            AllOf = Schemas(schema, "allOf"),
            AnyOf = Schemas(schema, "anyOf"),
            OneOf = Schemas(schema, "oneOf"),
            Not = Member(schema, "not") is { ValueKind: JsonValueKind.Object } not ? Read(not) : null,
        };
        return rules == ValueRules.None ? null : rules;
    }

    private IReadOnlyList<SchemaNode> Schemas(JsonElement schema, string name) =>
        Member(schema, name) is { ValueKind: JsonValueKind.Array } list && list.GetArrayLength() > 0
            ? [.. list.EnumerateArray().Select(Read)]
            : ValueRules.None.AllOf;

    private static JsonElement? Member(JsonElement schema, string name) =>
        schema.ValueKind == JsonValueKind.Object && schema.TryGetProperty(name, out var value) ? value : null;

    private static string? Text(JsonElement schema, string name) =>
        Member(schema, name) is { ValueKind: JsonValueKind.String } value ? value.GetString() : null;

    private static bool Flag(JsonElement schema, string name) => Member(schema, name)?.ValueKind == JsonValueKind.True;

    private static double? Number(JsonElement schema, string name) =>
        Member(schema, name) is { ValueKind: JsonValueKind.Number } value && value.TryGetDouble(out var number) ? number : null;

    private static long? Count(JsonElement schema, string name) =>
        Member(schema, name) is { ValueKind: JsonValueKind.Number } value && value.TryGetInt64(out var count) ? count : null;

    private static string[] Strings(JsonElement schema, string name) =>
        Member(schema, name) is { ValueKind: JsonValueKind.Array } list
            ? [.. list.EnumerateArray().Where(v => v.ValueKind == JsonValueKind.String).Select(v => v.GetString()!)]
            : [];
}
