using System.Globalization;
using System.Text;
using MiniKube.Machinery.Api.Cel.Evaluation;
using MiniKube.Machinery.Api.Cel.Values;
using MiniKube.Machinery.Formats;

namespace MiniKube.Machinery.Api.Cel.Libraries;

/// <summary><c>"%s has %d".format([name, count])</c></summary>
internal static class TextFormat
{
    private const int DefaultPrecision = 6;
    private const int LargestPrecision = 1000;
    private const int BitsPerStep = 16;

    public static CelValue Format(CelCall call)
    {
        var (format, arguments) = (call[0].AsString, call[1].AsList);
        var result = new StringBuilder(format.Length);
        var next = 0;
        for (var i = 0; i < format.Length; i++)
        {
            if (format[i] != '%')
            {
                result.Append(format[i]);
                continue;
            }

            if (++i == format.Length) return CelValue.Fail("unexpected end of string");
            if (format[i] == '%')
            {
                result.Append('%');
                continue;
            }

            if (next >= arguments.Count) return CelValue.Fail($"index {next} out of range");
            if (ReadPrecision(format, ref i, out var precision) is { } malformed)
                return CelValue.Fail($"could not parse formatting clause: error while parsing precision: {malformed}");
            var length = result.Length;
            if (Append(result, format[i], precision, arguments[next++], call.Budget) is { } error) return CelValue.Fail(error);
            call.Budget.Work(result.Length - length);
        }

        return result.ToString();
    }

    /// <summary>Leaves the position at the letter. Returns an error, or null.</summary>
    private static string? ReadPrecision(string format, ref int at, out int precision)
    {
        precision = DefaultPrecision;
        if (format[at] != '.') return null;
        var start = ++at;
        while (at < format.Length && char.IsAsciiDigit(format[at])) at++;
        if (at == format.Length) return "could not find end of precision specifier";
        if (!int.TryParse(format.AsSpan(start, at - start), NumberStyles.None, CultureInfo.InvariantCulture, out precision))
            return "error while converting precision to integer";
        return precision <= LargestPrecision ? null : $"precision {precision} exceeds maximum allowed precision {LargestPrecision}";
    }

    /// <summary>Returns an error, or null.</summary>
    private static string? Append(StringBuilder result, char clause, int precision, in CelValue value, CelBudget budget)
    {
        if (value.IsError) return value.Error;
        var text = clause switch
        {
            's' => null,
            'd' => Decimal(value),
            'f' => Real(value, v => Digits(v, $"F{precision}", budget)),
            'e' => Real(value, v => Scientific(v, precision, budget)),
            'b' => value.Kind == CelKind.Bool ? (value.AsBool ? "1" : "0") : InBase(value, 2),
            'o' => InBase(value, 8),
            'x' => Hex(value),
            'X' => Hex(value)?.ToUpperInvariant(),
            _ => $"could not parse formatting clause: unrecognized formatting clause \"{clause}\"",
        };
        if (clause == 's') return AppendText(result, value, budget, isLiteral: false);
        if (clause is not ('d' or 'f' or 'e' or 'b' or 'o' or 'x' or 'X')) return text;
        result.Append(text);
        return text is null ? $"error during formatting: {Demand(clause)}, was given {Conversions.TypeName(value)}" : null;
    }

    private static string Demand(char clause) => clause switch
    {
        'd' => "decimal clause can only be used on integers",
        'f' => "fixed-point clause can only be used on doubles",
        'e' => "scientific clause can only be used on doubles",
        'b' => "only integers and bools can be formatted as binary",
        'o' => "octal clause can only be used on integers",
        'x' or 'X' => "only integers, byte buffers, and strings can be formatted as hex",
        _ => "string clause can only be used on strings, bools, bytes, ints, doubles, maps, lists, types, durations, and timestamps",
    };

    /// <summary>Kubernetes uses an older version of this function, which prints the elements of lists and maps as literals.</summary>
    private static string? AppendText(StringBuilder result, in CelValue value, CelBudget budget, bool isLiteral)
    {
        budget.Work(4); // brackets and a separator
        switch (value.Kind)
        {
            case CelKind.List:
                result.Append('[');
                for (var i = 0; i < value.AsList.Count; i++)
                {
                    if (i > 0) result.Append(", ");
                    if (AppendText(result, value.AsList[i], budget, budget.IsKubernetes) is { } error) return error;
                }

                result.Append(']');
                return null;
            case CelKind.Map:
                return AppendMap(result, value.AsMap, budget);
            case CelKind.Object or CelKind.Error:
                return value.Error ?? $"error during formatting: {Demand('s')}, was given {Conversions.TypeName(value)}";
            default:
                var text = isLiteral ? Literal(value, budget)
                    : value.Kind == CelKind.Double ? DoubleText.Plain(value.AsDouble) : value.ToString();
                budget.Work(text.Length);
                result.Append(text);
                return null;
        }
    }

    private static string Literal(in CelValue value, CelBudget budget) => value.Kind switch
    {
        CelKind.String => StringLibrary.Quote(value.AsString),
        CelKind.Bytes => $"b{StringLibrary.Quote(value.ToString())}",
        CelKind.Double => Digits(value.AsDouble, $"F{DefaultPrecision}", budget),
        CelKind.Duration => $"duration(\"{value}\")",
        CelKind.Timestamp => $"timestamp(\"{value}\")",
        _ => value.ToString(),
    };

    /// <summary>Entries are sorted, so that the same map is always the same text.</summary>
    private static string? AppendMap(StringBuilder result, CelMap map, CelBudget budget)
    {
        var entries = new List<(string Key, string Value)>();
        foreach (var key in map.Keys(budget))
        {
            map.TryGet(key, out var value);
            var text = new StringBuilder();
            if (AppendText(text, value, budget, budget.IsKubernetes) is { } error) return error;
            entries.Add((budget.IsKubernetes ? Literal(key, budget) : key.ToString(), text.ToString()));
            budget.Work(32 + entries[^1].Key.Length + text.Length);
        }

        var sorted = entries.OrderBy(e => e.Key, StringComparer.Ordinal).Select(e => e.Key + (budget.IsKubernetes ? ":" : ": ") + e.Value);
        result.Append('{').AppendJoin(", ", sorted).Append('}');
        return null;
    }

    private static string? Decimal(in CelValue value) => value.Kind switch
    {
        CelKind.Int or CelKind.Uint => value.ToString(),
        CelKind.Double => DoubleText.Plain(value.AsDouble),
        _ => null,
    };

    private static string? Real(in CelValue value, Func<double, string> write)
    {
        if (!Equality.IsNumber(value.Kind)) return null;
        var number = value.Kind switch { CelKind.Int => value.AsInt, CelKind.Uint => value.AsUint, _ => value.AsDouble };
        return double.IsFinite(number) ? write(number) : DoubleText.Plain(number);
    }

    /// <summary>Each digit takes a division of integers that have about as many bits as the binary exponent of the value.</summary>
    private static string Digits(double value, string format, CelBudget budget)
    {
        var text = value.ToString(format, CultureInfo.InvariantCulture);
        if (double.IsFinite(value) && value != 0) budget.Work(text.Length * (Math.Abs(Math.ILogB(value)) / BitsPerStep));
        return text;
    }

    private static string Scientific(double value, int precision, CelBudget budget)
    {
        var text = Digits(value, $"e{precision}", budget);
        var exponent = text.IndexOf('e', StringComparison.Ordinal) + 2;
        return text[..exponent] + text[exponent..].TrimStart('0').PadLeft(2, '0');
    }

    private static string? InBase(in CelValue value, int radix)
    {
        if (value.Kind is not (CelKind.Int or CelKind.Uint)) return null;
        var isNegative = value.Kind == CelKind.Int && value.AsInt < 0;
        var number = isNegative ? (ulong)-(Int128)value.AsInt : value.AsUint;
        var digits = new StringBuilder();
        do digits.Insert(0, "0123456789abcdef"[(int)(number % (ulong)radix)]);
        while ((number /= (ulong)radix) > 0);
        return isNegative ? "-" + digits : digits.ToString();
    }

    private static string? Hex(in CelValue value) => value.Kind switch
    {
        CelKind.String => Convert.ToHexStringLower(Encoding.UTF8.GetBytes(value.AsString)),
        CelKind.Bytes => Convert.ToHexStringLower(value.AsBytes.Span),
        _ => InBase(value, 16),
    };
}
