using System.Globalization;
using MiniKube.Machinery.Api.Cel.Costs;
using MiniKube.Machinery.Api.Cel.Values;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using static MiniKube.Machinery.Api.Cel.CelOverload;

namespace MiniKube.Machinery.Api.Cel.Libraries;

/// <summary>The functions that the language itself defines.</summary>
internal static class StandardMethods
{
    private static readonly CelType T = CelType.Parameter("T");
    private static readonly CelType K = CelType.Parameter("K");

    public static IEnumerable<CelOverload> All =>
    [
        .. new[] { CelType.String, CelType.Bytes, CelType.List(T), CelType.Map(K, T) }.SelectMany(type => new[]
        {
            Global("size", [type], CelType.Int, c => ValueSize.Of(c[0])),
            Method("size", type, [], CelType.Int, c => ValueSize.Of(c[0])),
        }),
        Method("contains", CelType.String, [CelType.String], CelType.Bool,
            c => c[0].AsString.Contains(c[1].AsString, StringComparison.Ordinal)) with { Cost = CelCosts.Contains },
        Method("startsWith", CelType.String, [CelType.String], CelType.Bool,
            c => c[0].AsString.StartsWith(c[1].AsString, StringComparison.Ordinal)) with { Cost = CelCosts.ReadSecond },
        Method("endsWith", CelType.String, [CelType.String], CelType.Bool,
            c => c[0].AsString.EndsWith(c[1].AsString, StringComparison.Ordinal)) with { Cost = CelCosts.ReadSecond },
        .. Clock("getFullYear", t => t.Year),
        .. Clock("getMonth", t => t.Month - 1),
        .. Clock("getDayOfYear", t => t.DayOfYear - 1),
        .. Clock("getDate", t => t.Day),
        .. Clock("getDayOfMonth", t => t.Day - 1),
        .. Clock("getDayOfWeek", t => (int)t.DayOfWeek),
        .. Clock("getHours", t => t.Hour, 3_600_000_000_000),
        .. Clock("getMinutes", t => t.Minute, 60_000_000_000),
        .. Clock("getSeconds", t => t.Second, 1_000_000_000),
        .. Clock("getMilliseconds", t => t.Millisecond, 1_000_000),
    ];

    /// <param name="nanoseconds">The unit in which the function counts durations; 0 where it does not take any.</param>
    private static IEnumerable<CelOverload> Clock(string name, Func<DateTime, int> read, long nanoseconds = 0)
    {
        yield return Method(name, CelType.Timestamp, [], CelType.Int, c => (long)read(c[0].AsTimestamp.Utc));
        yield return Method(name, CelType.Timestamp, [CelType.String], CelType.Int, c => InZone(c, read));
        if (nanoseconds == 0) yield break;
        yield return Method(name, CelType.Duration, [], CelType.Int,
            c => name == "getMilliseconds" && !c.Budget.IsKubernetes
                ? c[0].AsDuration / nanoseconds % 1000
                : c[0].AsDuration / nanoseconds);
    }

    /// <summary>The zone is a name such as <c>Europe/Berlin</c>, or an offset such as <c>-02:00</c>.</summary>
    private static CelValue InZone(CelCall call, Func<DateTime, int> read)
    {
        const int workToSearchFiles = 32 * 1024;
        var (utc, zone) = (call[0].AsTimestamp.Utc, call[1].AsString);
        if (OffsetOf(zone, utc) is not { } offset)
        {
            call.Budget.Work(workToSearchFiles);
            return CelValue.Fail($"unknown time zone {zone}");
        }

        var ticks = utc.Ticks + offset.Ticks;
        return ticks < 0 || ticks > DateTime.MaxValue.Ticks ? CelValue.Fail("timestamp overflow") : (long)read(new DateTime(ticks));
    }

    private static TimeSpan? OffsetOf(string zone, DateTime utc)
    {
        var colon = zone.IndexOf(':', StringComparison.Ordinal);
        if (colon < 0)
            return TimeZones.Find(zone.Length == 0 ? "UTC" : zone)?.GetUtcOffset(utc);
        if (!int.TryParse(zone.AsSpan(0, colon), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var hours)
            || !int.TryParse(zone.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var minutes)
            || minutes > 59 || hours is < -24 or > 24)
            return null;
        return new TimeSpan(0, (hours * 60) + (zone[0] == '-' ? -minutes : minutes), 0);
    }
}
