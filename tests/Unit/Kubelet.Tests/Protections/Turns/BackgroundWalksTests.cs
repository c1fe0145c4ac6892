using Microsoft.Extensions.Logging.Abstractions;

namespace MiniKube.Kubelet.Tests.Protections.Turns;

/// <summary>All walks belong to one namespace. The clock moves only during the slow walk, so a pause would never end.</summary>
public sealed class BackgroundWalksTests : IDisposable
{
    private readonly TestTime _time = new();
    private readonly CancellationTokenSource _guard = new(TimeSpan.FromMinutes(1));
    private readonly TaskCompletionSource<CancellationToken> _slowWalk = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly BackgroundWalks<string> _walks;

    public BackgroundWalksTests() => _walks = new(_time, NullLogger.Instance);

    public void Dispose() => _guard.Dispose();

    [Fact]
    public async Task A_reset_cancels_a_walk_and_discards_its_result()
    {
        var token = await BeginAsync(("a", Slow));
        _walks.Reset();
        Assert.True(token.IsCancellationRequested);
        Assert.Empty(await MeasureAsync());
        Assert.Equal("new", (await MeasureAsync(("a", _ => "new")))["a"]);
    }

    [Fact]
    public async Task A_key_that_disappears_neither_stops_nor_delays_the_other_walks()
    {
        var token = await BeginAsync(("gone", Slow), ("a", _ => "first"));
        _walks.KeepOnly(["a"]);
        Assert.True(token.IsCancellationRequested);
        await UntilAsync(async () => (await MeasureAsync()).GetValueOrDefault("a") == "first");
        await UntilAsync(async () => (await MeasureAsync(("a", _ => "second")))["a"] == "second");
        Assert.Equal(["a"], (await MeasureAsync()).Keys);
    }

    [Fact]
    public async Task A_walk_that_fails_does_not_stop_the_others_and_is_tried_again()
    {
        Assert.Equal(["b"], (await MeasureAsync(("a", _ => throw new InvalidOperationException()), ("b", _ => "b"))).Keys);
        Assert.Equal("a", (await MeasureAsync(("a", _ => "a")))["a"]);
    }

    [Fact]
    public async Task A_result_is_kept_while_only_other_keys_are_measured()
    {
        await MeasureAsync(("a", _ => "a"));
        Assert.Equal("a", (await MeasureAsync(("b", _ => "b")))["a"]);
    }

    private string Slow(CancellationToken cancellationToken)
    {
        _slowWalk.SetResult(cancellationToken);
        cancellationToken.WaitHandle.WaitOne(TimeSpan.FromMinutes(1));
        return "old";
    }

    /// <summary>Returns when the slow walk has taken an hour, and the call that started it has returned.</summary>
    private async Task<CancellationToken> BeginAsync(params (string, Func<CancellationToken, string>)[] walks)
    {
        var call = MeasureAsync(walks);
        var token = await _slowWalk.Task.WaitAsync(_guard.Token);
        _time.Advance(3600);
        await call;
        return token;
    }

    private Task<IReadOnlyDictionary<string, string>> MeasureAsync(params (string Key, Func<CancellationToken, string> Walk)[] walks) =>
        _walks.MeasureAsync([.. walks.Select(w => ("shop", w.Key, w.Walk))], _guard.Token);

    private async Task UntilAsync(Func<Task<bool>> condition)
    {
        while (!await condition()) await Task.Delay(10, _guard.Token);
    }
}
