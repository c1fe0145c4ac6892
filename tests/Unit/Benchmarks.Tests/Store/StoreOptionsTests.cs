using MiniKube.Benchmarks.Store;

namespace MiniKube.Benchmarks.Tests.Store;

public sealed class StoreOptionsTests
{
    private static readonly string[] Programs = ["--etcd", Environment.ProcessPath!, "--store", Environment.ProcessPath!];

    [Theory]
    [InlineData("--secnods 3", "--secnods")]
    [InlineData("--seconds x", "--seconds")]
    [InlineData("--seconds NaN", "--seconds")]
    [InlineData("--warm-up=-1", "--warm-up")]
    [InlineData("--rounds 0", "--rounds")]
    [InlineData("--kills", "--kills")]
    [InlineData("--only both", "--only")]
    [InlineData("--only ours --ratios file", "--ratios")]
    [InlineData("--workloads get,put-7", "put-7")]
    [InlineData("--etcd /nowhere/etcd", "--etcd")]
    [InlineData("--store /nowhere/mk-store", "--store")]
    public void A_wrong_option_is_refused_by_name(string arguments, string named)
    {
        var (options, exitCode, message) = BenchmarkCommand.Read<StoreBenchmarkOptions>("store", [.. Programs, .. arguments.Split(' ')]);
        Assert.Equal((null, 2), (options, exitCode));
        Assert.Contains(named, message, StringComparison.Ordinal);
    }

    [Fact]
    public void Quick_changes_only_the_defaults()
    {
        var options = Read("--quick", "--rounds", "5");
        Assert.Equal((2, 5), (options.Seconds, options.Rounds));
    }

    [Fact]
    public void A_store_that_is_not_measured_need_not_exist() => Assert.Equal("ours", Read("--only", "ours", "--etcd", "/nowhere").Only);

    [Fact]
    public void A_word_selects_the_rows_that_begin_with_it() => Assert.Equal(
        ["memory-after-gets", "put-1", "get-linearizable-100", "get-serializable-100", "memory-85k"],
        StoreBenchmark.Workloads.Where(Read("--workloads", "put-1,get,memory").Includes));

    private static StoreBenchmarkOptions Read(params string[] arguments) =>
        BenchmarkCommand.Read<StoreBenchmarkOptions>("store", [.. Programs, .. arguments]).Options!;
}
