using System.Reflection;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.ApiExtensions;

namespace MiniKube.ControlPlane.ApiServer.OpenApi;

/// <summary>Schema trees in OpenAPI's form, as definitions that refer to each other by name.</summary>
/// <param name="v3">The form of version 3, else that of version 2.</param>
/// <param name="types">Every resource served.</param>
public sealed class OpenApiSchemas(bool v3, IReadOnlyList<ResourceType> types)
{
    public const string V2RefPrefix = "#/definitions/";
    public const string KindsExtension = "x-kubernetes-group-version-kind";
    public const string DeleteOptions = Meta + "DeleteOptions";
    public const string Patch = Meta + "Patch";
    public const string Status = Meta + "Status";
    public const string WatchEvent = Meta + "WatchEvent";

    private const string Meta = "io.k8s.apimachinery.pkg.apis.meta.v1.";
    private const string RawExtension = "io.k8s.apimachinery.pkg.runtime.RawExtension";
    private const string FieldsV1 = Meta + "FieldsV1";

    private static readonly Dictionary<string, SchemaNode> Records = SchemaRegistry.NamedTypesOf(typeof(ApiTypeAttribute).Assembly)
        .Concat(SchemaRegistry.NamedTypesOf(typeof(ResourceTable).Assembly))
        .Where(t => t.IsDefined(typeof(ApiTypeAttribute), inherit: false))
        .ToDictionary(t => t.GetCustomAttribute<ApiTypeAttribute>()!.Name, t => SchemaRegistry.For(t), StringComparer.Ordinal);

    private readonly Dictionary<string, SchemaNode> _added = Added(types);

    private readonly ILookup<string?, string> _selectable =
        types.SelectMany(t => t.SelectableFields, (t, path) => (t.Schema!.ApiName, Path: path)).ToLookup(f => f.ApiName, f => f.Path);

    /// <summary>The definition that describes a list of a resource.</summary>
    public static string ListName(ResourceType type) => type.Schema!.ApiName + "List";

    /// <summary>All definitions, by name.</summary>
    public JsonObject All() => Reachable(Records.Keys.Concat(_added.Keys));

    /// <summary>The named definitions and all that they refer to.</summary>
    public JsonObject Reachable(IEnumerable<string> names)
    {
        var seen = new HashSet<string>(StringComparer.Ordinal);
        var open = new Stack<string>(names);
        while (open.TryPop(out var name))
        {
            if (!seen.Add(name) || Find(name) is not { } node) continue;
            foreach (var next in node.Fields.SelectMany(Referred)) open.Push(next);
        }

        return Definitions(seen);
    }

    public JsonObject Reference(string name) => new() { ["$ref"] = (v3 ? "#/components/schemas/" : V2RefPrefix) + name };

    /// <summary>Resources that are not built in have no record for their lists.</summary>
    private static Dictionary<string, SchemaNode> Added(IReadOnlyList<ResourceType> types)
    {
        var added = new Dictionary<string, SchemaNode>(StringComparer.Ordinal);
        foreach (var type in types.Where(t => t.Schema!.ApiName is { } name && !Records.ContainsKey(name)))
        {
            added[type.Schema!.ApiName!] = type.Schema;
            added[ListName(type)] = OpenApiSchemaReader.ListOf(type.Schema, ListName(type), type.ListKind);
        }

        return added;
    }

    private SchemaNode? Find(string name) => Records.GetValueOrDefault(name) ?? _added.GetValueOrDefault(name);

    private static IEnumerable<string> Referred(SchemaField field)
    {
        var node = field.Node;
        while (node.Element is { } element) node = element;
        if (node.ApiName is { } name) return [name];
        if (node is { Type: SchemaType.Any, IsStructural: false }) return [RawExtension];
        return node.Fields.SelectMany(Referred);
    }

    private JsonObject Definitions(IEnumerable<string> names) => new(names.Append(RawExtension).Append(Patch)
        .Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal).Select(n => KeyValuePair.Create(n, (JsonNode?)Definition(n))));

    private JsonObject Definition(string name)
    {
        if (Find(name) is not { } node) return WithoutRecord(name);
        if (node.Type != SchemaType.Object) return Scalar(node);
        // Version 2 cannot allow unknown members beside known ones.
        var definition = node.PreservesUnknown && !v3 ? new JsonObject { ["type"] = "object" } : ObjectOf(node);
        if (Kinds(name, node) is { Count: > 0 } kinds) definition[KindsExtension] = kinds;
        if (_selectable.Contains(name))
            definition["x-kubernetes-selectable-fields"] =
                new JsonArray([.. _selectable[name].Select(path => new JsonObject { ["fieldPath"] = path })]);
        return definition;
    }

    /// <summary>The types whose values are JSON of any form, or objects with any members.</summary>
    private static JsonObject WithoutRecord(string name)
    {
        var (isObject, description) = name switch
        {
            UntypedValues.Json => (false, "Any JSON value: an object, an array, a string, a number, a boolean or null."),
            UntypedValues.SchemaOrArray => (false, "A schema, or an array of schemas, which a CustomResourceDefinition does not allow."),
            UntypedValues.SchemaOrBool => (false, "A schema, or true to allow any value, or false to allow none."),
            UntypedValues.SchemaOrStringArray => (false, "A schema, or an array of field names."),
            UntypedValues.SubresourceStatus => (true, "An empty object, whose presence turns on the /status endpoint of a custom resource."),
            FieldsV1 => (true, "A set of fields as a tree. Its keys are f:NAME for a field, k:KEYS, v:VALUE or i:INDEX for an item of a list, and a dot for the value itself."),
            Patch => (true, "The body of a PATCH request. Its Content-Type says whether it is a JSON patch, a merge patch, a strategic merge patch or an apply."),
            RawExtension => (true, "An embedded object whose fields this schema does not describe, and that is kept as it is."),
            _ => (true, null),
        };
        var definition = isObject ? new JsonObject { ["type"] = "object" } : [];
        if (description is not null) definition["description"] = description;
        return definition;
    }

    private JsonObject Scalar(SchemaNode node)
    {
        var definition = node.Type switch
        {
            SchemaType.Quantity when v3 => OneOf("string", "number"),
            SchemaType.IntOrString when v3 => OneOf("integer", "string", format: "int-or-string"),
            _ => Primitive(node),
        };
        if (node.Doc is { } doc) definition["description"] = doc;
        return definition;
    }

    private JsonObject ObjectOf(SchemaNode node)
    {
        var definition = new JsonObject();
        if (node.Doc is { } doc) definition["description"] = doc;
        definition["type"] = "object";
        if (node.Fields.Where(f => f.Required).Select(f => f.Name).ToList() is { Count: > 0 } required)
            definition["required"] = Strings(required);
        if (node.Fields.Count > 0)
            definition["properties"] = new JsonObject(node.Fields.Select(f => KeyValuePair.Create(f.Name, (JsonNode?)Property(f))));
        if (node.MapType is { } map) definition["x-kubernetes-map-type"] = Name(map);
        if (node.PreservesUnknown) definition["x-kubernetes-preserve-unknown-fields"] = true;
        return definition;
    }

    /// <summary>DeleteOptions and WatchEvent belong to every built-in group, whatever else is served.</summary>
    private static JsonArray Kinds(string name, SchemaNode node) => name is DeleteOptions or WatchEvent
        ? new JsonArray(
            [.. ResourceTable.All.Select(r => (r.Group, r.Version))
                .Distinct()
                .Select(gv => Kind(gv.Group, gv.Version, name[Meta.Length..]))])
        : node.Kind is { } kind ? new JsonArray(Kind(kind.Group, kind.Version, kind.Kind)) : [];

    private static JsonObject Kind(string group, string version, string kind) =>
        new() { ["group"] = group, ["kind"] = kind, ["version"] = version };

    private JsonObject Property(SchemaField field)
    {
        if (field.Node.Document is { } written) return OpenApiDocuments.Copy(written, v3);
        var property = Shape(field.Node);
        if (field.Doc is { } doc)
        {
            // Version 3 allows nothing beside a reference; in version 2 clients look through a reference with a description, but not into
            // allOf.
            if (v3 && property["$ref"] is not null) property = new JsonObject { ["allOf"] = new JsonArray(property) };
            property["description"] = doc;
        }

        if (field.Default is { } value && property["$ref"] is null) property["default"] = value.DeepClone();
        if (field.Node.Rules?.Enum is { Count: > 0 } values) property["enum"] = Strings(values);
        if (field.Node.ListKeys.Count > 0) property["x-kubernetes-list-map-keys"] = Strings(field.Node.ListKeys);
        if (field.Node.ListType is { } list) property["x-kubernetes-list-type"] = Name(list);
        if (field.Node.MapType is { } map && map != field.Node.Definition.MapType) property["x-kubernetes-map-type"] = Name(map);
        AddPatchRules(property, field);
        return property;
    }

    private static void AddPatchRules(JsonObject property, SchemaField field)
    {
        if (field.MergeKey is { } key) property["x-kubernetes-patch-merge-key"] = key;
        string?[] strategy = [field.PatchMerges ? "merge" : null, field.PatchReplaces ? "replace" : null,
            field.PatchRetainsKeys ? "retainKeys" : null];
        if (strategy.Any(s => s is not null)) property["x-kubernetes-patch-strategy"] = string.Join(',', strategy.OfType<string>());
    }

    private JsonObject Shape(SchemaNode node) => node.Type switch
    {
        SchemaType.Any => Reference(node.ApiName ?? RawExtension),
        SchemaType.List => new JsonObject { ["type"] = "array", ["items"] = Shape(node.Element!) },
        SchemaType.Map => new JsonObject { ["type"] = "object", ["additionalProperties"] = Shape(node.Element!) },
        _ when node.ApiName is { } name => Reference(name),
        SchemaType.Object => ObjectOf(node),
        _ => Primitive(node),
    };

    private static JsonObject Primitive(SchemaNode node)
    {
        var (type, format) = node.Type switch
        {
            SchemaType.Integer => ("integer", node.Format),
            SchemaType.Number => ("number", node.Format ?? "double"),
            SchemaType.Boolean => ("boolean", null),
            SchemaType.Bytes => ("string", "byte"),
            SchemaType.Time or SchemaType.MicroTime => ("string", "date-time"),
            SchemaType.IntOrString => ("string", "int-or-string"),
            SchemaType.Any => ("object", null),
            _ => ("string", (string?)null),
        };
        var shape = new JsonObject { ["type"] = type };
        if (format is not null) shape["format"] = format;
        return shape;
    }

    private static JsonObject OneOf(string first, string second, string? format = null)
    {
        var shape = new JsonObject { ["oneOf"] = new JsonArray(new JsonObject { ["type"] = first }, new JsonObject { ["type"] = second }) };
        if (format is not null) shape["format"] = format;
        return shape;
    }

    private static string Name<T>(T value)
        where T : struct, Enum => value.ToString().ToLowerInvariant();

    private static JsonArray Strings(IEnumerable<string> values) => new([.. values.Select(v => (JsonNode)v)]);
}
