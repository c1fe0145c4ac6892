using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Tracing;

namespace MiniKube.Machinery.Client.Informers;

/// <summary>A cache of the objects of one kind, kept up to date by list and watch, that calls its handlers for every change, in order.
/// It keeps its content while the server cannot be reached.</summary>
public sealed class SharedInformer<T> : IInformer, IReflectorSink<T>
    where T : class, IKubeObject
{
    private readonly ObjectCache<T> _cache = new();
    private readonly CacheProgress _progress = new();
    private readonly TaskCompletionSource _synced = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _dispatch = new();
    private readonly List<Handler> _handlers = [];
    private readonly List<Handler> _deleteEventHandlers = [];
    private readonly Reflector<T> _reflector;
    private readonly ILogger _log;
    private readonly ResourceType _type;
    private Action? _relisted;

    internal SharedInformer(ResourceClient<T> client, ReflectorScope scope, ServerPresence presence, TimeProvider time, ILogger log)
    {
        (_log, _type) = (log, client.Type);
        _reflector = new Reflector<T>(client, scope, this, presence, time, log);
    }

    public ILister<T> Lister => _cache;

    /// <summary>Whether the first list is in the cache and the handlers were called for it.</summary>
    public bool HasSynced => _synced.Task.IsCompletedSuccessfully;

    /// <summary>Adds an index by computed values. If there is one of this name, it stays: several readers may ask for the same.</summary>
    public void AddIndex(string name, Func<T, IEnumerable<string>> keys) => _cache.AddIndex(name, keys);

    /// <summary>Handlers are called one after another on the informer's loop and must not block. The cache already contains the change.
    /// A handler that is added later is first called for every object in the cache, on the caller's thread.</summary>
    public void AddHandler(Action<T>? added = null, Action<T, T>? updated = null, Action<T>? deleted = null)
    {
        var handler = new Handler(added, updated, deleted);
        lock (_dispatch)
        {
            _handlers.Add(handler);
            foreach (var known in _cache.List()) Notify(handler, null, known);
        }
    }

    /// <summary>The handler is called after each list but the first. Events may have been lost before it: an object that was created and
    /// deleted in the meantime is never reported.</summary>
    public void AddRelistHandler(Action relisted)
    {
        lock (_dispatch) _relisted += relisted;
    }

    /// <summary>The handler is called before the others, and only for a deletion that a watch reports, with the version of the deletion.
    /// An object that is missing from a list may never have been deleted, if the store has been restored.</summary>
    public void AddDeleteEventHandler(Action<T> deleted)
    {
        lock (_dispatch) _deleteEventHandlers.Add(new Handler(null, null, deleted));
    }

    /// <summary>Calls back once, when the cache has all changes up to this revision of the store: at once, or on the informer's loop. The
    /// callback must not block or throw. After a restore of the store to an older revision, this can take any time.</summary>
    public void WhenReached(long revision, Action reached) => _progress.WhenReached(revision, reached);

    public Task WaitForSyncAsync(CancellationToken cancellationToken) => _synced.Task.WaitAsync(cancellationToken);

    Task IInformer.RunAsync(CancellationToken cancellationToken) => _reflector.RunAsync(cancellationToken);

    void IReflectorSink<T>.Replace(IReadOnlyList<T> items, IReadOnlyCollection<string> unreadable) =>
        ((IReflectorSink<T>)this).Replace(items, unreadable, version: "");

    void IReflectorSink<T>.Replace(IReadOnlyList<T> items, IReadOnlyCollection<string> unreadable, string version)
    {
        lock (_dispatch)
        {
            var gone = _cache.Keys();
            gone.ExceptWith(unreadable);
            foreach (var item in items)
            {
                using var step = Tracer.Current?.Begin("list", $"Finds {_type.Kind} {item.Name} in a list.", StepKind.Relay)
                    ?.Saw(_type, item);
                gone.Remove(item.Key);
                Set(item);
            }

            foreach (var key in gone) Remove(key);
            _progress.Advance(version, isList: true);
            if (HasSynced) _relisted?.Invoke();
        }

        _synced.TrySetResult();
    }

    T IReflectorSink<T>.Reuse(T item) => _cache.Get(item.Key) is { } known && IsSameVersion(known, item) ? known : item;

    void IReflectorSink<T>.Apply(WatchEvent<T> change)
    {
        lock (_dispatch)
        {
            if (change.Type == WatchEventType.Deleted) Remove(change.Object.Key, change.IsUnreadable ? null : change.Object);
            else Set(change.Object, isEvent: true);
            _progress.Advance(change.Object.ResourceVersion);
        }
    }

    void IReflectorSink<T>.Reached(string version) => _progress.Advance(version);

    private static bool IsSameVersion(T a, T b) => a.ResourceVersion == b.ResourceVersion && a.Uid == b.Uid;

    private void Set(T item, bool isEvent = false)
    {
        var known = _cache.Get(item.Key);
        if (known is not null && IsSameVersion(known, item)) return;
        _cache.Set(item);

        // This comes before the handlers, so that the work that they start does not find the cache behind.
        if (isEvent) _progress.Advance(item.ResourceVersion);
        if (known is not null && known.Uid != item.Uid)
        {
            // It was deleted and created again in the meantime: these are two objects, not one that changed.
            Notify(known, null);
            known = null;
        }

        Notify(known, item);
    }

    private void Remove(string key, T? last = null)
    {
        if (_cache.Remove(key) is not { } known) return;
        if (last is not null)
        {
            foreach (var handler in _deleteEventHandlers) Notify(handler, last, null);
        }

        Notify(last ?? known, null);
    }

    private void Notify(T? before, T? after)
    {
        foreach (var handler in _handlers) Notify(handler, before, after);
    }

    private void Notify(Handler handler, T? before, T? after)
    {
        try
        {
            if (after is null) handler.Deleted?.Invoke(before!);
            else if (before is null) handler.Added?.Invoke(after);
            else handler.Updated?.Invoke(before, after);
        }
        catch (Exception e)
        {
            ClientLog.HandlerFailed(_log, e, _type.Kind, (after ?? before!).Key);
        }
    }

    private sealed record Handler(Action<T>? Added, Action<T, T>? Updated, Action<T>? Deleted);
}

/// <summary>An informer of any kind, as its factory sees it.</summary>
internal interface IInformer
{
    Task RunAsync(CancellationToken cancellationToken);

    Task WaitForSyncAsync(CancellationToken cancellationToken);
}
