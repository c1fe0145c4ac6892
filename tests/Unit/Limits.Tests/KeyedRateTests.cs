using Microsoft.Extensions.Time.Testing;
using MiniKube.Machinery.Limits;

namespace MiniKube.Limits.Tests;

public sealed class KeyedRateTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void A_key_gets_its_burst_and_then_one_per_interval()
    {
        var limit = LimitTests.Of(1);
        var rate = new KeyedRate<string>(limit, burst: 3, Second, _time);

        Assert.Equal(3, Enumerable.Range(0, 10).Count(_ => rate.TryTake("a")));
        Assert.Equal(7, limit.TimesReached);
        Assert.True(rate.TryTake("b"));
        _time.Advance(2 * Second);
        Assert.Equal(2, Enumerable.Range(0, 10).Count(_ => rate.TryTake("a")));
        Assert.Equal([Second, 2 * Second], [rate.Reserve("a"), rate.Reserve("a")]);
    }

    [Fact]
    public async Task A_cancelled_wait_does_not_delay_the_next()
    {
        var rate = new KeyedRate<string>(null, burst: 1, Second, _time);
        await rate.WaitAsync("a", default);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => rate.WaitAsync("a", new CancellationToken(canceled: true)).AsTask());
        Assert.Equal(Second, rate.Reserve("a"));
    }
}
