using System.CommandLine;

namespace MiniKube.Cli.Mk.Parsing;

/// <summary>A flag that says how long to wait, such as <c>--timeout</c> of <c>mk up</c>.</summary>
internal sealed class TimeoutOption : Option<string?>
{
    /// <summary>Timers cannot wait much longer.</summary>
    private static readonly TimeSpan MaxTimeout = TimeSpan.FromDays(20);

    private readonly TimeSpan _usual;

    public TimeoutOption(string waitsFor, TimeSpan usual, string name = "--timeout")
        : base(name)
    {
        _usual = usual;
        Description = $"how long to wait for {waitsFor}, such as 90s or 15m (default {Printing.Age.Short(usual)})";
        HelpName = "DURATION";
    }

    /// <exception cref="CommandException">The value is not a positive duration.</exception>
    public TimeSpan Read(ParseResult result) => result.GetValue(this) is not { } text ? _usual
        : ShortDuration.TryParse(text) is { Ticks: > 0 } timeout ? (timeout < MaxTimeout ? timeout : MaxTimeout)
        : throw new CommandException($"{Name} must be a duration above 0, such as 90s or 15m, not \"{text}\"");
}
