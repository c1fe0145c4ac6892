using System.Buffers.Text;
using System.Globalization;
using System.Text;
using System.Text.Json;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace MiniKube.Machinery.Api.Schema.Yaml;

/// <summary>Which JSON value a YAML scalar is: quoted ones are strings, plain ones are what they look like.</summary>
public static class YamlScalars
{
    public static void Write(Utf8JsonWriter writer, Scalar scalar)
    {
        var (text, tag) = (scalar.Value, scalar.Tag.IsEmpty ? null : scalar.Tag.Value);
        if (tag == "tag:yaml.org,2002:binary") writer.WriteStringValue(FromBinary(text));
        else if (scalar.Style != ScalarStyle.Plain || tag == "tag:yaml.org,2002:str") writer.WriteStringValue(text);
        else if (IsNull(text)) writer.WriteNullValue();
        else if (AsBoolean(text) is { } flag) writer.WriteBooleanValue(flag);
        else if (AsInteger(text) is { } number) writer.WriteNumberValue((decimal)number);
        else if (AsFloat(text) is { } real) writer.WriteNumberValue(real);
        else writer.WriteStringValue(text);
    }

    /// <summary>Whether a string must be quoted to stay one.</summary>
    public static bool LooksTyped(string text) =>
        IsNull(text) || AsBoolean(text) is not null || AsInteger(text) is not null || AsFloat(text) is not null;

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
        if (digits.Length > 1 && digits[0] == '0') return Octal(digits.TrimStart('0').StartsWith('o') ? digits[2..] : digits);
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
        if (!text.All(c => char.IsAsciiDigit(c) || c is '.' or '-' or '+' or 'e' or 'E')) return null;
        const NumberStyles Style = NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent;
        return double.TryParse(text, Style, CultureInfo.InvariantCulture, out var value) && double.IsFinite(value) ? value : null;
    }
}
