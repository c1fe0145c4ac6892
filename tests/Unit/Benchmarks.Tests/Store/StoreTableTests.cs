using MiniKube.Benchmarks.Charts;
using MiniKube.Benchmarks.Store;
using MiniKube.Benchmarks.Store.Load;

namespace MiniKube.Benchmarks.Tests.Store;

public sealed class StoreTableTests
{
    private static readonly Measurement Etcd = new(Rate: 1000, P50: 1, P99: 10, Cores: 1);

    [Theory]
    [InlineData("put-1", 1100, 10, "1.10x")]
    [InlineData("put-1", 900, 10, "0.90x  BEHIND")]
    [InlineData("put-1", 1100, 20, "1.10x  p99 BEHIND")]
    [InlineData("get-serializable-100", 900, 10, "0.90x  BEHIND, goal 1.5x MISSED")]
    [InlineData("get-linearizable-100", 1400, 10, "1.40x  goal 1.5x MISSED")]
    [InlineData(ColdBenchmark.Linearizable, 1500, 10, "1.50x  goal 1.5x met")]
    public void A_row_says_if_it_is_behind_or_misses_its_goal(string name, double rate, double p99, string end)
    {
        using var output = new StringWriter();
        new StoreTable(output).Rates(name, Etcd, Etcd with { Rate = rate, P99 = p99 });
        Assert.EndsWith(end, output.ToString().TrimEnd(), StringComparison.Ordinal);
    }

    [Fact]
    public void Less_memory_is_better_and_a_row_of_one_store_has_no_ratio()
    {
        var table = new StoreTable(TextWriter.Null);
        table.Costs(StoreTable.MemoryAfterGets, "MB", etcd: 100, ours: 125);
        table.Rates("put-1", etcd: null, ours: Etcd);
        Assert.Equal([new Ratio("store: memory after the cold gets", 0.8)], table.Ratios);
    }

    [Fact]
    public void A_limit_of_calls_is_shared_by_all_connections()
    {
        var workload = CallWorkload.Get(100, serializable: true).Limited(3);
        Func<long> first = workload.Keys(0), second = workload.Keys(1);
        Assert.Equal([true, true, true, false, false], new[] { first, second, first, second, first }.Select(next => next() >= 0));
    }
}
