using System.Globalization;
using MiniKube.Machinery.Api.Rules;

namespace MiniKube.Api.Tests.Rules;

public sealed class CronScheduleTests
{
    /// <summary>
    /// The times that follow one another. Berlin's summer time begins on 2026-03-29 at 2:00 and ends on 2026-10-25 at 3:00; Lord Howe
    /// changes by half an hour.
    /// </summary>
    [Theory]
    [InlineData("*/20 * * * *", null, "2026-01-01T12:00:30Z", "12:20 12:40 13:00")]
    [InlineData("0 0 * * *", null, "2026-01-01T00:00:00Z", "2026-01-02T00:00 2026-01-03T00:00")]
    [InlineData("0 12 13 * 5", null, "2026-01-01T12:00:00Z", "2026-01-02T12:00 2026-01-09T12:00 2026-01-13T12:00")]
    [InlineData("0 12 13 * ?", null, "2026-01-01T12:00:00Z", "2026-01-13T12:00 2026-02-13T12:00")]
    [InlineData("0 12 */2 * 5", null, "2026-01-01T12:00:00Z", "2026-01-02T12:00 2026-01-03T12:00 2026-01-05T12:00")]
    [InlineData("30 6 * * Mon-FRI", null, "2026-01-02T06:30:00Z", "2026-01-05T06:30")]
    [InlineData("5/25 12 * jan,Dec *", null, "2026-01-31T12:30:00Z", "2026-01-31T12:55 2026-12-01T12:05")]
    [InlineData("0 0 29 2 *", null, "2026-01-01T00:00:00Z", "2028-02-29T00:00")]
    [InlineData("@weekly", null, "2026-01-01T00:00:00Z", "2026-01-04T00:00 2026-01-11T00:00")]
    [InlineData("@yearly", null, "2026-01-01T00:00:00Z", "2027-01-01T00:00")]
    [InlineData("@every 1h30m", null, "2026-01-01T12:00:10.5Z", "2026-01-01T13:30:10 2026-01-01T15:00:10")]
    [InlineData("@every 1.5s", null, "2026-01-01T12:00:10Z", "2026-01-01T12:00:11")]
    [InlineData("@every 5ms", null, "2026-01-01T12:00:10Z", "2026-01-01T12:00:11")]
    [InlineData("30 2 * * *", "Europe/Berlin", "2026-10-24T12:00:00Z", "2026-10-25T00:30 2026-10-25T01:30 2026-10-26T01:30")]
    [InlineData("0 * * * *", "Europe/Berlin", "2026-10-24T23:30:00Z", "2026-10-25T00:00 2026-10-25T01:00 2026-10-25T02:00")]
    [InlineData("30 2 * * *", "Europe/Berlin", "2026-03-28T12:00:00Z", "2026-03-30T00:30")]
    [InlineData("0 3 * * *", "Europe/Berlin", "2026-03-28T12:00:00Z", "2026-03-29T01:00 2026-03-30T01:00")]
    [InlineData("0 0 1 7 *", "America/New_York", "2026-01-01T00:00:00Z", "2026-07-01T04:00")]
    [InlineData("45 1 * * *", "Australia/Lord_Howe", "2026-04-04T13:00:00Z", "2026-04-04T14:45 2026-04-04T15:15 2026-04-05T15:15")]
    [InlineData("15 9 * * *", "Asia/Kathmandu", "2026-01-01T00:00:00Z", "2026-01-01T03:30")]
    public void The_times_that_follow(string schedule, string? zone, string after, string expected)
    {
        var cron = CronSchedule.Parse(schedule, zone);
        var from = At(after);
        foreach (var text in expected.Split(' '))
        {
            var next = text.Length == 5 ? At($"{from:yyyy-MM-dd}T{text}Z") : At(text + "Z");
            Assert.Equal(next, cron.Next(from));
            from = next;
        }
    }

    [Theory]
    [InlineData("", "empty spec string")]
    [InlineData("* * * *", "expected exactly 5 fields, found 4: [* * * *]")]
    [InlineData("61 * * * *", "end of range (61) above maximum (59): 61")]
    [InlineData("* * 0 * *", "beginning of range (0) below minimum (1): 0")]
    [InlineData("* * * * 7", "end of range (7) above maximum (6): 7")]
    [InlineData("9-3 * * * *", "beginning of range (9) beyond end of range (3): 9-3")]
    [InlineData("a * * * *", "failed to parse int from a: strconv.Atoi: parsing \"a\": invalid syntax")]
    [InlineData("*/0 * * * *", "step of range should be a positive number: */0")]
    [InlineData("*/-5 * * * *", "negative number (-5) not allowed: -5")]
    [InlineData("1-2-3 * * * *", "too many hyphens: 1-2-3")]
    [InlineData("1/2/3 * * * *", "too many slashes: 1/2/3")]
    [InlineData("@noon", "unrecognized descriptor: @noon")]
    [InlineData("@every", "unrecognized descriptor: @every")]
    [InlineData("@every 5", "failed to parse duration @every 5: time: invalid duration \"5\"")]
    [InlineData("TZ=Europe/Berlin 0 0 * * *", "cannot use TZ or CRON_TZ in schedule, use timeZone field instead")]
    public void What_is_not_a_schedule_is_refused_in_the_words_of_Kubernetes(string schedule, string complaint) =>
        Assert.Equal(complaint, CronSchedule.Complaint(schedule));

    [Fact]
    public void A_time_zone_has_only_one_spelling()
    {
        Assert.NotNull(CronSchedule.Parse("@daily", "Europe/Berlin"));
        Assert.Throws<FormatException>(() => CronSchedule.Parse("@daily", "Europe//Berlin"));
    }

    [Fact]
    public void An_unknown_zone_is_refused() =>
        Assert.Equal("unknown time zone Nowhere/Land",
            Assert.Throws<FormatException>(() => CronSchedule.Parse("* * * * *", "Nowhere/Land")).Message);

    [Theory]
    [InlineData("0 0 30 2 *", "2026-01-01T00:00:00Z")]
    [InlineData(", * * * *", "2026-01-01T00:00:00Z")]
    [InlineData("* , * * *", "2026-01-01T00:00:00Z")]
    [InlineData("* * * * *", "9999-12-31T23:59:00Z")]
    [InlineData("@every 1h", "9999-12-31T23:59:00Z")]
    public void What_cannot_come_never_comes(string schedule, string after) =>
        Assert.Null(CronSchedule.Parse(schedule, null).Next(At(after)));

    [Theory]
    [InlineData("*/10 * * * *", null)]
    [InlineData("30 2 * * 0", "Europe/Berlin")]
    [InlineData("0 0 1 */3 *", "America/New_York")]
    [InlineData("@every 7h", null)]
    public void The_latest_time_is_the_last_of_those_that_follow(string schedule, string? zone)
    {
        var cron = CronSchedule.Parse(schedule, zone);
        var (from, until) = (At("2026-01-01T00:00:00Z"), At("2026-12-24T17:11:12Z"));
        DateTimeOffset? last = null;
        for (var next = cron.Next(from); next <= until; next = cron.Next(next.Value)) last = next;
        Assert.Equal(last, cron.Latest(from, until));
        Assert.Null(cron.Latest(last!.Value, until));
        Assert.Null(cron.Latest(until, from));
    }

    private static DateTimeOffset At(string text) => DateTimeOffset.Parse(text, CultureInfo.InvariantCulture);
}
