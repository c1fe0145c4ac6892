using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Hosting.Loops;

namespace MiniKube.Addons.Dns.Records;

/// <summary>Like an informer, but with a limit on memory, which also holds while a list arrives. A namespace may use a third of what the
/// others leave free. An object that does not fit is logged and left out until it changes or its namespace frees memory.</summary>
/// <param name="bytes">The limit for all namespaces together.</param>
/// <param name="sizeOf">The memory that an object and its records need.</param>
/// <param name="changed">Gets the old and the new object, after the cache has changed.</param>
internal sealed class BoundedCache<T>(long bytes, Func<T, long> sizeOf, Action<T?, T?> changed, ILogger log) : IReflectorSink<Received<T>>
    where T : class, IKubeObject
{
    private static readonly TimeSpan RefillInterval = TimeSpan.FromSeconds(15);
    private readonly Lock _gate = new();
    private readonly TaskCompletionSource _synced = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Dictionary<string, Usage> _namespaces = new(StringComparer.Ordinal);
    private long _used;

    public ObjectCache<T> Objects { get; } = new();

    public Task Synced => _synced.Task;

    /// <param name="kept">Reduces an object to what is needed.</param>
    public async Task RunAsync(ResourceClient<T> resource, Func<T, T> kept, TimeProvider time, CancellationToken cancellationToken)
    {
        var client = resource.Keeping(o => new Received<T> { Value = kept(o) });
        var reflector = new Reflector<Received<T>>(client.Observing((item, _) => Listed(item)), new(), this, time, log);
        await new LoopGroup(time).Add("watch", reflector.RunAsync).Add("refill", KeepRefillingAsync).RunAsync(cancellationToken);

        async Task KeepRefillingAsync(CancellationToken stop)
        {
            using var timer = new PeriodicTimer(RefillInterval, time);
            while (await timer.WaitForNextTickAsync(stop))
                await RefillAsync((ns, listed) => client.Observing((item, _) => listed(item)).ListAsync(ns, null, stop));
        }
    }

    /// <summary>Takes an item of a list that is still arriving.</summary>
    public void Listed(Received<T>? item)
    {
        lock (_gate) item?.Value = Set(item.Key, item.Namespace, item.Value);
    }

    public void Replace(IReadOnlyList<Received<T>> items, IReadOnlyCollection<string> unreadable)
    {
        var existing = items.Where(i => i.Value is not null).Select(i => i.Key).Concat(unreadable);
        lock (_gate)
        {
            foreach (var gone in Objects.List().ExceptBy(existing, o => o.Key)) Set(gone.Key, gone.Namespace, null);
            // A refill that began before this list may still bring deleted objects.
            foreach (var usage in _namespaces.Values) usage.Changes++;
        }

        _synced.TrySetResult();
    }

    public void Apply(WatchEvent<Received<T>> change)
    {
        lock (_gate) Set(change.Object.Key, change.Object.Namespace, change.Type == WatchEventType.Deleted ? null : change.Object.Value);
    }

    /// <summary>Lists the namespaces that may have room for what was left out. The watch continues, so that others do not wait. If it
    /// reports a change in the namespace, the rest of the list may be outdated, and the next call tries again.</summary>
    public async Task RefillAsync(Func<string, Action<Received<T>?>, Task> list)
    {
        List<KeyValuePair<string, Usage>> due;
        lock (_gate) due = [.. _namespaces.Where(n => n.Value is { IsIncomplete: true, HasShrunk: true })];
        foreach (var (ns, usage) in due)
        {
            var (expected, isIncomplete) = (usage.Changes, false);
            try
            {
                await list(ns, Add);
                lock (_gate)
                {
                    if (usage.Changes == expected) (usage.IsIncomplete, usage.HasShrunk) = (isIncomplete, false);
                }
            }
            catch (Exception e)
            {
                log.RefillFailed(typeof(T).Name, ns, e.Message);
            }

            void Add(Received<T>? item)
            {
                lock (_gate)
                {
                    if (item is not null && usage.Changes == expected && Objects.Get(item.Key) is null)
                    {
                        isIncomplete |= Set(item.Key, ns, item.Value) is null;
                        expected = usage.Changes;
                    }

                    item?.Value = null;
                }
            }
        }
    }

    /// <returns>What the cache has under the key afterwards.</returns>
    private T? Set(string key, string ns, T? now)
    {
        var old = Objects.Get(key);
        if (old is not null && old.ResourceVersion == now?.ResourceVersion && old.Uid == now?.Uid) return old;
        if (!_namespaces.TryGetValue(ns, out var usage)) _namespaces[ns] = usage = new Usage();
        var (oldSize, limit) = (old is null ? 0 : sizeOf(old), (bytes - _used + usage.Bytes) / 3);
        var growth = (now is null ? 0 : sizeOf(now)) - oldSize;
        if (growth > 0 && usage.Bytes + growth > limit)
        {
            log.LeftOut(typeof(T).Name, key, limit >> 10);
            (now, growth, usage.IsIncomplete) = (null, -oldSize, true);
        }

        (usage.Bytes, _used) = (usage.Bytes + growth, _used + growth);
        usage.HasShrunk |= growth < 0;
        usage.Changes++;
        if (usage is { Bytes: 0, IsIncomplete: false }) _namespaces.Remove(ns);
        if (now is null) Objects.Remove(key);
        else Objects.Set(now);
        changed(old, now);
        return now;
    }

    private sealed class Usage
    {
        public long Bytes { get; set; }

        public long Changes { get; set; }

        public bool IsIncomplete { get; set; }

        public bool HasShrunk { get; set; }
    }
}

/// <summary>An object from the API server. A list holds all its items until it ends, so those that are left out are emptied.</summary>
internal sealed class Received<T> : IKubeObject
    where T : class, IKubeObject
{
    public T? Value { get; set; }

    public string? ApiVersion => Value?.ApiVersion;

    public string? Kind => Value?.Kind;

    public ObjectMeta? Metadata => Value?.Metadata;
}
