using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MiniKube.Machinery.Api.Schema;

/// <summary>Whether JSON values are of the type that a structural schema demands.</summary>
internal static class ValueTypes
{
    /// <summary>
    /// Null where the value fits; else the type or format it should have, and the type that it has or the text that is not of the format.
    /// </summary>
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
            _ => kind == JsonValueKind.String,
        };
        if (!fits) return (schema.GoName, NameOf(value, kind));
        if (schema.Format is not { } format) return null;
        if (kind == JsonValueKind.Number) return IsInRange(value, format) ? null : (format, value.ToJsonString());
        if (kind != JsonValueKind.String) return null; // the parts of anyOf have no type
        var text = value.GetValue<string>();
        return ValueFormats.Fits(text, format) ? null : (format, text);
    }

    /// <summary>The number of steps that <see cref="Mismatch"/> needs to check the format of a string.</summary>
    public static int StepsOfFormat(JsonNode? value, SchemaNode schema) =>
        schema is { IsStructural: true, Format: not null } && value?.GetValueKind() == JsonValueKind.String
            ? value.GetValue<string>().Length / 8
            : 0;

    /// <summary>The number as it stands in the document; null for numbers that are beyond all bounds.</summary>
    public static decimal? Number(JsonNode value) =>
        decimal.TryParse(value.ToJsonString(), NumberStyles.Float, CultureInfo.InvariantCulture, out var number) ? number : null;

    /// <summary>A client that decodes a list into such a type fails on the whole list if one value does not fit.</summary>
    private static bool IsInRange(JsonNode number, string format) => format switch
    {
        "int32" => Number(number) is >= int.MinValue and <= int.MaxValue,
        "float" => float.IsFinite(float.Parse(number.ToJsonString(), CultureInfo.InvariantCulture)),
        _ => true,
    };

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
