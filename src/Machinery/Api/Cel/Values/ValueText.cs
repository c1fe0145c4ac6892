using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;

namespace MiniKube.Machinery.Api.Cel.Values;

/// <summary>Values as text.</summary>
internal static class ValueText
{
    private const int Longest = 4096;

    public static string Of(in CelValue value) => value.Kind switch
    {
        CelKind.Null => "null",
        CelKind.Bool => value.AsBool ? "true" : "false",
        CelKind.Int => value.AsInt.ToString(CultureInfo.InvariantCulture),
        CelKind.Uint => value.AsUint.ToString(CultureInfo.InvariantCulture),
        CelKind.Double => DoubleText.General(value.AsDouble),
        CelKind.String => value.AsString,
        CelKind.Bytes => Encoding.UTF8.GetString(value.AsBytes.Span),
        CelKind.Timestamp => value.AsTimestamp.ToString(),
        CelKind.Duration => CelDuration.ToText(value.AsDuration),
        CelKind.Type => value.AsType.Name,
        CelKind.Error => value.Error!,
        CelKind.List or CelKind.Map => OfContainer(value),
        _ => value.AsObject.ToString()!,
    };

    /// <summary>For messages, where a long value is cut.</summary>
    public static string OfContainer(in CelValue value)
    {
        var text = new StringBuilder();
        Append(text, value);
        return Cut(text.ToString());
    }

    /// <summary>A message that quotes a long text, without its middle: the reason can be at either end.</summary>
    public static string Shorten(string message) => message.Length <= 2 * Longest
        ? message
        : Cut(message) + message[^(char.IsLowSurrogate(message[^Longest]) ? Longest - 1 : Longest)..];

    private static string Cut(string text) =>
        text.Length > Longest ? text[..(char.IsHighSurrogate(text[Longest - 1]) ? Longest - 1 : Longest)] + "..." : text;

    private static void Append(StringBuilder text, in CelValue value)
    {
        if (text.Length > Longest || !RuntimeHelpers.TryEnsureSufficientExecutionStack()) return;
        var separator = "";
        if (value.Kind == CelKind.List)
        {
            text.Append('[');
            for (var i = 0; i < value.AsList.Count && text.Length <= Longest; i++, separator = ", ")
                Append(text.Append(separator), value.AsList[i]);
            text.Append(']');
        }
        else if (value.Kind == CelKind.Map)
        {
            text.Append('{');
            foreach (var key in value.AsMap.Keys)
            {
                value.AsMap.TryGet(key, out var entry);
                Append(text.Append(separator).Append(Cut(Of(key))).Append(": "), entry);
                separator = ", ";
                if (text.Length > Longest) break;
            }

            text.Append('}');
        }
        else if (value.Is<CelOptional>(out var optional) && optional.HasValue)
        {
            Append(text.Append("optional("), optional.Value);
            text.Append(')');
        }
        else
        {
            var shown = value.Kind == CelKind.Bytes && value.AsBytes.Length > Longest ? value.AsBytes[..Longest].ToArray() : value;
            text.Append(Cut(Of(shown)));
        }
    }
}
