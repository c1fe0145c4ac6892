using System.Globalization;
using System.Text;
using System.Text.Unicode;
using MiniKube.Machinery.Api.Cel.Costs;
using MiniKube.Machinery.Api.Cel.Values;
using MiniKube.Machinery.Formats;
using static MiniKube.Machinery.Api.Cel.CelOverload;

namespace MiniKube.Machinery.Api.Cel.Libraries;

/// <summary>Functions that make a value of another type.</summary>
internal static class Conversions
{
    private const string OutOfRange = "range error converting";

    private static readonly CelType T = CelType.Parameter("T");

    public static IEnumerable<CelOverload> All =>
    [
        Global("dyn", [T], CelType.Dyn, c => c[0]),
        Global("type", [T], CelType.Type(T), c => TypeOf(c[0])),
        .. From("int", CelType.Int, ToInt,
            CelType.Int, CelType.Uint, CelType.Double, CelType.String, CelType.Timestamp, CelType.Duration),
        .. From("uint", CelType.Uint, ToUint, CelType.Int, CelType.Uint, CelType.Double, CelType.String),
        .. From("double", CelType.Double, ToDouble, CelType.Int, CelType.Uint, CelType.Double),
        Global("double", [CelType.String], CelType.Double, ParseDouble),
        .. From("bool", CelType.Bool, ToBool, CelType.Bool, CelType.String),
        .. From("string", CelType.String, v => v.ToString(),
            CelType.Bool, CelType.Int, CelType.Uint, CelType.Double, CelType.String, CelType.Timestamp, CelType.Duration),
        Global("string", [CelType.Bytes], CelType.String, c => ToText(c[0])) with { Cost = CelCosts.Transform },
        Global("bytes", [CelType.Bytes], CelType.Bytes, c => c[0]),
        Global("bytes", [CelType.String], CelType.Bytes, c => Encoding.UTF8.GetBytes(c[0].AsString)) with { Cost = CelCosts.Transform },
        .. From("duration", CelType.Duration, ToDuration, CelType.Duration, CelType.Int),
        Global("duration", [CelType.String], CelType.Duration, ParseDuration),
        .. From("timestamp", CelType.Timestamp, ToTimestamp, CelType.Timestamp, CelType.String, CelType.Int),
    ];

    /// <summary>The name of a value's type in expressions and messages.</summary>
    public static string TypeName(in CelValue value) => value.Kind switch
    {
        CelKind.Null => "null_type",
        CelKind.Timestamp => "google.protobuf.Timestamp",
        CelKind.Duration => "google.protobuf.Duration",
        CelKind.Object => ((CelObject)value.AsObject).Type.Name,
        _ => value.Kind.ToString().ToLowerInvariant(),
    };

    private static IEnumerable<CelOverload> From(string name, CelType result, Func<CelValue, CelValue> convert, params CelType[] sources) =>
        sources.Select(source => Global(name, [source], result,
            c => name != "string" && EndsWithNul(c[0]) ? Failed(c[0], name) : convert(c[0])));

    /// <summary>.NET reads such a text as a number.</summary>
    private static bool EndsWithNul(in CelValue value) => value.Kind == CelKind.String && value.AsString.EndsWith('\0');

    private static CelValue TypeOf(in CelValue value) => CelType.Opaque(TypeName(value));

    private static CelValue ToInt(CelValue value)
    {
        switch (value.Kind)
        {
            case CelKind.Int:
                return value;
            case CelKind.Uint:
                return value.AsUint <= long.MaxValue ? (long)value.AsUint : Failed(value, "int");
            case CelKind.Double:
                var number = value.AsDouble;
                return number > long.MinValue && number < long.MaxValue ? (long)number : Failed(value, "int");
            case CelKind.String:
                return long.TryParse(value.AsString, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var parsed)
                    ? parsed
                    : Failed(value, "int");
            case CelKind.Timestamp:
                return value.AsTimestamp.Seconds;
            default:
                return value.AsDuration;
        }
    }

    private static CelValue ToUint(CelValue value) => value.Kind switch
    {
        CelKind.Uint => value,
        CelKind.Int => value.AsInt >= 0 ? (ulong)value.AsInt : Failed(value, "uint"),
        CelKind.Double => value.AsDouble is >= 0 and < ulong.MaxValue ? (ulong)value.AsDouble : Failed(value, "uint"),
        _ => ulong.TryParse(value.AsString, NumberStyles.None, CultureInfo.InvariantCulture, out var parsed)
            ? parsed
            : Failed(value, "uint"),
    };

    private static CelValue ToDouble(CelValue value) => value.Kind switch
    {
        CelKind.Double => value,
        CelKind.Int => (double)value.AsInt,
        _ => (double)value.AsUint,
    };

    private static CelValue ParseDouble(CelCall call)
    {
        call.Budget.Work(CelLimits.WorkPerCost * call[0].AsString.Length);
        return !EndsWithNul(call[0]) && DoubleText.Parse(call[0].AsString) is { } parsed ? parsed : Failed(call[0], "double");
    }

    private static CelValue ToBool(CelValue value) => value.Kind == CelKind.Bool ? value : value.AsString switch
    {
        "1" or "t" or "T" or "true" or "TRUE" or "True" => true,
        "0" or "f" or "F" or "false" or "FALSE" or "False" => false,
        _ => Failed(value, "bool"),
    };

    private static CelValue ToText(in CelValue value) =>
        Utf8.IsValid(value.AsBytes.Span) ? value.ToString() : CelValue.Fail("invalid UTF-8 in bytes, cannot convert to string");

    private static CelValue ToDuration(CelValue value) => value.Kind == CelKind.Int ? CelValue.FromDuration(value.AsInt) : value;

    private static CelValue ParseDuration(CelCall call)
    {
        var text = call[0].AsString;
        call.Budget.Work(CelLimits.WorkPerCost * text.Length); // decimal arithmetic for each part
        return GoDuration.TryParseNanoseconds(text, out var nanoseconds) ? CelValue.FromDuration(nanoseconds) : Failed(call[0], "duration");
    }

    private static CelValue ToTimestamp(CelValue value) => value.Kind switch
    {
        CelKind.Timestamp => value,
        CelKind.Int => CelTimestamp.OfSeconds(value.AsInt) is { } time ? time : CelValue.Fail("timestamp overflow"),
        _ => CelTimestamp.TryParse(value.AsString, out var parsed) ? parsed : Failed(value, "timestamp"),
    };

    private static CelValue Failed(in CelValue value, string target) => value.Kind == CelKind.String
        ? CelValue.Fail($"type conversion error from 'string' to '{target}': invalid value \"{value}\"")
        : CelValue.Fail($"{OutOfRange} {value} to {target}");
}
