using System.Threading.Channels;

namespace MiniKube.ControlPlane.ApiServer.Storage.Cache;

/// <summary>
/// A watch on a kind: a queue between the cache and the connection, bounded in number and in bytes. A watcher that falls a whole queue
/// behind is ended, and what its client has not received is dropped: the client resumes by resourceVersion. Disposing the watcher ends the
/// watch.
/// </summary>
public sealed class CacheWatcher : IWatchEvents
{
    private const int Capacity = 1000;
    private const long MaxBytes = 8 << 20;

    private readonly Channel<WatchItem> _queue = Channel.CreateBounded<WatchItem>(new BoundedChannelOptions(Capacity)
    {
        SingleReader = false,
        SingleWriter = true,
        FullMode = BoundedChannelFullMode.Wait,
    });

    private readonly KindCache _cache;
    private readonly ObjectFilter _filter;
    private readonly bool _bookmarks;
    private long _bytes;
    private long _sendingBytes;
    private volatile bool _tooSlow;

    internal CacheWatcher(KindCache cache, ObjectFilter filter, bool bookmarks)
    {
        _cache = cache;
        _filter = filter;
        _bookmarks = bookmarks;
    }

    internal ObjectFilter Filter => _filter;

    /// <summary>Whether the cache ended the watch because the client was too slow.</summary>
    public bool TooSlow => _tooSlow;

    /// <summary>Whether nothing is waiting to be sent.</summary>
    public bool IsEmpty => !_queue.Reader.TryPeek(out _);

    /// <summary>The size of the queued objects.</summary>
    public long QueuedBytes => Volatile.Read(ref _bytes);

    /// <summary>The size of the queued objects, and of the one that is being sent.</summary>
    public long HeldBytes => QueuedBytes + Volatile.Read(ref _sendingBytes);

    /// <returns>False when the watch has ended.</returns>
    public ValueTask<bool> WaitAsync(CancellationToken cancellationToken) => _queue.Reader.WaitToReadAsync(cancellationToken);

    public bool TryRead(out WatchItem item)
    {
        bool hasItem = _queue.Reader.TryRead(out item);
        _sendingBytes = SizeOf(item);
        Interlocked.Add(ref _bytes, -_sendingBytes);
        return hasItem && !_tooSlow; // earlier items may have been dropped
    }

    public void Dispose()
    {
        _cache.Unregister(this);
        _queue.Writer.TryComplete();
    }

    internal void End() => _queue.Writer.TryComplete();

    /// <summary>The event for this watcher, or null if the change does not affect it.</summary>
    internal static WatchItem? Translate(CachedEvent change, ObjectFilter filter)
    {
        bool was = change.Previous is not null && filter.Matches(change.Previous);
        if (change.Type == ChangeType.Deleted)
            return was ? new WatchItem(WatchItemType.Deleted, change.Object, change.Revision) : null;
        bool now = change.KeepsSelection ? was : filter.Matches(change.Object);
        return (was, now) switch
        {
            (false, true) => new WatchItem(WatchItemType.Added, change.Object, change.Revision),
            (true, true) => new WatchItem(WatchItemType.Modified, change.Object, change.Revision,
                filter.NeedsConversion ? change : null),
            (true, false) => new WatchItem(WatchItemType.Deleted, change.Left, change.Revision),
            _ => null,
        };
    }

    /// <summary>Sends a bookmark if the client requested them and the queue is not full.</summary>
    internal void Bookmark(long revision)
    {
        if (_bookmarks)
            _queue.Writer.TryWrite(new WatchItem(WatchItemType.Bookmark, null, revision));
    }

    /// <returns>False if the watch has ended.</returns>
    internal bool Offer(IReadOnlyList<CachedEvent> changes) => changes.Count == 1
        ? Translate(changes[0], _filter) is not { } item || Push(item)
        : MakeResumable([.. Translate(changes)]).TrueForAll(Push);

    internal bool Push(WatchItem item)
    {
        long size = SizeOf(item);
        long waiting = Interlocked.Add(ref _bytes, size);
        if ((waiting == size || waiting <= MaxBytes) && _queue.Writer.TryWrite(item))
            return true;
        Abandon();
        return false;
    }

    /// <summary>Returns the events that the client has missed. If they exceed the size of a queue, only the earliest are returned, and
    /// the watch ends so that the client asks for the rest. A slow client would otherwise keep all of them in memory.</summary>
    internal List<WatchItem> Resume(IEnumerable<CachedEvent> changes)
    {
        List<WatchItem> missed = [];
        long bytes = 0;
        foreach (WatchItem item in Translate(changes))
        {
            if (bytes >= MaxBytes && item.Revision > missed[^1].Revision)
            {
                if (_bookmarks) // a selector on converted fields may still reject all of these events
                    missed.Add(new WatchItem(WatchItemType.Bookmark, null, missed[^1].Revision));
                Abandon();
                break;
            }
            bytes += SizeOf(item);
            missed.Add(item);
        }
        return MakeResumable(missed);
    }

    private IEnumerable<WatchItem> Translate(IEnumerable<CachedEvent> changes) =>
        changes.Select(change => Translate(change, _filter)).OfType<WatchItem>();

    /// <summary>Objects that expire together are deleted in one revision. All of these events but the last get the revision before it, so
    /// that a client whose watch ends among them receives some again instead of missing the rest.</summary>
    private static List<WatchItem> MakeResumable(List<WatchItem> items)
    {
        for (int i = 0; i < items.Count - 1; i++)
            if (items[i].Type == WatchItemType.Deleted && items[i].Revision == items[i + 1].Revision)
                items[i] = items[i] with { Revision = items[i].Revision - 1 };
        return items;
    }

    private void Abandon()
    {
        _tooSlow = true;
        _queue.Writer.TryComplete();
        while (_queue.Reader.TryRead(out _))
        {
            // Free the memory now: the client may keep the connection open for hours.
        }
    }

    internal static long SizeOf(WatchItem item) => item.Change?.Size ?? item.Object?.Footprint ?? 0;
}
