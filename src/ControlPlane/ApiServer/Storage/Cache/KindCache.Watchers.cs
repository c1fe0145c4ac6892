using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Selectors;

namespace MiniKube.ControlPlane.ApiServer.Storage.Cache;

/// <summary>The watches on a kind. None can start on a retired cache, which prunes objects by an old schema.</summary>
public sealed partial class KindCache
{
    public int WatcherCount
    {
        get
        {
            lock (_gate)
                return _watchers.Count;
        }
    }

    /// <summary>
    /// Starts a watch. Each change is either in <paramref name="missed"/> or comes through the watcher's queue, never both.
    /// </summary>
    /// <param name="since">The revision the client has seen.</param>
    /// <exception cref="StatusException">410: the cache no longer has all changes since that revision.</exception>
    public CacheWatcher Watch(long since, ObjectFilter filter, bool bookmarks, out IReadOnlyList<WatchItem> missed)
    {
        var watcher = new CacheWatcher(this, filter, bookmarks);
        CachedEvent[] changes;
        lock (_gate)
        {
            if (_contents is null || RetiredAt is not null)
                throw Refilling();
            RequireReadable(filter.Namespace, filter.Name);
            if (since < _window.Start)
                throw ApiErrors.TooOldResourceVersion(since, _window.Start);
            changes = [.. _window.After(since)];
            _watchers.Add(watcher);
        }
        // Selectors can take long, and the feed of all caches waits for the gate.
        missed = watcher.Resume(changes);
        return watcher;
    }

    /// <summary>Starts a watch that continues from the returned snapshot.</summary>
    public CacheWatcher WatchFromNow(ObjectFilter filter, bool bookmarks, out ObjectSnapshot snapshot)
    {
        lock (_gate)
        {
            RequireReadable(filter.Namespace, filter.Name);
            return Register(new CacheWatcher(this, filter, bookmarks), out snapshot);
        }
    }

    /// <summary>Watches all objects for the server's own loops, which must also run while some objects cannot be decrypted.</summary>
    internal CacheWatcher WatchReadable(out ObjectSnapshot snapshot)
    {
        var all = new ObjectFilter(Resource, "", Selector.Everything, FieldSelector.Everything);
        return Register(new CacheWatcher(this, all, bookmarks: false), out snapshot);
    }

    internal CacheWatcher[] Watchers()
    {
        lock (_gate)
            return [.. _watchers.All];
    }

    /// <summary>Sends the current revision to those of these watchers that requested bookmarks, and have not ended.</summary>
    internal void Bookmark(CacheWatcher[] watchers)
    {
        lock (_gate)
        {
            if (_contents is null)
                return;
            long revision = Math.Max(_feed.Revision, _contents.LastChange);
            foreach (CacheWatcher watcher in watchers.Where(_watchers.Contains))
                watcher.Bookmark(revision);
        }
    }

    /// <summary>The current revision if a watcher has taken all of its events, otherwise 0. A quiet watch that resumed from its last
    /// event would find that the window has moved on, and would have to list again.</summary>
    internal long RevisionReachedBy(IWatchEvents events)
    {
        lock (_gate)
        {
            return _contents is not null && events is CacheWatcher { TooSlow: false, IsEmpty: true } watcher && _watchers.Contains(watcher)
                ? Math.Max(_feed.Revision, _contents.LastChange)
                : 0;
        }
    }

    internal void TrimWindow()
    {
        lock (_gate)
        {
            _window.Trim();
            _lastRemembered = null;
        }
    }

    internal void EndWatchers()
    {
        lock (_gate)
        {
            foreach (CacheWatcher watcher in _watchers.All)
                watcher.End();
            _watchers.Clear();
        }
    }

    internal void Unregister(CacheWatcher watcher)
    {
        lock (_gate)
            _watchers.Remove(watcher);
    }

    private CacheWatcher Register(CacheWatcher watcher, out ObjectSnapshot snapshot)
    {
        lock (_gate)
        {
            if (_contents is null || RetiredAt is not null)
                throw Refilling();
            snapshot = Snapshot();
            _watchers.Add(watcher);
        }
        return watcher;
    }

    private void Tell(List<CachedEvent> changes)
    {
        if (_watchers.Offer(changes) is not { } ended)
            return;
        foreach (CacheWatcher watcher in ended)
        {
            StorageLog.SlowWatcher(_log, Resource.QualifiedResource);
            _watchers.Remove(watcher);
        }
    }
}
