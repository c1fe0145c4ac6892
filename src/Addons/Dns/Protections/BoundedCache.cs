using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Hosting.Loops;

namespace MiniKube.Addons.Dns.Protections;

/// <summary>An informer with a memory limit, which also applies while a list is being received. When memory is full, the largest objects
/// of the largest namespace are evicted. They are restored when there is room again.</summary>
/// <param name="bytes">The total limit for all namespaces.</param>
/// <param name="sizeOf">Estimates the memory used by an object and its records. Must be positive.</param>
/// <param name="changed">Called with the old and the new object after each change.</param>
internal sealed partial class BoundedCache<T>(long bytes, Func<T, long> sizeOf, Action<T?, T?> changed, ILogger log)
    : IReflectorSink<Received<T>>
    where T : class, IKubeObject
{
    private readonly Lock _gate = new();
    private readonly TaskCompletionSource _synced = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly NamespaceUsage _usage = new();

    /// <summary>The cached items of the list being received, so that eviction can clear them. Null between lists.</summary>
    private Dictionary<string, Received<T>>? _listed;
    private bool _hasWarned;

    public ObjectCache<T> Objects { get; } = new();

    public Task Synced => _synced.Task;

    /// <param name="kept">Removes the fields that are not needed.</param>
    public async Task RunAsync(ResourceClient<T> resource, Func<T, T> kept, TimeProvider time, CancellationToken cancellationToken)
    {
        var client = resource.Keeping(o => new Received<T> { Value = kept(o) });
        var reflector = new Reflector<Received<T>>(client.Observing((item, _) => Listed(item)), new(), this, time, log);
        await new LoopGroup(time).Add("watch", reflector.RunAsync).Add("refill", KeepRefillingAsync).RunAsync(cancellationToken);

        async Task KeepRefillingAsync(CancellationToken stop)
        {
            using var timer = new PeriodicTimer(RefillInterval, time);
            while (await timer.WaitForNextTickAsync(stop))
                await RefillAsync((ns, listed) => client.Observing((item, _) => listed(item)).ListAsync(ns, null, stop), stop);
        }
    }

    /// <summary>Adds an item of a list that is still being received.</summary>
    public void Listed(Received<T>? item)
    {
        if (item?.Value is not { } obj) return;
        lock (_gate)
        {
            (_listed, _refill) = (_listed ?? [], null);
            item.Value = Set(obj.Key, obj.Namespace, obj);
            if (item.Value is not null) _listed[obj.Key] = item;
        }
    }

    public void Replace(IReadOnlyList<Received<T>> items, IReadOnlyCollection<string> unreadable)
    {
        var existing = items.Where(i => i.Value is not null).Select(i => i.Key).Concat(unreadable);
        lock (_gate)
        {
            // Abandon any refill that began before this list, because it could restore deleted objects.
            (_listed, _refill) = (null, null);
            foreach (var gone in Objects.List().ExceptBy(existing, o => o.Key)) Set(gone.Key, gone.Namespace, null);
            foreach (var ns in _incomplete.Keys) RecheckIfEmpty(ns);
        }

        _synced.TrySetResult();
    }

    public void Apply(WatchEvent<Received<T>> change)
    {
        var (key, ns, isDeleted) = (change.Object.Key, change.Object.Namespace, change.Type == WatchEventType.Deleted);
        lock (_gate)
        {
            if (_refill?.Namespace == ns) _refill.ChangedKeys.Add(key);
            Set(key, ns, isDeleted ? null : change.Object.Value);
            if (isDeleted) RecheckIfEmpty(ns);
        }
    }

    /// <returns>The cached object, or null if it was deleted or skipped.</returns>
    private T? Set(string key, string ns, T? now)
    {
        var old = Objects.Get(key);
        if (old is not null && old.ResourceVersion == now?.ResourceVersion && old.Uid == now?.Uid) return old;
        var size = now is null ? 0 : sizeOf(now);
        _usage.Resize(ns, key, old is null ? 0 : sizeOf(old), size);
        while (_usage.Total > bytes)
        {
            // In a tie, skip the incoming object instead of evicting one that is already being served.
            var largest = _usage.Of(ns) == _usage.Largest.Bytes ? ns : _usage.Largest.Name;
            var evicted = _usage.LargestObjectIn(largest);
            if (largest == ns && evicted.Bytes == size) (evicted.Key, now) = (key, null);
            else Publish(evicted.Key, null);
            _usage.Resize(largest, evicted.Key, evicted.Bytes, 0);
            MarkSkipped(evicted.Key, largest, evicted.Bytes);
        }

        Publish(key, now);
        return now;
    }

    private void Publish(string key, T? now)
    {
        var old = Objects.Get(key);
        if (now is null) Objects.Remove(key);
        else Objects.Set(now);
        if (_listed is not null && _listed.Remove(key, out var item)) item.Value = null;
        changed(old, now);
    }
}

/// <summary>Wraps an object from the API server. A list references all its items until it ends, so skipped ones are cleared.</summary>
internal sealed class Received<T> : IKubeObject
    where T : class, IKubeObject
{
    public T? Value { get; set; }

    public string? ApiVersion => Value?.ApiVersion;

    public string? Kind => Value?.Kind;

    public ObjectMeta? Metadata => Value?.Metadata;
}
