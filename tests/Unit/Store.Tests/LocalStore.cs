using Grpc.Net.Client;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ControlPlane.Store;
using MiniKube.ControlPlane.Store.Composition;
using MiniKube.ControlPlane.Store.Leases;
using MiniKube.ControlPlane.Store.Mvcc;
using MiniKube.ControlPlane.Store.State;
using MiniKube.ControlPlane.Store.Watch;
using MiniKube.Machinery.Grpc.Client;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.Store.Tests;

/// <summary>A store in this process: the real services and state machine on <see cref="LocalConsensus"/>.</summary>
public sealed class LocalStore : IAsyncDisposable
{
    private readonly StoreServer _server;
    private readonly StoreStateMachine _state;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _running;

    private LocalStore(StoreServer server, StoreStateMachine state, LocalConsensus consensus, string address)
    {
        _server = server;
        _state = state;
        Consensus = consensus;
        Address = address;
        Channel = GrpcChannels.Open(address);
        _running = server.RunAsync(_stop.Token);
    }

    public LocalConsensus Consensus { get; }

    internal WatchHub Watches { get; private init; } = null!;

    public string Address { get; }

    public GrpcChannel Channel { get; }

    public static async Task<LocalStore> StartAsync(
        Func<StoreOptions, StoreOptions>? configure = null, TimeProvider? time = null, Task? caughtUp = null)
    {
        time ??= TimeProvider.System;
        var options = new StoreOptions { ListenClientUrls = [$"http://127.0.0.1:{Ports.Take()}"] };
        options = configure?.Invoke(options) ?? options;
        var watches = new WatchHub();
        var state = new StoreStateMachine(new MemoryValueTier(), watches, new LeaseClock(time));
        var consensus = new LocalConsensus(state) { CaughtUp = caughtUp ?? Task.CompletedTask };
        var parts = new StoreParts(consensus, state, watches, new MetricRegistry());
        var server = new StoreServer(options, parts, NullLoggerFactory.Instance, time);
        var store = new LocalStore(server, state, consensus, options.ListenClientUrls[0]) { Watches = watches };
        while (!server.Urls.Any() && !store._running.IsCompleted) await Task.Yield();
        if (store._running.IsFaulted) await store._running;
        return store;
    }

    public async ValueTask DisposeAsync()
    {
        Channel.Dispose();
        await _stop.CancelAsync();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _server.DisposeAsync();
        _state.Dispose();
        _stop.Dispose();
    }
}
