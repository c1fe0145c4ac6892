using MiniKube.Benchmarks.Testing;

namespace MiniKube.Benchmarks.Tests.Testing;

public sealed class TestingOptionsTests
{
    [Theory]
    [InlineData("--rounds abc", "--rounds")]
    [InlineData("--rounds=0", "--rounds")]
    [InlineData("--nodes -1", "--nodes")]
    [InlineData("--nodes 10001", "--nodes")]
    [InlineData("--idle-seconds 0", "--idle-seconds")]
    [InlineData("--only first,last", "--only")]
    [InlineData("--ruonds 1", "--ruonds")]
    public void A_wrong_option_is_refused_by_name(string line, string named)
    {
        var result = BenchmarkCommand.Read<TestingBenchmarkOptions>("testing", line.Split(' '));

        Assert.Equal((null, 2), (result.Options, result.ExitCode));
        Assert.Contains(named, result.Text, StringComparison.Ordinal);
    }
}
