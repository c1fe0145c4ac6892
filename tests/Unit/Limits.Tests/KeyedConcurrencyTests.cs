using Microsoft.Extensions.Time.Testing;
using MiniKube.Machinery.Limits;

namespace MiniKube.Limits.Tests;

public sealed class KeyedConcurrencyTests
{
    [Fact]
    public async Task A_key_waits_only_for_its_own_turns()
    {
        var limit = LimitTests.Of(2);
        var turns = new KeyedConcurrency(limit);
        var first = await turns.EnterAsync("a", default);
        using var second = await turns.EnterAsync("a", default);
        var third = turns.EnterAsync("a", default);
        using var other = await turns.EnterAsync("b", default);
        using var exempt = await turns.EnterAsync(null, default);

        Assert.False(third.IsCompleted);
        Assert.Equal(1, limit.TimesReached);
        first.Dispose();
        first.Dispose();
        using var admitted = await third;
        Assert.False(turns.EnterAsync("a", default).IsCompleted);
    }

    [Fact]
    public async Task A_wait_for_the_total_that_is_cancelled_frees_the_turn_of_its_key()
    {
        var turns = new KeyedConcurrency(LimitTests.Of(1), inTotal: 1);
        var first = await turns.EnterAsync("a", default);
        using var cancel = new CancellationTokenSource();
        var waiting = turns.EnterAsync("b", cancel.Token);

        Assert.False(waiting.IsCompleted);
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
        first.Dispose();
        Assert.True(turns.EnterAsync("b", default).IsCompleted);
    }

    [Fact]
    public async Task A_long_operation_continues_after_its_turn()
    {
        var (time, slow, turn) = (new FakeTimeProvider(), new TaskCompletionSource(), TimeSpan.FromSeconds(1));
        var turns = new KeyedConcurrency(LimitTests.Of(1));
        var first = turns.RunAsync("a", () => slow.Task, turn, time, default);
        var second = turns.RunAsync("a", () => Task.CompletedTask, turn, time, default);

        Assert.False(second.IsCompleted);
        time.Advance(turn);
        await second;
        Assert.False(first.IsCompleted);
        slow.SetException(new IOException("failed"));
        await Assert.ThrowsAsync<IOException>(() => first);
    }
}
