using MiniKube.Benchmarks.Api;
using MiniKube.Benchmarks.Charts;

namespace MiniKube.Benchmarks.Tests.Api;

public sealed class ApiTableTests
{
    [Theory]
    [InlineData(2.5, 2.5, "2.50x  goal 2.5x met")]
    [InlineData(2.499, 2.5, "2.49x  goal 2.5x MISSED")]
    [InlineData(0.999, 5.0, "0.99x  BEHIND  goal 5x MISSED")]
    [InlineData(0.5, null, "0.50x  BEHIND")]
    [InlineData(1, null, "1.00x")]
    public void Ratios_under_one_and_missed_goals_are_marked(double ratio, double? goal, string expected) =>
        Assert.Equal(expected, ApiTable.Verdict(ratio, goal));

    [Fact]
    public void Each_row_has_its_own_median_and_less_time_is_better()
    {
        ApiColumn[] columns = [Column((100, 30), (300, 10), (200, 50)), Column((900, 60), (400, 90), (600, 20))];
        var table = new ApiTable(columns, hasPeer: true);

        Assert.Equal([new Ratio("creates", 3), new Ratio("p99", 0.5)], table.Ratios);
        Assert.Contains(table.Lines(), line => line.EndsWith("600 /s   3.00x  goal 5x MISSED", StringComparison.Ordinal));
        Assert.Contains(table.Lines(), line => line.EndsWith("400 to 900", StringComparison.Ordinal));
        Assert.DoesNotContain(new ApiTable(columns, hasPeer: false).Lines(), line => line.Contains("goal", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("--rows cold,nope", "--rows")]
    [InlineData("--stores redis", "--stores")]
    [InlineData("--rounds 0", "--rounds")]
    [InlineData("--seconds soon", "--seconds")]
    [InlineData("--warm-up=-1", "--warm-up")]
    [InlineData("--ratios file", "--peer")]
    [InlineData("--pear /bin/true", "--pear")]
    public void Bad_options_are_refused_by_name(string line, string flag)
    {
        var (options, exitCode, message) = BenchmarkCommand.Read<ApiBenchmarkOptions>("apiserver", line.Split(' '));

        Assert.Equal((null, 2), (options, exitCode));
        Assert.Contains(flag, message, StringComparison.Ordinal);
    }

    private static ApiColumn Column(params (double Rate, double P99)[] rounds)
    {
        var column = new ApiColumn("", "", "");
        foreach (var (rate, p99) in rounds) column.Results.AddRange([new("creates", rate, "/s", Goal: 5), new("p99", p99, "ms")]);
        return column;
    }
}
