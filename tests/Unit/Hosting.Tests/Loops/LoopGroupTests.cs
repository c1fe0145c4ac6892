using System.Collections.Concurrent;
using Microsoft.Extensions.Time.Testing;
using MiniKube.Machinery.Hosting.Loops;

namespace MiniKube.Hosting.Tests.Loops;

public sealed class LoopGroupTests
{
    private readonly ConcurrentQueue<string> _ended = [];
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public async Task A_loop_that_fails_stops_the_others_and_is_the_reason()
    {
        var group = new LoopGroup(_time).Add("informers", Until("informers"))
            .Add("lease expiry", _ => throw new IOException("no space left"));
        var failure = await Assert.ThrowsAsync<LoopException>(() => group.RunAsync(CancellationToken.None));
        Assert.Equal("lease expiry: no space left", failure.Message);
        Assert.IsType<IOException>(failure.InnerException);
        Assert.Equal(["informers"], _ended);
    }

    [Fact]
    public async Task A_loop_that_ends_by_itself_is_a_failure_too()
    {
        var group = new LoopGroup(_time).Add("informers", Until("informers")).Add("events", _ => Task.CompletedTask);
        Assert.Equal("events ended unexpectedly",
            (await Assert.ThrowsAsync<LoopException>(() => group.RunAsync(CancellationToken.None))).Message);
        var main = new LoopGroup(_time).Add("informers", Until("informers"));
        Assert.Equal("server ended unexpectedly",
            (await Assert.ThrowsAsync<LoopException>(
                () => main.RunAsync("server", _ => Task.CompletedTask, CancellationToken.None))).Message);
        Assert.Equal(["informers", "informers"], _ended);
    }

    /// <summary>Such as a request's own limit that nobody caught.</summary>
    [Fact]
    public async Task A_cancellation_that_nobody_asked_for_is_a_failure()
    {
        var group = new LoopGroup(_time).Add("backups", _ => Task.FromCanceled(new CancellationToken(true)));
        Assert.StartsWith("backups: ", (await Assert.ThrowsAsync<LoopException>(() => group.RunAsync(CancellationToken.None))).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task When_asked_to_stop_the_main_loop_ends_first()
    {
        using var stop = new CancellationTokenSource();
        var begun = new TaskCompletionSource();
        var group = new LoopGroup(_time).AddTask("first list", _ => Task.CompletedTask).Add("informers", Until("informers"));
        var running = group.RunAsync(
            "server",
            ct =>
            {
                begun.SetResult();
                return Until("server")(ct);
            },
            stop.Token);
        await begun.Task;
        Assert.False(running.IsCompleted);
        await stop.CancelAsync();
        await running;
        Assert.Equal(["server", "informers"], _ended);
    }

    [Fact]
    public async Task A_loop_that_does_not_stop_is_left_behind_and_named()
    {
        using var stop = new CancellationTokenSource();
        var told = new TaskCompletionSource();
        var group = new LoopGroup(_time) { StopTimeout = TimeSpan.FromMilliseconds(100) }.Add("stuck", ct =>
        {
            ct.Register(told.SetResult);
            return new TaskCompletionSource().Task;
        });
        var running = group.RunAsync("server", Until("server"), stop.Token);
        await stop.CancelAsync();
        await told.Task; // the main loop has ended by now, so only the stuck one can be late
        while (await Task.WhenAny(running, Task.Delay(10)) != running) _time.Advance(group.StopTimeout);
        Assert.Equal("stuck did not stop within 0.1s", (await Assert.ThrowsAsync<LoopException>(() => running)).Message);
    }

    private Func<CancellationToken, Task> Until(string name) => async ct =>
    {
        try
        {
            await Task.Delay(Timeout.Infinite, ct);
        }
        finally
        {
            _ended.Enqueue(name);
        }
    };
}
