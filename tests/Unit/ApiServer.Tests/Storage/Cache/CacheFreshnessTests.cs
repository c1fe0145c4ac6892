using Etcdserverpb;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.ControlPlane.ApiServer.Storage.Etcd;
using MiniKube.Machinery.Grpc.Server;

namespace MiniKube.ApiServer.Tests.Storage.Cache;

/// <summary>A dead feed beside a living store is the server's own trouble; a dead store is not.</summary>
public sealed class CacheFreshnessTests : IAsyncLifetime
{
    private readonly StoreStandIn _store = new();
    private readonly CancellationTokenSource _end = new();
    private WebApplication? _app;
    private StoreConnection? _connection;
    private StoreFeed? _feed;
    private CacheFreshness? _freshness;
    private Task _following = Task.CompletedTask;

    public async ValueTask InitializeAsync()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton(_store);
        builder.Services.AddSingleton<KvStandIn>();
        builder.Services.AddSingleton<WatchStandIn>();
        builder.Services.AddGrpc();
        builder.WebHost.UseKestrelCore().ConfigureKestrel(
            k => k.UseGrpcLimits().Listen(System.Net.IPAddress.Loopback, 0, l => l.Protocols = HttpProtocols.Http2));
        _app = builder.Build();
        _app.UseRouting();
        _app.MapGrpcService<KvStandIn>();
        _app.MapGrpcService<WatchStandIn>();
        await _app.StartAsync();
        var options = new StoreOptions { Servers = [_app.Urls.First()], ReadBudget = TimeSpan.FromMilliseconds(300) };
        _connection = new StoreConnection(options, TimeProvider.System);
        _feed = new StoreFeed(_connection, TimeProvider.System, NullLogger.Instance) { OnChange = _ => { }, OnGap = _ => { } };
        var revisions = new RevisionReader(new StoreClient(_connection, options), () => _feed.Revision);
        _freshness = new CacheFreshness(_feed, _connection.Health, revisions, TimeProvider.System)
        {
            Grace = TimeSpan.Zero,
        };
        _following = _feed.RunAsync(_end.Token);
    }

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await _following;
        _connection!.Dispose();
        await _app!.DisposeAsync();
        _end.Dispose();
    }

    [Fact]
    public async Task A_dead_feed_is_told_while_the_store_answers_and_no_longer_when_it_is_back()
    {
        await EventuallyAsync(reason => reason is null);
        _store.WatchWorks = false;
        _store.EndWatches();
        _store.Revision = 9;
        var reason = await EventuallyAsync(reason => reason is not null);
        Assert.Matches(
            "^the watch on the store has been interrupted for [0-9]+s: .*no watching today.*; the caches are at revision 5, the store is at 9$",
            reason);
        Assert.Null(await _freshness!.StoreTroubleAsync(default));
        _store.WatchWorks = true;
        await EventuallyAsync(reason => reason is null);
    }

    [Fact]
    public async Task A_feed_that_is_open_and_brings_nothing_is_told_once_a_reader_missed_something()
    {
        await EventuallyAsync(reason => reason is null);
        await EventuallyAsync(_ => _feed!.Absence == TimeSpan.Zero);
        _store.Revision = 9;
        // A store that answers late counts as down, so this check has a clock that stands still.
        var client = new StoreClient(_connection!, new StoreOptions { Servers = [_app!.Urls.First()], ReadBudget = TimeSpan.FromMinutes(1) });
        var freshness = new CacheFreshness(_feed!, _connection!.Health, new(client, () => _feed!.Revision), new FakeTimeProvider());
        Assert.Null(await freshness.FeedTroubleAsync(default));
        _feed!.Missed(9);
        Assert.Equal("the watch on the store lags behind; the caches are at revision 5, the store is at 9",
            await freshness.FeedTroubleAsync(default));
    }

    [Fact]
    public async Task A_member_that_brings_nothing_is_left_for_one_that_does()
    {
        await EventuallyAsync(_ => _feed!.Absence == TimeSpan.Zero);
        _store.Revision = 9;
        Assert.True(await _feed!.CatchUpAsync(9, TimeSpan.FromSeconds(30), default));
    }

    [Theory]
    [InlineData(1, false, false)]
    [InlineData(1, true, true)]
    [InlineData(20, false, true)]
    public async Task After_a_move_the_watch_gets_time_to_catch_up(int silentSeconds, bool hasCaughtUp, bool movesAgain)
    {
        // Deadlines of calls are compared with the real clock.
        var time = new FakeTimeProvider(DateTimeOffset.UtcNow.AddHours(1));
        var feed = new StoreFeed(_connection!, time, NullLogger.Instance) { OnChange = _ => { }, OnGap = _ => { } };
        _following = Task.WhenAll(_following, feed.RunAsync(_end.Token));
        await ReconnectAsync();
        await MissAsync(1);
        await EventuallyAsync(_ => !feed.IsConnected);
        await ReconnectAsync();
        if (hasCaughtUp) Assert.True(await feed.CatchUpAsync(5, TimeSpan.Zero, default));

        await MissAsync(silentSeconds);
        _store.EndWatches();
        await EventuallyAsync(_ => !feed.IsConnected);
        await ReconnectAsync();

        Assert.Equal(movesAgain, !feed.Ended.Contains("no watching today", StringComparison.Ordinal));

        async Task MissAsync(int seconds)
        {
            Task<bool> waiting = feed.CatchUpAsync(9, TimeSpan.Zero, default);
            time.Advance(TimeSpan.FromSeconds(seconds));
            Assert.False(await waiting);
        }

        Task ReconnectAsync() => EventuallyAsync(_ =>
        {
            time.Advance(TimeSpan.FromMilliseconds(10));
            return feed.IsConnected;
        });
    }

    [Fact]
    public async Task Without_the_store_it_is_the_stores_trouble_alone()
    {
        await EventuallyAsync(reason => reason is null);
        _store.Refuses = "etcdserver: no leader";
        _store.WatchWorks = false;
        _store.EndWatches();
        await Assert.ThrowsAsync<RpcException>(
            () => new StoreClient(_connection!,
                new StoreOptions { Servers = [_app!.Urls.First()], ReadBudget = TimeSpan.FromMilliseconds(300) }).CurrentRevisionAsync(
                    default));
        Assert.Null(await _freshness!.FeedTroubleAsync(default));
        Assert.Contains("no leader", await _freshness.StoreTroubleAsync(default));
    }

    /// <summary>Calls to a store that is down get very little time, so a store that is merely slow would answer none of them.</summary>
    [Fact]
    public async Task A_store_that_commits_changes_is_not_down_although_a_call_has_timed_out()
    {
        await EventuallyAsync(_ => _feed!.Absence == TimeSpan.Zero);
        _connection!.Health.GaveUp(new RpcException(new Status(StatusCode.DeadlineExceeded, "")));

        _store.Change.SetResult(new Mvccpb.Event { Kv = new Mvccpb.KeyValue { ModRevision = 6 } });

        Assert.True(await _feed!.WaitForAsync(6, TimeSpan.FromMinutes(1), default));
        Assert.Null(_connection.Health.Down);
    }

    private async Task<string?> EventuallyAsync(Func<string?, bool> wanted)
    {
        while (true)
        {
            var reason = await _freshness!.FeedTroubleAsync(default);
            if (wanted(reason) && _feed!.Started.IsCompleted) return reason;
            await Task.Delay(20, _end.Token);
        }
    }

    private sealed class StoreStandIn
    {
        private TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public long Revision { get; set; } = 5;

        public bool WatchWorks { get; set; } = true;

        public string? Refuses { get; set; }

        public Task Ended => _ended.Task;

        public TaskCompletionSource<Mvccpb.Event> Change { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void EndWatches() =>
            Interlocked.Exchange(ref _ended, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
    }

    private sealed class KvStandIn(StoreStandIn store) : KV.KVBase
    {
        public override Task<RangeResponse> Range(RangeRequest request, ServerCallContext context) =>
            store.Refuses is { } why
                ? throw new RpcException(new Status(StatusCode.Unavailable, why))
                : Task.FromResult(new RangeResponse { Header = new ResponseHeader { Revision = store.Revision } });
    }

    private sealed class WatchStandIn(StoreStandIn store) : Watch.WatchBase
    {
        public override async Task Watch(IAsyncStreamReader<WatchRequest> requests, IServerStreamWriter<WatchResponse> responses,
            ServerCallContext context)
        {
            if (store.WatchWorks)
            {
                // A test may change the store as soon as the first response has arrived.
                var (header, ended) = (new ResponseHeader { Revision = store.Revision }, store.Ended);
                await responses.WriteAsync(new WatchResponse { Created = true, Header = header });
                await responses.WriteAsync(new WatchResponse { Header = header });
                if (await Task.WhenAny(ended, store.Change.Task).WaitAsync(context.CancellationToken) != ended)
                    await responses.WriteAsync(new WatchResponse { Header = header, Events = { await store.Change.Task } });
                await ended.WaitAsync(context.CancellationToken);
            }

            throw new RpcException(new Status(StatusCode.Unavailable, "no watching today"));
        }
    }
}
