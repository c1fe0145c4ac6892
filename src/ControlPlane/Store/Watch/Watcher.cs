using Etcdserverpb;
using MiniKube.ControlPlane.Store.Mvcc;
using static Etcdserverpb.WatchCreateRequest.Types;

namespace MiniKube.ControlPlane.Store.Watch;

/// <summary>
/// One watch of a stream: what it wants, and from which revision on it has to be served. Marked and taken under the hub's lock.
/// </summary>
internal sealed class Watcher(long id, KeyRange range, WatchCreateRequest request, Action wake)
{
    private readonly bool _noPuts = request.Filters.Contains(FilterType.Noput);
    private readonly bool _noDeletes = request.Filters.Contains(FilterType.Nodelete);
    private long _pendingFrom;
    private long _servingFrom;

    public long Id { get; } = id;

    public KeyRange Range { get; } = range;

    public bool WantsPrevious { get; } = request.PrevKv;

    public bool WantsFragments { get; } = request.Fragment;

    public bool WantsProgress { get; } = request.ProgressNotify;

    /// <summary>Earlier changes are not wanted.</summary>
    public long Start { get; set; }

    /// <summary>Whether events have been sent since the last progress notification was due.</summary>
    public bool WasBusy { get; set; }

    /// <summary>The first revision for which there may still be events, including those being sent; 0 if there are none.</summary>
    public long Behind => Volatile.Read(ref _servingFrom) is var serving and not 0 ? serving : _pendingFrom;

    /// <summary>Sets the first revision of those being sent; 0 when all have been sent.</summary>
    public void Serving(long from) => Volatile.Write(ref _servingFrom, from);

    /// <summary>Whether a progress notification for this revision would move the client back before its start.</summary>
    public bool IsInTheFuture(long revision) => Start > revision + 1;

    public bool Wants(Change change) => change.Version.Main >= Start && !(change.Version.IsDeletion ? _noDeletes : _noPuts);

    /// <summary>Returns whether it has become pending; <see cref="Wake"/> must then follow.</summary>
    public bool Mark(IReadOnlyList<Change> changes)
    {
        if (_pendingFrom != 0) return false;
        for (var i = 0; i < changes.Count; i++)
        {
            if (!Range.Contains(changes[i].History.Key)) continue;
            _pendingFrom = changes[i].Version.Main;
            return true;
        }

        return false;
    }

    /// <summary>Wakes its stream.</summary>
    public void Wake() => wake();

    public void MarkFrom(long revision)
    {
        if (_pendingFrom == 0) _pendingFrom = revision;
        wake();
    }

    /// <summary>Takes the revision to serve from; null if there is nothing to send.</summary>
    public long? Take()
    {
        if (_pendingFrom == 0) return null;
        var from = _pendingFrom;
        _pendingFrom = 0;
        Serving(from);
        return from;
    }
}
