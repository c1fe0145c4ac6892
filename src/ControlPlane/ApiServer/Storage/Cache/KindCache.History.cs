using Etcdserverpb;
using Grpc.Core;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Storage.Etcd;
using MiniKube.Machinery.Api.Errors;
using Mvccpb;

namespace MiniKube.ControlPlane.ApiServer.Storage.Cache;

/// <summary>Reads from the store: the initial contents, and earlier revisions.</summary>
public sealed partial class KindCache
{
    private const int PageSize = 1000;

    private readonly PastVersions _past = new();

    /// <summary>Kept until the window is next trimmed, because all pages of a list ask for the same revision.</summary>
    private (long Revision, Lazy<SortedObjects> Items)? _lastRemembered;

    /// <summary>
    /// The objects at an earlier revision: computed from the recent changes, or read from the store if these do not go back far enough.
    /// </summary>
    /// <param name="ns">Empty for all namespaces. Objects of other namespaces, and those before <paramref name="from"/>, may be
    /// missing.</param>
    /// <param name="from">The first key within the namespace.</param>
    /// <param name="limit">The number of objects that are needed; 0 for all.</param>
    /// <exception cref="StatusException">410: the store has compacted that revision; 503.</exception>
    public async ValueTask<PastObjects> AtAsync(long revision, string ns, string from, long limit, CancellationToken cancellationToken)
    {
        if (Remembered(revision) is { } items)
            return new PastObjects(items, 0);
        string start = ns.Length == 0 ? _folder : $"{_folder}{ns}/";
        try
        {
            return await ReadPastAsync(start + from, StorageKeys.EndOf(start), revision, limit, cancellationToken);
        }
        catch (RpcException e)
        {
            throw StoreErrors.ToStatus(e, write: false);
        }
    }

    /// <summary>The revision at which an object was created: 0 if that has not happened after the given one, null if the cache's history
    /// is incomplete.</summary>
    internal long? CreationOf(string key, string uid, long after)
    {
        CachedEvent[] changes;
        bool isComplete;
        lock (_gate)
        {
            if (_contents is null)
                return null;
            isComplete = after >= _window.Start;
            changes = [.. _window.After(Math.Max(after, _window.Start)).Where(c => c.Type == ChangeType.Added && c.Object.Key == key)];
        }
        return changes.FirstOrDefault(c => c.Object.Uid == uid)?.Revision ?? (isComplete ? 0 : null);
    }

    /// <summary>The revision at which the cache was loaded, as long as earlier changes can be added; otherwise null.</summary>
    internal long? BackfillEnd
    {
        get
        {
            lock (_gate)
                return _contents is not null && _window.CanBeExtended ? _window.Start : null;
        }
    }

    /// <summary>Adds the changes from before the cache was loaded, so that watches can continue from there.</summary>
    /// <param name="changes">Those of <paramref name="recent"/> that belong to this cache.</param>
    internal void Backfill(RecentChanges recent, IEnumerable<Event> changes)
    {
        if (BackfillEnd is not { } end || end > recent.Through)
            return;
        long start = recent.After;
        var earlier = new List<CachedEvent>();
        foreach (Event change in changes.Where(c => c.Kv.ModRevision <= end))
        {
            Decoded now = change.Type == Event.Types.EventType.Delete ? default : TryDecode(change.Kv);
            Decoded before = change.PrevKv is { } value ? TryDecode(value) : default;
            if (now.IsUnreadable || before.IsUnreadable)
                start = change.Kv.ModRevision; // no event can tell this change, so no watch can continue from before it
            else if (ToCachedEvent(change, now.Object, before.Object) is { } cached)
                earlier.Add(cached);
        }
        lock (_gate)
        {
            if (BackfillEnd == end)
                _window.Extend(start, earlier.Where(e => e.Revision > start));
        }
    }

    /// <summary>The current objects without the changes after the revision; null if the cache no longer has all of these changes.</summary>
    private SortedObjects? Remembered(long revision)
    {
        Lazy<SortedObjects> items;
        lock (_gate)
        {
            if (_contents is not { } now || revision < _window.Start || now.Unreadable.Count > 0)
                return null;
            if (revision >= now.LastChange)
                return now.Items;
            if (_lastRemembered?.Revision != revision)
            {
                CachedEvent[] changes = [.. _window.After(revision)];
                _lastRemembered = (revision, new(() => Undo(now.Items, changes)));
            }
            items = _lastRemembered.Value.Items;
        }
        return items.Value;
    }

    private static SortedObjects Undo(SortedObjects items, CachedEvent[] changes)
    {
        foreach (CachedEvent change in changes.DistinctBy(c => c.Object.Key, StringComparer.Ordinal))
            items = change.Previous is { } before ? items.With(before) : items.Without(change.Object.Key);
        return items;
    }

    /// <summary>All current objects. Without a quorum, those that one member has, unless they are older than
    /// <paramref name="atLeast"/>.</summary>
    private async Task<Listing> ReadNowAsync(long atLeast)
    {
        string end = StorageKeys.EndOf(_folder);
        try
        {
            return await ReadAsync(end, serializable: false);
        }
        catch (RpcException) when (_client.Health.Down is not null)
        {
            Listing stale = await ReadAsync(end, serializable: true);
            if (stale.Revision >= atLeast)
                return stale;
            throw;
        }
    }

    private async Task<Listing> ReadAsync(string end, bool serializable)
    {
        var items = new List<StoredObject>();
        UnreadableObjects unreadable = UnreadableObjects.None;
        long revision = 0, first = 0;
        for (string from = _folder; ;)
        {
            (RangeResponse page, revision) = await ReadPageAsync(from, end, revision, serializable);
            if (first == 0)
                first = revision;
            await _encryption.FetchKeysAsync(Resource, page.Kvs);
            foreach (KeyValue kv in page.Kvs)
            {
                Decoded decoded = Decode(kv, items.Count);
                if (decoded.Object is { } obj)
                    items.Add(obj);
                else if (decoded.IsUnreadable)
                    unreadable = unreadable.With(Tail(kv), kv);
            }
            if (!page.More || page.Kvs.Count == 0)
                return new Listing(items, unreadable, first, revision);
            from = page.Kvs[^1].Key.ToStringUtf8() + "\0";
        }
    }

    /// <summary>Reads at the current revision if the given one is 0 or has been compacted. A store that grows fast is compacted every few
    /// seconds, so a long listing that started again would never end.</summary>
    private async Task<(RangeResponse Page, long Revision)> ReadPageAsync(string from, string end, long revision, bool serializable)
    {
        try
        {
            RangeResponse page = await _client.RangeAsync(from, end, revision, PageSize, serializable, CancellationToken.None);
            return (page, revision == 0 ? page.Header.Revision : revision);
        }
        catch (RpcException e) when (revision > 0 && !serializable && StoreErrors.IsCompacted(e))
        {
            return await ReadPageAsync(from, end, 0, serializable);
        }
    }

    /// <summary>Reads the keys from the store, and the values of those objects only that have changed since.</summary>
    private async Task<PastObjects> ReadPastAsync(string from, string end, long revision, long limit, CancellationToken cancellationToken)
    {
        var items = new List<StoredObject>();
        while (true)
        {
            long size = limit > 0 ? Math.Min(limit - items.Count, PageSize) : PageSize;
            RangeResponse page = await _client.RangeAsync(from, end, revision, size, false, cancellationToken, keysOnly: true);
            StoredObject?[] found = await Task.WhenAll(page.Kvs.Select(kv => VersionAsync(kv, revision, cancellationToken)));
            items.AddRange(found.OfType<StoredObject>());
            if (!page.More || page.Kvs.Count == 0 || (limit > 0 && items.Count >= limit))
                return new PastObjects(SortedObjects.From(items), page.More ? page.Count - page.Kvs.Count : 0);
            from = page.Kvs[^1].Key.ToStringUtf8() + "\0";
        }
    }

    /// <param name="kv">A key without its value.</param>
    private Task<StoredObject?> VersionAsync(KeyValue kv, long revision, CancellationToken cancellationToken)
    {
        string tail = Tail(kv);
        return _contents?.Items.Find(tail) is { } now && now.ResourceVersion == kv.ModRevision
            ? Task.FromResult<StoredObject?>(now)
            : _past.GetAsync(tail, kv.ModRevision, stop => ReadVersionAsync(tail, revision, stop), cancellationToken);
    }

    private async Task<StoredObject?> ReadVersionAsync(string tail, long revision, CancellationToken cancellationToken)
    {
        if ((await _client.GetAsync(_folder + tail, revision, cancellationToken)).Value is not { } kv)
            return null;
        await _encryption.FetchKeysAsync(Resource, [kv]);
        Decoded decoded = Decode(kv);
        return decoded.IsUnreadable ? throw UnreadableObjects.Error(kv) : decoded.Object;
    }

    /// <param name="First">The revision of the first page. The changes between it and that of the last page may be missing.</param>
    private sealed record Listing(List<StoredObject> Items, UnreadableObjects Unreadable, long First, long Revision);
}

/// <summary>Objects at an earlier revision.</summary>
/// <param name="Unread">How many objects follow that were not read, because they are not needed.</param>
public readonly record struct PastObjects(SortedObjects Items, long Unread);
