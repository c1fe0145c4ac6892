using System.Globalization;
using System.Text;
using MiniKube.Machinery.Limits;
using Serilog.Events;
using Serilog.Parsing;

namespace MiniKube.Machinery.Hosting.Logging;

/// <summary>A message with its values put in as they are, without quotes around strings.</summary>
internal static class PlainMessage
{
    private const int KeptAtEachEnd = 8192;

    private static readonly Limit Length = new("log-text-length", 2 * KeptAtEachEnd, "characters")
    {
        Rule = "A message in the log of a component. A longer one loses its middle.",
        InKubernetes = "No limit.",
    };

    public static string Render(LogEvent line)
    {
        var text = new StringBuilder();
        foreach (var token in line.MessageTemplate.Tokens)
        {
            if (token is PropertyToken property && line.Properties.TryGetValue(property.PropertyName, out var value))
                text.Append(Show(value, property.Format));
            else text.Append(token);
        }

        return Shorten(text.ToString());
    }

    /// <summary>Leaves out the middle of a long text. Errors quote what users have written, which could fill the disk.</summary>
    public static string Shorten(string text)
    {
        if (text.Length <= 2 * KeptAtEachEnd) return text;
        Length.Touched();
        return string.Concat(text.AsSpan(0, CutAt(KeptAtEachEnd)), "...", text.AsSpan(CutAt(text.Length - KeptAtEachEnd)));

        int CutAt(int index) => char.IsLowSurrogate(text[index]) ? index - 1 : index;
    }

    private static string Show(LogEventPropertyValue value, string? format) => value switch
    {
        ScalarValue { Value: null } => "",
        ScalarValue { Value: string s } => s,
        ScalarValue { Value: IFormattable f } => f.ToString(format, CultureInfo.InvariantCulture),
        _ => value.ToString(format, CultureInfo.InvariantCulture),
    };
}
