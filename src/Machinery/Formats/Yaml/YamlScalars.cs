using System.Buffers.Text;
using System.Globalization;
using System.Text;
using System.Text.Json;

namespace MiniKube.Machinery.Formats.Yaml;

/// <summary>Which JSON value a YAML scalar is: quoted ones are strings, plain ones are what they look like.</summary>
public static class YamlScalars
{
    /// <summary>Whether a string must be quoted to stay one.</summary>
    public static bool LooksTyped(string text) => text == "<<" || ResolvePlain(text) is not string;

    /// <returns>Null, a <c>bool</c>, an <c>Int128</c>, a <c>double</c> or a <c>string</c>. Timestamps are strings.</returns>
    /// <exception cref="DecodeException">The text does not fit the tag.</exception>
    internal static object? Resolve(string text, string? tag, bool isPlain)
    {
        if (tag is null) return isPlain ? ResolvePlain(text) : text;
        var wanted = tag.StartsWith(YamlProperties.CoreTags, StringComparison.Ordinal) ? tag[YamlProperties.CoreTags.Length..] : "";
        if (wanted == "binary") return FromBinary(text);
        if (wanted is not ("null" or "bool" or "int" or "float")) return text;
        var value = ResolvePlain(text);
        var found = value switch { null => "null", bool => "bool", Int128 => "int", double => "float", _ => "str" };
        if (value is Int128 number && wanted == "float") return (double)number;
        return found == wanted ? value : throw YamlDocuments.Fault($"cannot decode !!{found} `{text}` as a !!{wanted}");
    }

    internal static void WriteValue(Utf8JsonWriter writer, object? value)
    {
        switch (value)
        {
            case string text: writer.WriteStringValue(text); break;
            case bool flag: writer.WriteBooleanValue(flag); break;
            case Int128 number: writer.WriteNumberValue((decimal)number); break;
            case double real when double.IsFinite(real): writer.WriteRawValue(SortedJson.Number(real)); break;
            case double real:
                var name = double.IsNaN(real) ? "NaN" : real > 0 ? "+Inf" : "-Inf";
                throw new DecodeException($"{YamlDocuments.ErrorPrefix}json: unsupported value: {name}", isSyntax: true);
            default: writer.WriteNullValue(); break;
        }
    }

    /// <summary>A key as JSON has it: <c>on</c> is "true" and <c>0644</c> is "420". As in Kubernetes, fractions have 32 bits.</summary>
    internal static string KeyText(object key) => key switch
    {
        bool flag => flag ? "true" : "false",
        double real when double.IsNaN(real) => ".nan",
        double real when float.IsInfinity((float)real) => real > 0 ? ".inf" : "-.inf",
        double real => DoubleText.General(double.Parse(((float)real).ToString(CultureInfo.InvariantCulture), CultureInfo.InvariantCulture)),
        _ => Convert.ToString(key, CultureInfo.InvariantCulture)!,
    };

    private static object? ResolvePlain(string text) =>
        IsNull(text) ? null : AsBoolean(text) ?? (object?)AsInteger(text) ?? (object?)AsFloat(text) ?? text;

    private static string FromBinary(string text) => Base64.IsValid(text)
        ? Encoding.UTF8.GetString(Convert.FromBase64String(text))
        : throw YamlDocuments.Fault("!!binary value contains invalid base64 data");

    private static bool IsNull(string text) => text is "" or "~" or "null" or "Null" or "NULL";

    private static bool? AsBoolean(string text) => text switch
    {
        "true" or "True" or "TRUE" or "yes" or "Yes" or "YES" or "on" or "On" or "ON" or "y" or "Y" => true,
        "false" or "False" or "FALSE" or "no" or "No" or "NO" or "off" or "Off" or "OFF" or "n" or "N" => false,
        _ => null,
    };

    private static Int128? AsInteger(string text)
    {
        if (text.StartsWith('_')) return null;
        var digits = text.Replace("_", "", StringComparison.Ordinal);
        var negative = digits.StartsWith('-');
        if (negative || digits.StartsWith('+')) digits = digits[1..];
        if (digits.Length == 0 || !char.IsAsciiDigit(digits[0])) return null;
        if (Magnitude(digits) is not { } magnitude) return null;
        var value = negative ? -(Int128)magnitude : magnitude;
        return value >= long.MinValue ? value : null;
    }

    private static ulong? Magnitude(string digits)
    {
        if (digits.StartsWith("0x", StringComparison.OrdinalIgnoreCase))
            return ulong.TryParse(digits.AsSpan(2), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var hex) ? hex : null;
        if (digits.StartsWith("0b", StringComparison.OrdinalIgnoreCase))
            return ulong.TryParse(digits.AsSpan(2), NumberStyles.AllowBinarySpecifier, CultureInfo.InvariantCulture, out var bits)
                ? bits
                : null;
        if (digits is ['0', _, ..]) return Octal(digits is [_, 'o' or 'O', _, ..] ? digits[2..] : digits);
        return ulong.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var value) ? value : null;
    }

    private static ulong? Octal(string digits)
    {
        ulong value = 0;
        foreach (var c in digits)
        {
            if (c is < '0' or > '7' || value > ulong.MaxValue / 8) return null;
            value = (value * 8) + (uint)(c - '0');
        }

        return value;
    }

    private static double? AsFloat(string text)
    {
        if (text.Length == 0 || !(char.IsAsciiDigit(text[0]) || text[0] is '-' or '+' or '.')) return null;
        if (text is ".nan" or ".NaN" or ".NAN") return double.NaN;
        if ((text[0] is '-' or '+' ? text[1..] : text) is ".inf" or ".Inf" or ".INF")
            return text[0] == '-' ? double.NegativeInfinity : double.PositiveInfinity;
        if (text[0] != '.') text = text.Replace("_", "", StringComparison.Ordinal);
        if (!text.All(c => char.IsAsciiDigit(c) || c is '.' or '-' or '+' or 'e' or 'E')) return null;
        const NumberStyles Style = NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent;
        return double.TryParse(text, Style, CultureInfo.InvariantCulture, out var value) && double.IsFinite(value) ? value : null;
    }
}
