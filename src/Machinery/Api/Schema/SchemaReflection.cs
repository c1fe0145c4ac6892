using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.ApiExtensions;

namespace MiniKube.Machinery.Api.Schema;

/// <summary>Reads shapes off the records: the only place that knows how CLR types stand for wire types.</summary>
internal static class SchemaReflection
{
    private static readonly Dictionary<Type, (SchemaType Type, string GoName, string? Format)> Scalars = new()
    {
        [typeof(string)] = (SchemaType.String, "string", null),
        [typeof(bool)] = (SchemaType.Boolean, "bool", null),
        [typeof(int)] = (SchemaType.Integer, "int32", "int32"),
        [typeof(long)] = (SchemaType.Integer, "int64", "int64"),
        [typeof(double)] = (SchemaType.Number, "float64", "double"),
        [typeof(float)] = (SchemaType.Number, "float32", "float"),
        [typeof(byte[])] = (SchemaType.Bytes, "[]uint8", "byte"),
        [typeof(Quantity)] = (SchemaType.Quantity, "resource.Quantity", null),
        [typeof(IntOrString)] = (SchemaType.IntOrString, "intstr.IntOrString", "int-or-string"),
        [typeof(Time)] = (SchemaType.Time, "v1.Time", "date-time"),
        [typeof(MicroTime)] = (SchemaType.MicroTime, "v1.MicroTime", "date-time"),
        [typeof(JsonElement)] = (SchemaType.Any, "runtime.RawExtension", null),
        [typeof(JsonNode)] = (SchemaType.Any, "interface {}", null),
        [typeof(JsonObject)] = (SchemaType.Any, "interface {}", null),
    };

    public static SchemaNode Describe(Type type)
    {
        var api = type.GetCustomAttribute<ApiTypeAttribute>();
        if (Scalars.TryGetValue(type, out var scalar))
        {
            return new SchemaNode(scalar.Type, scalar.GoName)
            {
                Format = scalar.Format,
                ApiName = api?.Name,
                Doc = api is null ? null : type.GetCustomAttribute<DocAttribute>()?.Text,
            };
        }

        if (type == typeof(SchemaOrValue)) return SchemaRegistry.For<JSONSchemaProps>().With(n => n.AllowsOtherValues = true);
        if (MapValue(type) == typeof(Quantity))
            return new SchemaNode(SchemaType.Map, "v1.ResourceList", null, () => SchemaRegistry.For(typeof(Quantity)));
        if (MapValue(type) is { } value)
            return new SchemaNode(SchemaType.Map, $"map[string]{SchemaRegistry.For(value).GoName}", null, () => SchemaRegistry.For(value));
        if (ListElement(type) is { } element)
            return new SchemaNode(SchemaType.List, $"[]{SchemaRegistry.For(element).GoName}", null, () => SchemaRegistry.For(element));
        if (!typeof(ApiRecord).IsAssignableFrom(type)) throw new NotSupportedException($"{type} is not a type of the API");
        var kind = type.GetCustomAttribute<ApiKindAttribute>();
        return new SchemaNode(SchemaType.Object, GoNameOf(api?.Name ?? type.Name), () => FieldsOf(type), null)
        {
            ApiName = api?.Name,
            Kind = kind,
            MapType = MapTypeOf(api?.MapType),
            Doc = type.GetCustomAttribute<DocAttribute>()?.Text ?? SharedDocs.OfKind(kind),
        };
    }

    private static IReadOnlyList<SchemaField> FieldsOf(Type record) => [.. RecordShape.Of(record).Members.Select(FieldOf)];

    private static SchemaField FieldOf(MemberShape property, int position)
    {
        var field = property.Find<FieldAttribute>() ?? new FieldAttribute();
        var strategy = field.Strategy?.Split(',') ?? [];
        var node = NodeOf(property, field);
        return new SchemaField
        {
            Name = property.Name,
            Node = node,
            Position = position,
            Number = field.Number,
            Inside = field.Inside,
            Required = field.Required,
            Zero = field.Zero == Zero.ByType ? ZeroOf(property, node.Type, field.Required) : field.Zero,
            MergeKey = field.MergeKey,
            PatchMerges = strategy.Contains("merge"),
            PatchReplaces = strategy.Contains("replace"),
            PatchRetainsKeys = strategy.Contains("retainKeys"),
            Default = property.Find<DefaultAttribute>() is { } value ? JsonNode.Parse(value.Json) : null,
            Doc = property.Find<DocAttribute>()?.Text ?? SharedDocs.OfField(property),
        };
    }

    private static Zero ZeroOf(MemberShape property, SchemaType type, bool required) => (type, required) switch
    {
        (SchemaType.String or SchemaType.List or SchemaType.Map, false) => Zero.Omitted,
        (SchemaType.String, true) => Zero.ByType,
        (SchemaType.Integer or SchemaType.Boolean, true) when property.Find<DefaultAttribute>() is null => Zero.Implied,
        (SchemaType.Object, _) when property.PropertyName == "Status" && property.DeclaringType.IsDefined(typeof(ApiKindAttribute)) =>
            Zero.Implied,
        _ => Zero.Kept,
    };

    /// <summary>The member's type, with what the member says about its values.</summary>
    private static SchemaNode NodeOf(MemberShape property, FieldAttribute field)
    {
        var node = SchemaRegistry.For(Nullable.GetUnderlyingType(property.Type) ?? property.Type);
        if (property.Find<EnumAttribute>() is { } closed)
            node = node.With(n => n.Rules = new ValueRules { Enum = closed.Values });
        if (field.As is { } name) node = Named(node, name);
        if (field is { List: null, Map: null }) return node;
        return node.With(n =>
        {
            n.ListType = field.List switch { null => null, "set" => ListType.Set, "map" => ListType.Map, _ => ListType.Atomic };
            n.ListKeys = field.Keys ?? [];
            n.MapType = MapTypeOf(field.Map) ?? n.MapType;
        });
    }

    // The name that a list or map is given is that of its elements.
    private static SchemaNode Named(SchemaNode node, string name) => node.Element is { } element
        ? new SchemaNode(node.Type, node.GoName, null, () => Named(element, name))
        : node.With(n => n.ApiName = name);

    private static MapType? MapTypeOf(string? name) => name switch { null => null, "atomic" => MapType.Atomic, _ => MapType.Granular };

    // io.k8s.api.core.v1.PodSpec is v1.PodSpec in messages.
    private static string GoNameOf(string apiName)
    {
        var parts = apiName.Split('.');
        return parts.Length < 2 ? apiName : $"{parts[^2]}.{parts[^1]}";
    }

    private static Type? ListElement(Type type) => Argument(type, typeof(IReadOnlyList<>), 0);

    private static Type? MapValue(Type type) => Argument(type, typeof(IReadOnlyDictionary<,>), 1);

    private static Type? Argument(Type type, Type definition, int index) =>
        type.IsGenericType && type.GetGenericTypeDefinition() == definition ? type.GetGenericArguments()[index] : null;
}
