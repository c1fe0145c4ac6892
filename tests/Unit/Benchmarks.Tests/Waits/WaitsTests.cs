using MiniKube.Benchmarks.Waits;

namespace MiniKube.Benchmarks.Tests.Waits;

public sealed class WaitsTests
{
    [Theory]
    [InlineData("--sizes 3,many", "--sizes")]
    [InlineData("--sizes 0", "--sizes")]
    [InlineData("--sizes 51", "--sizes")]
    [InlineData("--rounds 0", "--rounds")]
    [InlineData("--only cluster,machine", "--only")]
    [InlineData("--test", "--commits")]
    public void A_wrong_option_is_refused_by_name(string line, string named)
    {
        var result = BenchmarkCommand.Read<WaitsOptions>("waits", line.Split(' '));

        Assert.Equal((null, 2), (result.Options, result.ExitCode));
        Assert.Contains(named, result.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void The_table_has_the_median_of_each_build_and_leaves_out_what_was_not_measured()
    {
        var table = new WaitTable();
        foreach (var seconds in (double[])[90, 12.34, 11])
            table.Add("up", "new", seconds);
        table.Add("get", "new", 0.126);
        table.Add("up", "old", 25.4);

        Assert.Equal(["| Wait, in seconds | new | old |", "|---|---|---|", "| up | 12.3 | 25 |", "| get | 0.13 |  |"], table.Lines());
    }
}
