using System.Text.Json;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage.Encryption;
using MiniKube.ControlPlane.ApiServer.Storage.Etcd;
using MiniKube.Machinery.Api.Errors;
using Mvccpb;

namespace MiniKube.ControlPlane.ApiServer.Storage.Cache;

/// <summary>All objects of one resource, listed once and then kept up to date by the store's feed. Readers take an immutable snapshot and
/// hold no lock; changes come from the feed's one loop, in revision order. Loaded on first use.</summary>
public sealed partial class KindCache
{
    private static readonly TimeSpan FeedTimeout = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private readonly EventWindow _window = new();
    private readonly WatcherSet _watchers = new();
    private readonly StoreClient _client;
    private readonly StoreFeed _feed;
    private readonly StoreEncryption _encryption;
    private readonly ILogger _log;
    private readonly string _folder;

    private volatile Contents? _contents;
    private Task? _loading;
    private PendingChanges? _pending;
    private int _gaps;
    private long _missing;
    private long _decodeErrors;

    public KindCache(ResourceDescriptor resource, StoreClient client, StoreFeed feed, StorageKeys keys, StoreEncryption encryption,
        ILogger log)
    {
        Resource = resource;
        _client = client;
        _feed = feed;
        _encryption = encryption;
        _log = log;
        _folder = keys.Folder(resource);
    }

    public ResourceDescriptor Resource { get; }

    public bool IsLoaded => _contents is not null;

    public int Count => _contents?.Items.Count ?? 0;

    /// <summary>Returns an object if the cache has it. Unlike <see cref="Snapshot"/>, this also works while the cache loads.</summary>
    public StoredObject? Peek(string ns, string name) => _contents?.Items.Find(StoredObject.KeyOf(ns, name));

    /// <summary>The number of stored values that were omitted because they could not be decoded.</summary>
    public long DecodeErrors => Interlocked.Read(ref _decodeErrors);

    /// <summary>
    /// Whether an object that is missing here was omitted because it cannot be decoded. Reads the store only if that has happened to an
    /// object of this kind.
    /// </summary>
    /// <exception cref="RpcException">The store cannot be read.</exception>
    public async ValueTask<bool> IsLeftOutAsync(string ns, string name, CancellationToken cancellationToken) =>
        DecodeErrors > 0 && (await _client.GetAsync(_folder + StoredObject.KeyOf(ns, name), 0, cancellationToken)).Value is not null;

    /// <summary>When the resource was removed; null while it is served. Set before the watches are ended.</summary>
    internal long? RetiredAt { get; set; }

    internal string Folder => _folder;

    /// <summary>Null if objects are kept as they are decoded.</summary>
    internal KeptForm? Keep { get; init; }

    /// <summary>Finds another cache of the same stored objects, with which this one can share memory.</summary>
    internal Func<KindCache, KindCache?>? Twin { get; init; }

    /// <summary>The readable objects. Null until the cache is loaded.</summary>
    internal SortedObjects? Objects => _contents?.Items;

    private sealed record Contents(SortedObjects Items, long LastChange, UnreadableObjects Unreadable);

    /// <summary>Loads the cache if it is not loaded yet.</summary>
    /// <exception cref="RpcException">The store cannot be read.</exception>
    public ValueTask EnsureLoadedAsync(CancellationToken cancellationToken)
    {
        if (_contents is not null)
            return default;
        lock (_gate)
        {
            if (_loading is null || _loading.IsFaulted || _loading.IsCanceled)
            {
                _loading = LoadAsync();
                // Otherwise the exception would be unobserved if all readers have been cancelled.
                _ = _loading.ContinueWith(static t => t.Exception, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously,
                    TaskScheduler.Default);
            }
            return new ValueTask(_loading.WaitAsync(cancellationToken));
        }
    }

    /// <summary>The current contents. Call <see cref="EnsureLoadedAsync"/> first.</summary>
    /// <exception cref="StatusException">503: the cache has just been invalidated.</exception>
    public ObjectSnapshot Snapshot()
    {
        long seen = _feed.Revision; // must be read first: all changes up to it are in the contents
        Contents now = _contents ?? throw Refilling();
        return new ObjectSnapshot(Math.Max(seen, now.LastChange), now.LastChange, now.Items) { Unreadable = now.Unreadable };
    }

    /// <summary>Discards the contents because changes were lost. Ends all watches; the next reader loads the cache again.</summary>
    /// <param name="missing">The revision up to which changes are missing.</param>
    internal void Invalidate(long missing)
    {
        lock (_gate)
        {
            _missing = missing;
            _contents = null;
            _loading = null;
            _lastRemembered = null;
            _gaps++;
            EndWatchers();
        }
    }

    /// <summary>Takes all changes of one revision from the feed. Called by the feed's loop only, in revision order.</summary>
    internal void Receive(IReadOnlyList<Event> changes)
    {
        lock (_gate)
        {
            if (_contents is not { } before)
            {
                _pending?.Add(changes);
                return;
            }
            var applied = new List<CachedEvent>(changes.Count);
            _contents = Apply(before, changes, applied);
            Tell(applied);
        }
    }

    private StatusException Refilling() =>
        ApiErrors.ServiceUnavailable($"the cache of {Resource.QualifiedResource} is being reloaded, please try again");

    /// <summary>Must be called with the gate held, so that every change from now on is either read from the store or pending.</summary>
    private async Task LoadAsync()
    {
        var pending = new PendingChanges();
        _pending = pending;
        int gapsBefore = _gaps;
        long atLeast = Math.Max(_feed.Revision, _missing);
        await Task.Yield();
        var (items, unreadable, first, revision) = await ReadNowAsync(atLeast);
        var listed = new Contents(IndexByNode(SortedObjects.From(items)), first, unreadable);
        bool feedHasCaughtUp = first == revision || await _feed.WaitForAsync(revision, FeedTimeout, CancellationToken.None);
        lock (_gate)
        {
            if (_gaps != gapsBefore || !feedHasCaughtUp)
                throw new RpcException(new Status(StatusCode.Aborted, "changes were missed while the cache was being filled"));
            // The earlier pages are brought up to the revision of the last one. Watches can resume only from there.
            revision = Math.Max(revision, pending.CompleteAfter);
            listed = Apply(listed, pending.InOrder.Where(c => c.Kv.ModRevision <= revision), []) with { LastChange = revision };
            _window.Reset(revision);
            // Readers take no lock: they must not see the contents without the changes that arrived in the meantime.
            _contents = Apply(listed, pending.InOrder, []);
            _pending = null;
        }
        StorageLog.CacheFilled(_log, Resource.QualifiedResource, items.Count, revision);
    }

    /// <summary>Every node lists its own pods. The feed must not read the fields of <see cref="DeferredObjects"/>.</summary>
    private SortedObjects IndexByNode(SortedObjects items) =>
        !Resource.IsCustom && Resource.Strategy.SelectableFields.Keys.ToList().IndexOf("spec.nodeName") is >= 0 and var field
            ? items.IndexedBy(field)
            : items;

    /// <summary>Returns the contents with the changes, and adds these to the window. Guarded by the gate.</summary>
    /// <param name="applied">Receives the changes that were not yet in the contents.</param>
    private Contents Apply(Contents contents, IEnumerable<Event> changes, List<CachedEvent> applied)
    {
        foreach (Event change in changes)
            contents = Apply(contents, change, applied);
        return contents;
    }

    private Contents Apply(Contents contents, Event change, List<CachedEvent> applied)
    {
        long revision = change.Kv.ModRevision;
        string tail = Tail(change.Kv);
        StoredObject? previous = contents.Items.Find(tail);
        KeyValue? unreadable = contents.Unreadable.Find(tail);
        if (revision < contents.LastChange || (previous?.ResourceVersion ?? unreadable?.ModRevision) >= revision)
            return contents; // a change of the same revision as the last one can be new: see StoreFeed.OnChange
        bool isDelete = change.Type == Event.Types.EventType.Delete;
        Decoded decoded = isDelete ? default : Decode(change.Kv);
        if (unreadable is not null || decoded.IsUnreadable || (previous is not null && decoded.Error is not null))
            return Interrupt(contents, tail, revision, decoded, change.Kv);
        if (ToCachedEvent(change, decoded.Object, previous) is not { } cached)
            return contents;
        _window.Objects = contents.Items.Count;
        _window.Add(cached);
        applied.Add(cached);
        return new Contents(isDelete ? contents.Items.Without(tail) : contents.Items.With(cached.Object), revision, contents.Unreadable);
    }

    /// <returns>Null if the change is about a value that cannot be decoded.</returns>
    private static CachedEvent? ToCachedEvent(Event change, StoredObject? obj, StoredObject? previous)
    {
        if (change.Type != Event.Types.EventType.Delete)
            return obj is null ? null : new CachedEvent(previous is null ? ChangeType.Added : ChangeType.Modified, obj, previous);
        return previous is null
            ? null
            : new CachedEvent(ChangeType.Deleted, ObjectCodec.AtRevision(previous, change.Kv.ModRevision), previous);
    }

    private string Tail(KeyValue kv) => System.Text.Encoding.UTF8.GetString(kv.Key.Span[_folder.Length..]);
}
