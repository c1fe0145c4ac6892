using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MiniKube.Machinery.Api.Schema;

/// <summary>Whether JSON values are of the type that a structural schema demands.</summary>
internal static class ValueTypes
{
    /// <summary>Null where the value fits; else the type or format that it should have, and the one that it has.</summary>
    public static (string Expected, string Found)? Mismatch(JsonNode? value, SchemaNode schema)
    {
        if (value is null) return schema.IsNullable || schema.Type == SchemaType.Any ? null : (schema.GoName, "null");
        var kind = value.GetValueKind();
        var fits = schema.Type switch
        {
            SchemaType.Any => true,
            SchemaType.Object or SchemaType.Map => kind == JsonValueKind.Object,
            SchemaType.List => kind == JsonValueKind.Array,
            SchemaType.Boolean => kind is JsonValueKind.True or JsonValueKind.False,
            SchemaType.Number => kind == JsonValueKind.Number,
            SchemaType.Integer => IsInteger(value, kind),
            SchemaType.IntOrString => kind == JsonValueKind.String || IsInteger(value, kind),
            _ => kind == JsonValueKind.String || (kind == JsonValueKind.Array && FormatOf(schema) is not null), // as in Kubernetes
        };
        // Kubernetes compares a format with the Go type of the value, unless that is a string or a list.
        if (kind is not (JsonValueKind.String or JsonValueKind.Array) && (!fits || schema.Type == SchemaType.Any)
            && FormatOf(schema) is { } format)
        {
            return (format, kind != JsonValueKind.Number ? "" : IsInteger(value, kind) ? "int64" : "float64");
        }

        return fits ? null : (schema.GoName, NameOf(value, kind));
    }

    /// <summary>Null unless the schema has a format that is known for its type.</summary>
    public static string? FormatOf(SchemaNode schema) => (schema.Type, schema.Format) switch
    {
        (SchemaType.Integer, "int32" or "int64") or (SchemaType.Number, "float" or "double") => schema.Format,
        (SchemaType.String or SchemaType.IntOrString or SchemaType.Any, { } format) when ValueFormats.IsKnown(format) => format,
        _ => null,
    };

    /// <summary>The number of steps that it takes to check the format of a string.</summary>
    public static int StepsOfFormat(JsonNode? value, SchemaNode schema) =>
        schema is { IsStructural: true, Format: not null } && value?.GetValueKind() == JsonValueKind.String
            ? value.GetValue<string>().Length / 8
            : 0;

    /// <summary>The number as it stands in the document; null for numbers that are beyond all bounds.</summary>
    public static decimal? Number(JsonNode value) =>
        decimal.TryParse(value.ToJsonString(), NumberStyles.Float, CultureInfo.InvariantCulture, out var number) ? number : null;

    /// <summary>A client that decodes a list into such a type fails on the whole list if one value does not fit.</summary>
    /// <returns>Null if the number fits the type and format of the schema.</returns>
    public static string? RangeComplaint(JsonNode number, SchemaNode schema)
    {
        var format = FormatOf(schema);
        var fits = format == "float" ? float.IsFinite(float.Parse(number.ToJsonString(), CultureInfo.InvariantCulture))
            : schema.Type != SchemaType.Integer
            || (IsInteger(number, JsonValueKind.Number) && (format != "int32" || Number(number) is >= int.MinValue and <= int.MaxValue));
        return fits ? null
            : $"Checked value must be of type {schema.GoName} {(format is null ? "(default format)" : $"with format {format}")}";
    }

    /// <summary>Checks the range as a decimal, and the fraction as a double, because a decimal rounds <c>1e-30</c> to zero.</summary>
    private static bool IsInteger(JsonNode value, JsonValueKind kind) => kind == JsonValueKind.Number
        && Number(value) is >= long.MinValue and <= long.MaxValue
        && double.IsInteger(double.Parse(value.ToJsonString(), CultureInfo.InvariantCulture));

    private static string NameOf(JsonNode value, JsonValueKind kind) => kind switch
    {
        JsonValueKind.Object => "object",
        JsonValueKind.Array => "array",
        JsonValueKind.String => "string",
        JsonValueKind.Number => IsInteger(value, kind) ? "integer" : "number",
        _ => "boolean",
    };
}
