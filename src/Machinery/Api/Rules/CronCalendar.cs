namespace MiniKube.Machinery.Api.Rules;

/// <summary>Fires in every minute in which the clock of the time zone shows what the fields ask for: in the hour that comes twice when
/// summer time ends, both times; in the hour that is left out when it begins, not at all.</summary>
internal sealed class CronCalendar : CronSchedule
{
    private const int Years = 5;

    private static readonly Dictionary<string, string> Descriptors = new(StringComparer.Ordinal)
    {
        ["@yearly"] = "0 0 1 1 *",
        ["@annually"] = "0 0 1 1 *",
        ["@monthly"] = "0 0 1 * *",
        ["@weekly"] = "0 0 * * 0",
        ["@daily"] = "0 0 * * *",
        ["@midnight"] = "0 0 * * *",
        ["@hourly"] = "0 * * * *",
    };

    private readonly CronField _minutes;
    private readonly CronField _hours;
    private readonly CronField _days;
    private readonly CronField _months;
    private readonly CronField _weekdays;
    private readonly TimeZoneInfo _zone;

    private CronCalendar(string[] fields, TimeZoneInfo zone)
    {
        _minutes = CronField.Minute(fields[0]);
        _hours = CronField.Hour(fields[1]);
        _days = CronField.Day(fields[2]);
        _months = CronField.Month(fields[3]);
        _weekdays = CronField.Weekday(fields[4]);
        _zone = zone;
    }

    public static CronCalendar Parse(string text, TimeZoneInfo zone)
    {
        if (text.Length == 0) throw new FormatException("empty spec string");
        var expression = text[0] == '@'
            ? Descriptors.GetValueOrDefault(text) ?? throw new FormatException($"unrecognized descriptor: {text}")
            : text;
        var fields = expression.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        if (fields.Length != 5)
            throw new FormatException($"expected exactly 5 fields, found {fields.Length}: [{string.Join(' ', fields)}]");
        return new CronCalendar(fields, zone);
    }

    public override DateTimeOffset? Next(DateTimeOffset after)
    {
        if (after.Year + Years >= DateTimeOffset.MaxValue.Year) return null;

        // A field of only commas is valid, but has no values. Searching for one would take millions of steps.
        if (_minutes.Values == 0 || _hours.Values == 0) return null;
        var time = TimeZoneInfo.ConvertTime(after.AddTicks(-(after.Ticks % TimeSpan.TicksPerMinute)).AddMinutes(1), _zone);
        for (var last = time.Year + Years; time.Year <= last;)
        {
            if (Unit(time) is not { } unit) return time.ToUniversalTime();
            time = Skip(time, unit);
        }

        return null;
    }

    /// <summary>
    /// The later a time is, the later is the next one: the last time from which the next one is not too late is found by halving.
    /// </summary>
    public override DateTimeOffset? Latest(DateTimeOffset after, DateTimeOffset until)
    {
        if (after >= until || Next(after) is not { } found || found > until) return null;
        var late = until;
        while (late - after > TimeSpan.FromMinutes(1))
        {
            var middle = after + ((late - after) / 2);
            if (Next(middle) is { } next && next <= until) (after, found) = (middle, next);
            else late = middle;
        }

        return found;
    }

    /// <summary>What has to pass before the schedule can match; null where it matches.</summary>
    private ClockUnit? Unit(DateTimeOffset time)
    {
        if (!_months.Has(time.Month)) return ClockUnit.Month;
        if (!MatchesDay(time)) return ClockUnit.Day;
        if (!_hours.Has(time.Hour)) return ClockUnit.Hour;
        return _minutes.Has(time.Minute) ? null : ClockUnit.Minute;
    }

    /// <summary>Day of month and day of week are alternatives where both are restricted.</summary>
    private bool MatchesDay(DateTimeOffset time)
    {
        var (day, weekday) = (_days.Has(time.Day), _weekdays.Has((int)time.DayOfWeek));
        return _days.IsAny || _weekdays.IsAny ? day && weekday : day || weekday;
    }

    /// <summary>
    /// The beginning of the next unit. Where the clock is changed before that, a smaller step, so that nothing is passed over.
    /// </summary>
    private DateTimeOffset Skip(DateTimeOffset time, ClockUnit unit)
    {
        for (; unit < ClockUnit.Minute; unit++)
        {
            var next = new DateTimeOffset(EndOf(time, unit), time.Offset);
            if (_zone.GetUtcOffset(next) == time.Offset) return next;
        }

        return TimeZoneInfo.ConvertTime(time.AddMinutes(1), _zone);
    }

    private static DateTime EndOf(DateTimeOffset time, ClockUnit unit) => unit switch
    {
        ClockUnit.Month => new DateTime(time.Year, time.Month, 1, 0, 0, 0, DateTimeKind.Unspecified).AddMonths(1),
        ClockUnit.Day => time.Date.AddDays(1),
        _ => time.Date.AddHours(time.Hour + 1),
    };

    private enum ClockUnit
    {
        Month,
        Day,
        Hour,
        Minute,
    }
}
