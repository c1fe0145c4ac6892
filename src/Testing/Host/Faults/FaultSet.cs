using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Host.Faults;

/// <summary>The faults of one cluster, and the open requests that a new fault may have to reach. One lock guards both.</summary>
/// <param name="stopping">Cancelled when the API server ends its streams.</param>
internal sealed class FaultSet(ClusterState cluster, TimeProvider time, CancellationToken stopping)
{
    /// <summary>How many released faults are remembered for <see cref="WatchFault.HasErased"/>.</summary>
    private const int MaxReleased = 1000;

    private readonly Dictionary<HttpContext, Caller> _streams = [];
    private readonly HashSet<FaultyWatch> _watches = [];
    private readonly Queue<WatchFault> _released = new();
    private volatile ClientFault[] _faults = [];
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Lock Gate { get; } = new();

    public ClusterState Cluster => cluster;

    public TimeProvider Time => time;

    public CancellationToken Stopping => stopping;

    /// <summary>In the order in which they were added.</summary>
    public IReadOnlyList<ClientFault> All => _faults;

    /// <summary>The faults that may act on a request of the caller, or count it. This takes no lock, because every request asks.
    /// </summary>
    public ClientFault[] Of(Caller caller) => _faults is { Length: > 0 } all
        ? [.. all.Where(fault => (fault.State != FaultState.Released && fault.Concerns(caller)) || fault.WaitsFor(caller))]
        : [];

    public FaultReport Report(ClientFault fault)
    {
        lock (Gate) return new(fault.Plan.Id, fault.Plan.Spec, fault.State, fault.Fired, _watches.Sum(watch => watch.WithheldBy(fault)));
    }

    public void Add(ClientFault fault)
    {
        lock (Gate)
        {
            _faults = [.. _faults, fault];
            if (fault.Plan.Spec.AtWrite is null) Start(fault, fault.Plan.AddedAt);
        }
    }

    /// <summary>Does nothing unless the fault is waiting.</summary>
    /// <param name="revision">Matters only for a fault of watches.</param>
    public void Start(ClientFault fault, long revision)
    {
        lock (Gate)
        {
            if (fault.State != FaultState.Waiting) return;
            fault.State = FaultState.Active;
            if (fault.Plan.Duration is { } duration) _ = ReleaseLaterAsync(fault, duration);
            fault.OnStart();
            NotifyWaiters();
            if (fault.CutsOff) ResetStreams(fault);
            if (fault is not WatchFault ofWatches) return;
            ofWatches.StartedAt = revision;
            foreach (var watch in _watches) watch.Offer(ofWatches);
        }
    }

    /// <summary>Does nothing if the fault has been released.</summary>
    public void Release(ClientFault fault, long revision)
    {
        lock (Gate)
        {
            var wasActive = fault.State == FaultState.Active;
            fault.State = FaultState.Released;
            NotifyWaiters();
            if (!wasActive || fault is not WatchFault ofWatches) return;
            ofWatches.ReleasedAt = revision;
            foreach (var watch in _watches) watch.Withdraw(ofWatches);
            _released.Enqueue(ofWatches);
            if (_released.Count > MaxReleased) _released.Dequeue();
        }
    }

    public void Remove(ClientFault fault, long revision)
    {
        lock (Gate)
        {
            Release(fault, revision);
            _faults = [.. _faults.Where(other => other != fault)];
        }
    }

    /// <summary>Returns when the fault has fired that often or has been released, or when the time is up.</summary>
    public async Task WaitAsync(ClientFault fault, long fired, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, stopping);
        stop.CancelAfter(timeout);
        while (!stop.IsCancellationRequested)
        {
            Task changed;
            lock (Gate)
            {
                if (fault.Fired >= fired || fault.State == FaultState.Released) return;
                changed = _changed.Task;
            }

            await changed.WaitAsync(stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>To be called with the lock held, after a fault may have fired.</summary>
    public void NotifyWaiters() => Interlocked.Exchange(ref _changed, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();

    /// <summary>Runs a long request so that <see cref="ResetStreams"/> reaches it.</summary>
    public async Task TrackAsync(HttpContext http, Caller caller, Func<Task> run)
    {
        lock (Gate) _streams.Add(http, caller);
        try
        {
            await run();
        }
        finally
        {
            lock (Gate) _streams.Remove(http);
        }
    }

    /// <summary>Aborts the watches, logs and sessions of a fault's client.</summary>
    public void ResetStreams(ClientFault fault)
    {
        lock (Gate)
        {
            foreach (var (http, _) in _streams.Where(stream => fault.Concerns(stream.Value)).ToList()) http.Abort();
        }
    }

    /// <summary>Offers a watch the active faults, and from now on those that start.</summary>
    public void Register(FaultyWatch watch)
    {
        lock (Gate)
        {
            foreach (var fault in _faults.OfType<WatchFault>().Where(f => f.State == FaultState.Active)) watch.Offer(fault);
            watch.HasBegun = true;
            _watches.Add(watch);
        }
    }

    public void Unregister(FaultyWatch watch)
    {
        lock (Gate) _watches.Remove(watch);
    }

    /// <exception cref="StatusException">410: a released fault has erased one of the events that the watch has missed.</exception>
    public void RequireResumable(FaultyWatch watch, IReadOnlyList<WatchItem> missed)
    {
        lock (Gate)
        {
            if (_released.LastOrDefault(fault => watch.IsSelectedBy(fault) && missed.Any(fault.HasErased)) is not { } erasing) return;
            erasing.Fired++;
            throw ApiErrors.TooOldResourceVersion(watch.Query.Revision ?? 0, erasing.ReleasedAt);
        }
    }

    private async Task ReleaseLaterAsync(ClientFault fault, TimeSpan duration)
    {
        await Task.Delay(duration, time, stopping)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        if (!stopping.IsCancellationRequested) Release(fault, cluster.KnownRevision);
    }
}
