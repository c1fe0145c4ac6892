using System.CommandLine;
using MiniKube.Machinery.Formats;

namespace MiniKube.Cli.Mk.Parsing;

/// <summary>A duration flag of a verb that kubectl has too. It can be zero or negative, and each verb says what that means.</summary>
internal sealed class DurationOption : Option<string>
{
    /// <summary>Timers cannot wait much longer.</summary>
    public static readonly TimeSpan MaxLimit = TimeSpan.FromDays(20);

    public DurationOption(string name, string description, string usual = "0s")
        : base(name)
    {
        Description = description;
        HelpName = "TIME";
        DefaultValueFactory = _ => usual;
    }

    public static TimeSpan? TryParse(string text) => GoDuration.TryParse(text, out var span) ? span : null;

    /// <summary>A source that is cancelled after that time: at once if it is negative, and never if it is zero.</summary>
    public static CancellationTokenSource Limit(TimeSpan span)
    {
        var limit = new CancellationTokenSource();
        if (span < TimeSpan.Zero) limit.Cancel();
        else if (span > TimeSpan.Zero && span < MaxLimit) limit.CancelAfter(span);
        return limit;
    }

    /// <exception cref="CommandException">The value is not a duration.</exception>
    public TimeSpan Read(ParseResult result) => TryParse(result.GetValue(this)!) ?? ShortDuration.Parse(result.GetValue(this)!);
}
