using System.CommandLine;
using System.Globalization;
using System.Text.RegularExpressions;

namespace MiniKube.Cli.Mk.Parsing;

/// <summary>Reads the values of flags as kubectl does: <c>--wait=0</c> is false, and <c>--replicas=0x10</c> is 16.</summary>
internal static partial class GoValues
{
    /// <returns><c>true</c>, <c>false</c>, or null if the text is neither.</returns>
    public static string? Truth(string text) => text switch
    {
        "1" or "t" or "T" or "TRUE" or "true" or "True" => "true",
        "0" or "f" or "F" or "FALSE" or "false" or "False" => "false",
        _ => null,
    };

    /// <summary>The value in the form that the parser reads.</summary>
    /// <param name="problem">Why the value does not fit the flag, if it does not.</param>
    public static string Convert(Option option, string text, out string? problem)
    {
        var type = Nullable.GetUnderlyingType(option.ValueType) ?? option.ValueType;
        var (value, expected) = Type.GetTypeCode(type) switch
        {
            TypeCode.Boolean => (Truth(text) ?? (bool.TryParse(text, out _) ? text : null), "must be true or false"),
            TypeCode.Int32 or TypeCode.Int64 => (Integer(text), ParseErrors.Problem(type, text)),
            _ when option is DurationOption => (DurationOption.TryParse(text) is null ? null : text, "must be a duration, such as 30s"),
            _ => (text, ""),
        };
        problem = value is null ? expected : null;
        return value ?? text;
    }

    private static string? Integer(string text)
    {
        var match = GoInteger().Match(text);
        if (!match.Success) return long.TryParse(text, CultureInfo.InvariantCulture, out _) ? text : null;
        var radix = match.Groups["radix"].Value.ToLowerInvariant() switch { "0x" => 16, "0b" => 2, "0o" or "0" => 8, _ => 10 };
        Int128 value = 0;
        foreach (var digit in match.Groups["digits"].Value.Where(c => c != '_').Select(c => c <= '9' ? c - '0' : (c | 0x20) - 'a' + 10))
        {
            if (digit >= radix || (value = (value * radix) + digit) > long.MaxValue) return null;
        }

        return (text[0] == '-' ? -value : value).ToString(CultureInfo.InvariantCulture);
    }

    [GeneratedRegex(
        @"^[-+]?((?<radix>0[xXbBoO])(?<digits>(_?[0-9a-fA-F])+)|(?<radix>0)(?<digits>(_?[0-7])+)|(?<digits>[1-9](_?[0-9])*))\z")]
    private static partial Regex GoInteger();
}
