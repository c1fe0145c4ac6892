using System.Globalization;
using System.Text.RegularExpressions;

namespace MiniKube.Cli.Mk.Parsing;

/// <summary>Durations as users write them: <c>30s</c>, <c>5m</c>, <c>1h30m</c>, <c>500ms</c>, <c>0</c>.</summary>
public static partial class ShortDuration
{
    /// <exception cref="CommandException">Not a duration.</exception>
    public static TimeSpan Parse(string text) => TryParse(text) ?? throw new CommandException($"invalid duration \"{text}\"");

    public static TimeSpan? TryParse(string text)
    {
        if (text == "0") return TimeSpan.Zero;
        var matches = Part().Matches(text);
        if (matches.Count == 0 || matches.Sum(m => m.Length) != text.Length) return null;
        var ticks = matches.Sum(m => double.Parse(m.Groups[1].Value, CultureInfo.InvariantCulture) * Unit(m.Groups[2].Value).Ticks);
        return ticks < long.MaxValue ? new TimeSpan((long)Math.Round(ticks)) : null;
    }

    private static TimeSpan Unit(string unit) => unit switch
    {
        "ms" => TimeSpan.FromMilliseconds(1),
        "s" => TimeSpan.FromSeconds(1),
        "m" => TimeSpan.FromMinutes(1),
        _ => TimeSpan.FromHours(1),
    };

    [GeneratedRegex(@"([0-9]+(?:\.[0-9]+)?)(ms|s|m|h)")]
    private static partial Regex Part();
}
