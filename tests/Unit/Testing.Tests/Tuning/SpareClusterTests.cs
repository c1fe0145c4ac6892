using MiniKube.Testing.Host.Tuning;

namespace MiniKube.Testing.Tests.Tuning;

public sealed class SpareClusterTests
{
    private readonly TaskCompletionSource<string> _discarded = new();
    private int _starts;

    [Fact]
    public async Task A_single_cluster_gets_no_spare()
    {
        await using (var spare = Create()) Assert.Equal("a1", await TakeAsync(spare, "a"));

        Assert.Equal(1, _starts);
    }

    [Fact]
    public async Task The_third_cluster_of_a_kind_is_the_spare_and_the_last_spare_is_stopped()
    {
        await using (var spare = Create())
            Assert.Equal(["a1", "a2", "a3"], [await TakeAsync(spare, "a"), await TakeAsync(spare, "a"), await TakeAsync(spare, "a")]);

        Assert.Equal("a4", await _discarded.Task);
    }

    [Fact]
    public async Task A_spare_of_another_kind_is_stopped_and_not_used()
    {
        await using var spare = Create();
        await TakeAsync(spare, "a");
        await TakeAsync(spare, "a");

        Assert.StartsWith("b", await TakeAsync(spare, "b"), StringComparison.Ordinal);
        Assert.StartsWith("a", await _discarded.Task, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_spare_that_has_failed_is_replaced()
    {
        await using var spare = Create();
        Task<string> FailThird(CancellationToken _) =>
            Interlocked.Increment(ref _starts) is var n && n == 3 ? Task.FromException<string>(new IOException()) : Task.FromResult($"a{n}");
        await spare.TakeAsync("a", FailThird, CancellationToken.None);
        await spare.TakeAsync("a", FailThird, CancellationToken.None);

        Assert.Equal("a4", await spare.TakeAsync("a", FailThird, CancellationToken.None));
    }

    private SpareCluster<string> Create() => new(cluster => Task.FromResult(_discarded.TrySetResult(cluster)));

    private Task<string> TakeAsync(SpareCluster<string> spare, string kind) =>
        spare.TakeAsync(kind, _ => Task.FromResult($"{kind}{Interlocked.Increment(ref _starts)}"), CancellationToken.None);
}
