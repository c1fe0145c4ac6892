using MiniKube.Machinery.Formats;

namespace MiniKube.Cli.Mk.Parsing;

/// <summary>Durations as users write them: <c>30s</c>, <c>5m</c>, <c>1h30m</c>, <c>500ms</c>, <c>0</c>.</summary>
public static class ShortDuration
{
    /// <exception cref="CommandException">Not a duration.</exception>
    public static TimeSpan Parse(string text) => TryParse(text) ?? throw new CommandException($"invalid duration \"{text}\"");

    /// <summary>Null if it is not a duration, or has a sign.</summary>
    public static TimeSpan? TryParse(string text) => text is not ['-' or '+', ..] && GoDuration.TryParse(text, out var span) ? span : null;
}
