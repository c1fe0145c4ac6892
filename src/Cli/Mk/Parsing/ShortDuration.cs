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
        var ticks = matches.Sum(m => double.Parse(m.Groups[1].Value, CultureInfo.InvariantCulture) * Ticks(m.Groups[2].Value));
        return ticks < long.MaxValue ? new TimeSpan((long)Math.Round(ticks)) : null;
    }

    private static double Ticks(string unit) => unit switch
    {
        "ns" => 1.0 / TimeSpan.NanosecondsPerTick,
        "us" or "µs" => TimeSpan.TicksPerMicrosecond,
        "ms" => TimeSpan.TicksPerMillisecond,
        "s" => TimeSpan.TicksPerSecond,
        "m" => TimeSpan.TicksPerMinute,
        _ => TimeSpan.TicksPerHour,
    };

    [GeneratedRegex(@"([0-9]+\.?[0-9]*|\.[0-9]+)(ns|us|µs|ms|s|m|h)")]
    private static partial Regex Part();
}
