using MiniKube.Machinery.Formats;

namespace MiniKube.Machinery.Api.Rules;

/// <summary><c>@every</c>: whole seconds after the last time, at least one.</summary>
internal sealed class CronInterval(TimeSpan delay) : CronSchedule
{
    /// <param name="duration">As Go writes it: <c>1h30m</c>, <c>1.5h</c>, <c>90s</c>.</param>
    public static CronInterval Parse(string duration)
    {
        if (!GoDuration.TryParse(duration, out var span))
            throw new FormatException($"failed to parse duration @every {duration}: time: invalid duration \"{duration}\"");
        return new CronInterval(TimeSpan.FromSeconds(Math.Max(1, span.Ticks / TimeSpan.TicksPerSecond)));
    }

    public override DateTimeOffset? Next(DateTimeOffset after)
    {
        var from = WholeSecond(after);
        return DateTimeOffset.MaxValue - from > delay ? from + delay : null;
    }

    public override DateTimeOffset? Latest(DateTimeOffset after, DateTimeOffset until)
    {
        var from = WholeSecond(after);
        var times = (until - from).Ticks / delay.Ticks;
        return times < 1 ? null : from + (delay * times);
    }

    private static DateTimeOffset WholeSecond(DateTimeOffset time) => time.AddTicks(-(time.Ticks % TimeSpan.TicksPerSecond));
}
