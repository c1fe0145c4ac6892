using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Formats;

namespace MiniKube.Machinery.Api.Cel.Values;

/// <summary>Values as text.</summary>
internal static class ValueText
{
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
        return LongText.Cut(text.ToString());
    }

    private static void Append(StringBuilder text, in CelValue value)
    {
        if (text.Length > LongText.Longest || !RuntimeHelpers.TryEnsureSufficientExecutionStack()) return;
        var separator = "";
        if (value.Kind == CelKind.List)
        {
            text.Append('[');
            for (var i = 0; i < value.AsList.Count && text.Length <= LongText.Longest; i++, separator = ", ")
                Append(text.Append(separator), value.AsList[i]);
            text.Append(']');
        }
        else if (value.Kind == CelKind.Map && (value.AsMap.HidesMembers || value.AsMap.IsLazy))
        {
            text.Append("{...}"); // there is no budget here to count hidden members or to evaluate lazy ones
        }
        else if (value.Kind == CelKind.Map)
        {
            text.Append('{');
            foreach (var key in value.AsMap.Keys(budget: null))
            {
                value.AsMap.TryGet(key, out var entry);
                Append(text.Append(separator).Append(LongText.Cut(Of(key))).Append(": "), entry);
                separator = ", ";
                if (text.Length > LongText.Longest) break;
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
            var shown = value.Kind == CelKind.Bytes && value.AsBytes.Length > LongText.Longest
                ? value.AsBytes[..LongText.Longest].ToArray()
                : value;
            text.Append(LongText.Cut(Of(shown)));
        }
    }
}
