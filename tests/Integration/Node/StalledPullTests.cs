using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Time.Testing;
using MiniKube.Node.Kubelet.Runtime;
using static MiniKube.Integration.Tests.Node.ScriptedRegistry;

namespace MiniKube.Integration.Tests.Node;

/// <summary>The kubelet's watchdog beside the real containerd. The test decides when the watchdog checks a pull.</summary>
[SuppressMessage("Design", "CA1001", Justification = "xunit calls DisposeAsync.")]
public sealed class StalledPullTests : IAsyncLifetime
{
    private readonly WatchdogClock _clock = new();
    private CriNode _node = null!;
    private ScriptedRegistry _registry = null!;

    public async ValueTask InitializeAsync()
    {
        _registry = await StartAsync();
        _node = new CriNode { WatchdogTime = _clock };
        await _node.StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _node.DisposeAsync();
        await _registry.DisposeAsync();
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1_500_000)]
    public async Task A_stalled_download_fails_and_the_next_pull_succeeds(int sentBytes)
    {
        var download = Publish("app", 3_000_000);
        var pull = _node.PullAsync(download.Image);
        await download.SendAsync(sentBytes);

        await RequireStallAsync(pull);

        _registry.Routes[download.Path] = Sending(download.Archive);
        await _node.PullAsync(download.Image);
        Assert.Single(_node.Unpacked("app"));
    }

    [Fact]
    public async Task A_pull_fails_if_the_registry_never_answers()
    {
        var asked = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _registry.Routes["/v2/app/manifests/1"] = http =>
        {
            asked.TrySetResult();
            return Task.Delay(Timeout.Infinite, http.RequestAborted);
        };
        var pull = _node.PullAsync($"{_registry.Address}/app:1");
        await Task.WhenAny(asked.Task, pull);

        await RequireStallAsync(pull);
    }

    [Fact]
    public async Task A_download_of_a_few_bytes_a_minute_is_not_cut_off()
    {
        var download = Publish("app", 3_000_000);
        var pull = _node.PullAsync(download.Image);

        for (var check = 0; check < 2 * PullWatchdog.MaxIdleChecks && !pull.IsCompleted; check++)
        {
            await download.SendAsync(1);
            await _clock.RunCheckAsync(pull);
        }

        await download.FinishAsync();
        await pull;
    }

    [Fact]
    public async Task Only_the_stalled_pull_fails_and_not_one_that_downloads_or_waits_for_its_layer()
    {
        var stalled = Publish("stalled", 3_000_000);
        var slow = Publish("slow", 25_000_000);
        var slowPull = _node.PullAsync(slow.Image);
        await slow.SendAsync(0);
        var waitingPull = _node.PullAsync(slow.Image);
        var stalledPull = _node.PullAsync(stalled.Image);
        await stalled.SendAsync(1 << 20);

        for (var checksAfterStall = 0; checksAfterStall < 5; checksAfterStall += stalledPull.IsCompleted ? 1 : 0)
        {
            await slow.SendAsync(200_000);
            await _clock.RunCheckAsync(slowPull, waitingPull, stalledPull);
        }

        await Assert.ThrowsAsync<RuntimeException>(() => stalledPull);
        await slow.FinishAsync();
        await Task.WhenAll(slowPull, waitingPull);
    }

    private async Task RequireStallAsync(Task pull)
    {
        for (var check = 0; check < 10 * PullWatchdog.MaxIdleChecks && !pull.IsCompleted; check++)
            await _clock.RunCheckAsync(pull);

        Assert.True(pull.IsCompleted, "the pull still hangs");
        Assert.Equal("the pull made no progress for 5m0s", (await Assert.ThrowsAsync<RuntimeException>(() => pull)).Detail);
    }

    private Download Publish(string repository, int bytes)
    {
        var layer = LayerOf((repository, RandomNumberGenerator.GetBytes(bytes)));
        var download = new Download(_registry.Publish(repository, [layer]), PathOf(repository, layer), Gzip(layer));
        _registry.Routes[download.Path] = download.RespondAsync;
        // containerd closes an idle connection after 30 real seconds, which is later than the test's five minutes.
        foreach (var (path, route) in _registry.Routes)
        {
            _registry.Routes[path] = http =>
            {
                http.Response.Headers.Connection = "close";
                return route(http);
            };
        }

        return download;
    }

    /// <summary>A layer that the registry sends piece by piece, as the test tells it to.</summary>
    private sealed record Download(string Image, string Path, byte[] Archive)
    {
        private readonly TaskCompletionSource<HttpResponse> _response = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly TaskCompletionSource _finished = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private int _sent;

        public Task RespondAsync(HttpContext http)
        {
            http.Response.ContentLength = Archive.Length;
            _response.TrySetResult(http.Response);
            return _finished.Task.WaitAsync(http.RequestAborted);
        }

        /// <summary>Waits until containerd has asked for the layer.</summary>
        public async Task SendAsync(int bytes)
        {
            var response = await _response.Task.WaitAsync(TimeSpan.FromMinutes(5), TimeProvider.System, CancellationToken.None);
            await response.Body.WriteAsync(Archive.AsMemory(_sent, bytes), CancellationToken.None);
            _sent += bytes;
        }

        public async Task FinishAsync()
        {
            await SendAsync(Archive.Length - _sent);
            _finished.SetResult();
        }
    }

    private sealed class WatchdogClock() : FakeTimeProvider(DateTimeOffset.UtcNow)
    {
        private int _waiting;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = base.CreateTimer(callback, state, dueTime, period);
            Interlocked.Increment(ref _waiting);
            return timer;
        }

        /// <summary>Waits until the watchdog has finished its last check of each running pull, and starts the next.</summary>
        public async Task RunCheckAsync(params Task[] pulls)
        {
            while (Volatile.Read(ref _waiting) < pulls.Count(pull => !pull.IsCompleted))
                await Task.Delay(TimeSpan.FromMilliseconds(5), System, CancellationToken.None);

            Volatile.Write(ref _waiting, 0);
            Advance(PullWatchdog.CheckInterval);
        }
    }
}
