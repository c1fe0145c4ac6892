using MiniKube.Addons.Console.Watching;

namespace MiniKube.Console.Tests;

public sealed class OpenPagesTests
{
    private readonly OpenPages _pages = new();

    [Fact]
    public async Task A_new_page_is_shown_the_timeline_and_the_latest_state()
    {
        _pages.Show("view", "1");
        _pages.Show("view", "2");
        _pages.Append(["{}", "{}"]);
        using var page = _pages.Open()!;
        _pages.Show("view", "3");
        Assert.Equal<Update>([new("timeline", "[{},{}]"), new("view", "2"), new("view", "3")], await page.ReadAsync(default).Take(3).ToListAsync());
    }

    [Fact]
    public async Task Events_do_not_displace_faults()
    {
        _pages.Append(["\"fault\""]);
        _pages.Append([.. Enumerable.Range(0, 2000).Select(i => $"{i}")], areEvents: true);
        using var page = _pages.Open()!;
        Assert.StartsWith("[\"fault\",1000,", (await page.ReadAsync(default).FirstAsync()).Json, StringComparison.Ordinal);
    }

    [Fact]
    public void The_number_of_pages_is_limited()
    {
        var open = Enumerable.Range(0, 20).Select(_ => _pages.Open()).ToList();
        Assert.DoesNotContain(null, open);
        Assert.Null(_pages.Open());
        open[0]!.Dispose();
        Assert.NotNull(_pages.Open());
    }

    [Fact]
    public async Task A_page_that_does_not_read_is_disconnected()
    {
        using var page = _pages.Open()!;
        for (var i = 0; i < 1000; i++) _pages.Show("view", "{}");
        Assert.InRange((await page.ReadAsync(default).ToListAsync()).Count, 1, 100);
    }

    [Fact]
    public async Task Work_runs_only_while_a_page_is_open()
    {
        using var stop = new CancellationTokenSource();
        var started = new TaskCompletionSource();
        var running = _pages.RunWhileOpenAsync(async token =>
        {
            started.TrySetResult();
            await Task.Delay(Timeout.Infinite, token);
        }, stop.Token);
        Assert.False(started.Task.IsCompleted);
        using var page = _pages.Open();
        await started.Task;
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }
}
