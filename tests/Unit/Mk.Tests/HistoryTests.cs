using System.Globalization;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk;
using MiniKube.Cli.Mk.Resources.History;

namespace MiniKube.Mk.Tests;

public sealed class HistoryTests
{
    private static readonly DateTimeOffset Now = new(2026, 1, 31, 14, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData("1h30m", "2026-01-31T12:30:00Z")]
    [InlineData("13:59:20", "2026-01-31T13:59:20Z")]
    [InlineData("23:00", "2026-01-30T23:00:00Z")]
    [InlineData("2026-01-31T13:00:00+01:00", "2026-01-31T12:00:00Z")]
    [InlineData("2000000h", "1970-01-01T00:00:00Z")]
    public void Moments_are_read(string text, string time) =>
        Assert.Equal(DateTimeOffset.Parse(time, CultureInfo.InvariantCulture), Moment.TimeOf(text, Now));

    [Fact]
    public void A_printed_time_is_read() =>
        Assert.Equal(Now, Moment.TimeOf(new Moment(5, Now).ToString().Split(" (")[0], Now));

    [Theory]
    [InlineData("yesterday", "it must be an age")]
    [InlineData("2026-02-01T00:00:00Z", "is in the future")]
    public void Other_texts_are_refused(string text, string reason) =>
        Assert.Contains(reason, Assert.Throws<CommandException>(() => Moment.TimeOf(text, Now)).Message, StringComparison.Ordinal);

    [Fact]
    public async Task The_last_revision_of_a_time_is_found_or_else_the_oldest()
    {
        static Moment At(long revision) => new(revision, Now.AddSeconds(revision / 10 * 2));
        static Task<Moment> FindAsync(int second) =>
            Moment.SearchAsync(Now.AddSeconds(second), At(1000), r => Task.FromResult(r < 300 ? null : At(r)));

        Assert.Equal((509, 309, 1000), ((await FindAsync(101)).Revision, (await FindAsync(60)).Revision, (await FindAsync(500)).Revision));
        Assert.Equal(300, (await FindAsync(59)).Revision);
    }

    [Fact]
    public void A_moment_has_its_date() => Assert.Matches(@"^2026-\d\d-\d\d \S+ \(revision 5\)$", new Moment(5, Now).ToString());

    [Fact]
    public void Changes_are_named_and_secrets_stay_hidden()
    {
        static JsonObject Secret(string name, string uid, string value, int version) => JsonNode.Parse($$$"""
            {"metadata":{"name":"{{{name}}}","uid":"{{{uid}}}","resourceVersion":"{{{version}}}",
              "annotations":{"kubectl.kubernetes.io/last-applied-configuration":"{{{value}}}"}},"data":{"a":"{{{value}}}","b":"hush"}}
            """)!.AsObject();

        var diffs = ObjectDiff.Between(
            [Secret("a", "1", "hush", 1), Secret("b", "2", "hush", 1), Secret("c", "3", "hush", 1), Secret("d", "4", "hush", 1)],
            [Secret("a", "1", "hush", 2), Secret("b", "2", "hush2", 2), Secret("c", "5", "hush", 2), Secret("e", "6", "hush", 2)],
            areSecrets: true).ToList();

        Assert.Equal(["b changed", "c replaced", "d deleted", "e created"], diffs.Select(d => $"{d.Name} {d.Change}"));
        Assert.Contains("-  a: '*** (before)'\n+  a: '*** (after)'\n   b: '***'\n", diffs[0].Unified("x", "y"), StringComparison.Ordinal);
        Assert.DoesNotContain("hush", string.Concat(diffs.Select(d => d.Unified("x", "y"))), StringComparison.Ordinal);
    }
}
