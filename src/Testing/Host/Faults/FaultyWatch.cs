using MiniKube.ControlPlane.ApiServer.Http.Reading;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.Testing.Host.Faults;

/// <summary>A watch as faults see it. Every watch is one, because a fault may come at any time. It works on events before they are
/// encoded, so formats and transports make no difference. This part is guarded by the lock of the <see cref="FaultSet"/>.</summary>
internal sealed partial class FaultyWatch(FaultSet faults, ClientRequest request) : IWatchSource
{
    private readonly List<WatchFault> _attached = [];
    private readonly HashSet<WatchFault> _fired = [];
    private WatchFault[] _holding = [];
    private long? _listAt;
    private bool _isSilent;
    private bool _isClosed;
    private StatusException? _error;

    public CollectionView View { get; private set; } = null!;

    public ListQuery Query => request.Query;

    /// <summary>False while the faults that were there before the watch are attached.</summary>
    public bool HasBegun { get; set; }

    /// <summary>Whether the watch may resume across events that a released fault has erased.</summary>
    public bool HasAllHistory { get; set; }

    public async ValueTask<StartedWatch> StartAsync(KindCache cache, ObjectFilter filter, ListQuery query,
        CancellationToken cancellationToken)
    {
        View = CollectionView.Of(request, filter.Name);
        faults.Register(this);
        try
        {
            var started = _listAt is { } revision
                ? await StartAtAsync(cache, filter, revision, cancellationToken)
                : WatchVerb.Start(cache, filter, query);
            _source = started.Queue;
            if (!query.ListsFirst && !HasAllHistory) faults.RequireResumable(this, started.First);
            lock (faults.Gate)
            {
                if (_error is not null) throw _error;
                if (!_isSilent && (query.ListsFirst || _attached.Count == 0)) return started with { Queue = this };
                foreach (var item in started.First) Receive(item);
                return new StartedWatch(this, [], Listed: 0);
            }
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    public bool IsSelectedBy(WatchFault fault) => fault.Concerns(request.Caller) && fault.Plan.Target.Overlaps(View);

    /// <summary>Attaches a fault if it selects this watch.</summary>
    public void Offer(WatchFault fault)
    {
        if (_isClosed || !IsSelectedBy(fault) || !fault.TryClaim()) return;
        _attached.Add(fault);
        fault.Attach(this);
        Wake();
    }

    public void Withdraw(WatchFault fault)
    {
        if (!_attached.Remove(fault)) return;
        fault.Detach(this);
        Wake();
    }

    public int WithheldBy(ClientFault fault) => _holding.Contains(fault) ? _held.Count(item => item.Type != WatchItemType.Bookmark) : 0;

    /// <summary>Begins with the objects of an earlier revision. Only possible until the watch <see cref="HasBegun"/>.</summary>
    public void ListAt(WatchFault fault, long revision)
    {
        _listAt = revision;
        Fire(fault);
    }

    /// <summary>Sends nothing more, not even the end of the watch, until <see cref="Close"/>.</summary>
    public void Silence(WatchFault fault)
    {
        _isSilent = true;
        Fire(fault);
    }

    /// <summary>Ends the watch without the events that are withheld. The client resumes it.</summary>
    public void Close() => _isClosed = true;

    /// <summary>Ends the watch with 410, without the events that are withheld. The client must list again.</summary>
    public void Expire(WatchFault fault, long oldest)
    {
        _error ??= ApiErrors.TooOldResourceVersion(Query.Revision ?? 0, oldest);
        Close();
        Fire(fault);
    }

    private void Fire(WatchFault fault)
    {
        if (!_fired.Add(fault)) return;
        fault.Fired++;
        faults.NotifyWaiters();
    }

    private async Task<StartedWatch> StartAtAsync(KindCache cache, ObjectFilter filter, long revision, CancellationToken cancellationToken)
    {
        var past = await cache.AtAsync(revision, filter.Namespace, "", limit: 0, cancellationToken);
        await faults.Cluster.BackfillAsync(cache, revision, cancellationToken);
        var objects = WatchVerb.Additions(filter, past.Items);
        var watcher = cache.Watch(revision, filter, Query.AllowWatchBookmarks, out var later);
        lock (faults.Gate)
        {
            foreach (var item in later) Receive(item);
        }

        return new StartedWatch(watcher, objects, revision);
    }
}
