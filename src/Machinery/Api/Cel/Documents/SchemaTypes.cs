using System.Collections.Concurrent;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Cel.Documents;

/// <summary>The types of the language for a schema. The sizes that it declares, or the size of a request where it declares none, limit what
/// an expression can cost.</summary>
public static class SchemaTypes
{
    /// <summary>The longest time or duration, with quotes.</summary>
    private const long TimeLength = 32;
    private const long DateLength = 12;
    private const long BytesPerCodePoint = 4;

    /// <summary>Schemas that refer to themselves are followed this far when sizes are estimated.</summary>
    private const int Depth = 16;

    private static readonly CelType Number = CelType.Int.WithMaxSize(0);
    private static readonly CelType AnyText = CelType.String.WithMaxSize(ApiLimits.BodyBytes - 2);

    /// <summary>Null where the schema leaves open what there is. Expressions cannot look at such values.</summary>
    /// <param name="name">The name of the type in messages. Those of the fields follow from it.</param>
    public static CelType? TypeOf(SchemaNode schema, string name)
    {
        switch (schema.Type)
        {
            case SchemaType.Boolean:
                return CelType.Bool.WithMaxSize(0);
            case SchemaType.Integer:
                return Number;
            case SchemaType.Number:
                return CelType.Double.WithMaxSize(0);
            case SchemaType.IntOrString:
                return CelType.Dyn.WithMaxSize(schema.Rules?.MaxLength * BytesPerCodePoint ?? ApiLimits.BodyBytes - 2);
            case SchemaType.List:
                return schema.Element is { } element && TypeOf(element, name + ".@idx") is { } elementType
                    ? CelType.List(elementType).WithMaxSize(
                        schema.Rules?.MaxItems ?? (ApiLimits.BodyBytes - 2) / (SmallestJson(element, 0) + 1))
                    : null;
            case SchemaType.Map when schema.Element != SchemaNode.Open:
                return schema.Element is { } value && TypeOf(value, name + ".@elem") is { } valueType
                    ? CelType.Map(CelType.String.WithMaxSize(0), valueType).WithMaxSize(
                        schema.Rules?.MaxProperties ?? (ApiLimits.BodyBytes - 2) / (SmallestJson(value, 0) + 6))
                    : null;
            case SchemaType.Object or SchemaType.Map: // with "additionalProperties: true", an object whose members cannot be seen
                return ObjectType(schema, name);
            case SchemaType.Any:
                return null;
            default:
                return TextType(schema);
        }
    }

    /// <summary>How many such values fit into a request, however deeply they are nested.</summary>
    public static long MostInRequest(SchemaNode schema) => ApiLimits.BodyBytes / (SmallestJson(schema, 0) + 1);

    private static CelType ObjectType(SchemaNode schema, string name)
    {
        name = CelType.LimitName(name); // each field's name starts with it
        return WithCachedFields(name, field => FieldType(schema, field, name));
    }

    private static CelType WithCachedFields(string name, Func<string, CelType?> typeOf)
    {
        var types = new ConcurrentDictionary<string, CelType?>(StringComparer.Ordinal);
        return CelType.Object(name, field => types.GetOrAdd(field, typeOf)).WithMaxSize(0);
    }

    private static CelType? FieldType(SchemaNode schema, string field, string name)
    {
        var original = FieldNames.Unescape(field);
        if (!FieldNames.IsSpelling(field, original) || schema.Find(original) is not { } found) return null;
        if (!schema.IsStructural || found.Node.IsStructural) return TypeOf(found.Node, $"{name}.{field}");

        // Of apiVersion, kind and metadata, rules see what the schema declares, and the names in any case.
        var declared = schema.Restrictions?.Find(original)?.Node ?? SchemaNode.Open;
        return original == "metadata" ? MetadataType(declared, $"{name}.{field}") : TypeOf(declared, name) ?? TypeOf(found.Node, name);
    }

    private static CelType MetadataType(SchemaNode declared, string name) => WithCachedFields("metadata", field =>
        FieldType(declared, field, name) ?? (field is "name" or "generateName" ? AnyText : null));

    private static CelType TextType(SchemaNode schema)
    {
        var length = schema.Rules?.MaxLength;
        return CelDocument.FormatOf(schema) switch
        {
            "date-time" => CelType.Timestamp.WithMaxSize(TimeLength),
            "date" => CelType.Timestamp.WithMaxSize(DateLength),
            "duration" => CelType.Duration.WithMaxSize(TimeLength),
            "byte" => CelType.Bytes.WithMaxSize(length ?? ApiLimits.BodyBytes - 2),
            _ => CelType.String.WithMaxSize(length * BytesPerCodePoint ?? LongestValue(schema) ?? ApiLimits.BodyBytes - 2),
        };
    }

    private static long? LongestValue(SchemaNode schema) =>
        schema.Rules?.Enum is { Count: > 0 } values ? values.Max(v => (long)v.Length) : null;

    /// <summary>The characters that a value takes at least, which limits how many fit into a request.</summary>
    private static long SmallestJson(SchemaNode schema, int depth) => schema.Type switch
    {
        SchemaType.Boolean => 4,
        SchemaType.Integer or SchemaType.Number or SchemaType.IntOrString => 1,
        SchemaType.Object when depth < Depth => 2 + schema.Fields
            .Where(f => f.Required && f.Default is null && f.Node.Type != SchemaType.Any)
            .Sum(f => f.Name.Length + SmallestJson(f.Node, depth + 1) + 4),
        _ => CelDocument.FormatOf(schema) switch { "date-time" => 21, "date" => DateLength, "duration" => 3, _ => 2 },
    };
}
