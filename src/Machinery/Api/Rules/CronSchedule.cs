using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>When a CronJob runs: five fields (minute, hour, day of month, month, day of week), a descriptor such as <c>@daily</c>, or
/// <c>@every 1h30m</c>. Read as Kubernetes reads it, with the rules of the standard parser of robfig/cron v3. Immutable.</summary>
public abstract class CronSchedule
{
    private const string Every = "@every ";

    /// <summary>Why the text is not a schedule; null where it is one.</summary>
    public static string? Complaint(string text)
    {
        try
        {
            Parse(text, null);
            return null;
        }
        catch (FormatException e)
        {
            return e.Message;
        }
    }

    /// <param name="timeZone">The IANA name of the zone whose clock counts; null for UTC.</param>
    /// <exception cref="FormatException">The text is not a schedule, or the zone is unknown; the message says why.</exception>
    public static CronSchedule Parse(string text, string? timeZone)
    {
        if (text.Contains("TZ", StringComparison.Ordinal))
            throw new FormatException("cannot use TZ or CRON_TZ in schedule, use timeZone field instead");
        if (text.StartsWith(Every, StringComparison.Ordinal)) return CronInterval.Parse(text[Every.Length..]);
        return CronCalendar.Parse(text, ZoneOf(timeZone));
    }

    /// <summary>The first time after the given one; null where there is none within five years (February 30).</summary>
    public abstract DateTimeOffset? Next(DateTimeOffset after);

    /// <summary>
    /// The last time that is after <paramref name="after"/> and not after <paramref name="until"/>; null where there is none.
    /// </summary>
    public abstract DateTimeOffset? Latest(DateTimeOffset after, DateTimeOffset until);

    private static TimeZoneInfo ZoneOf(string? name)
    {
        if (string.IsNullOrEmpty(name)) return TimeZoneInfo.Utc;
        return TimeZones.Find(name) ?? throw new FormatException($"unknown time zone {name}");
    }
}
