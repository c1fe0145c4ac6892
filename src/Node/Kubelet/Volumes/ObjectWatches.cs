using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Node.Kubelet.Resources;

namespace MiniKube.Node.Kubelet.Volumes;

/// <summary>Watches single objects of one kind, each for as long as some pod refers to it. Objects beyond a namespace's
/// share of watches are cached, and read again when a pod asks for them.</summary>
public sealed class ObjectWatches<T>(
    KubeClient client, string kind, Func<bool> serverSeen, TimeProvider time, ILogger log, Action<IReadOnlyCollection<string>> changed)
        : IAsyncDisposable
    where T : class, IKubeObject
{
    /// <summary>A <see cref="NamespaceLimit"/>. ConfigMaps and Secrets together leave the kubelet a tenth of a user's watches.</summary>
    private const int WatchesPerNamespace = ApiLimits.UserStreams * 45 / 100 / 2;

    /// <summary>Watched objects up to this size are kept even if their namespace has reached its limit. Other objects count as at least
    /// this much, which limits their number.</summary>
    private const long SmallBytes = 32 * 1024;

    private static readonly TimeSpan CacheLifetime = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ReadTimeoutWithoutServer = TimeSpan.FromMilliseconds(250);
    private readonly Lock _gate = new();
    private readonly Dictionary<string, Watch> _watches = new(StringComparer.Ordinal);
    private readonly CancellationTokenSource _stop = new();
    private ITimer? _refresh;

    /// <summary>The limit for the total size of the objects of one namespace, beyond <see cref="GuaranteedBytes"/>.</summary>
    public long MaxNamespaceBytes { get; init; } = 64 * 1024 * 1024;

    /// <summary>A namespace can use this much regardless of the others.</summary>
    private long GuaranteedBytes => MaxNamespaceBytes / 32;

    /// <inheritdoc cref="IReferencedObjects.ConfigMapAsync"/>
    public async Task<T?> GetAsync(Pod pod, string name, CancellationToken cancellationToken)
    {
        var watch = Join(pod, name);
        try
        {
            // After a failure, the cached object is used without waiting for the server.
            if (serverSeen() && watch.Problem.Length == 0) await watch.Reading.WaitAsync(cancellationToken);
            await watch.Synced.WaitAsync(serverSeen() ? ReadTimeout : ReadTimeoutWithoutServer, time, cancellationToken);
        }
        catch (TimeoutException e)
        {
            throw new ObjectUnavailableException(
                $"failed to read {kind} \"{name}\": {(watch.Problem.Length > 0 ? watch.Problem : "timed out waiting for the condition")}",
                e);
        }

        lock (_gate)
        {
            return watch.IsRefused ? throw OverLimit(name) : watch.Current;
        }
    }

    public void ForgetPod(string podUid)
    {
        lock (_gate)
        {
            foreach (var (key, watch) in _watches.ToArray())
            {
                if (!watch.Users.Remove(podUid) || watch.Users.Count > 0) continue;
                watch.Stop();
                _watches.Remove(key);
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_refresh is not null) await _refresh.DisposeAsync();
        await _stop.CancelAsync();
        _stop.Dispose();
    }

    private Watch Join(Pod pod, string name)
    {
        lock (_gate)
        {
            var key = $"{pod.Namespace}/{name}";
            if (!_watches.TryGetValue(key, out var watch) || (watch.IsRefused && Fits(watch)))
            {
                var previous = watch;
                watch = new Watch(this, key, CancellationTokenSource.CreateLinkedTokenSource(_stop.Token))
                {
                    Namespace = pod.Namespace,
                    Users = previous?.Users ?? [],
                    IsWatched = previous?.IsWatched ?? MayWatch(pod.Namespace),
                };
                Start(watch, name);
                previous?.Stop();
                _watches[key] = watch;
            }

            var isStale = watch.Users.Add(pod.Uid) || !watch.Synced.IsCompleted || time.GetElapsedTime(watch.ReadAt) >= CacheLifetime;
            if (isStale && !watch.IsWatched && watch.Reading.IsCompleted)
                (watch.ReadAt, watch.Reading) = (time.GetTimestamp(), Task.Run(() => ReadAsync(watch, name), CancellationToken.None));
            return watch;
        }
    }

    private void Start(Watch watch, string name)
    {
        if (!Fits(watch))
        {
            watch.Stop();
            throw OverLimit(name);
        }

        if (!watch.IsWatched)
        {
            _refresh ??= time.CreateTimer(_ => RefreshUnwatched(), null, 2 * CacheLifetime, 2 * CacheLifetime);
            return;
        }

        var scope = new ReflectorScope(watch.Namespace, $"metadata.name={name}");
        var reflector = new Reflector<T>(client.Resource<T>(), scope, watch, time, NullLogger.Instance);
        var stop = watch.Cancel.Token;
        _ = Task.Run(() => reflector.RunAsync(stop), stop);
    }

    /// <summary>Makes the pods ask again for the objects in their volumes.</summary>
    private void RefreshUnwatched()
    {
        HashSet<string> users;
        lock (_gate) users = [.. _watches.Values.Where(w => !w.IsWatched).SelectMany(w => w.Users)];
        Notify(users);
    }

    private async Task ReadAsync(Watch watch, string name)
    {
        using var patience = new CancellationTokenSource(ReadTimeout, time);
        try
        {
            var options = new ListOptions { FieldSelector = $"metadata.name={name}" };
            var list = await client.Resource<T>().ListAsync(watch.Namespace, options, patience.Token);
            watch.Replace(list.Items, [.. list.Unreadable.Select(u => u.Key)]);
        }
        catch (Exception e)
        {
            watch.Failed(e);
        }
    }

    private ObjectUnavailableException OverLimit(string name) =>
        new($"failed to read {kind} \"{name}\": the {kind}s that the namespace uses on this node exceed its share of memory")
        {
            IsOverLimit = true,
        };

    private bool MayWatch(string ns) => NamespaceLimit.Allows(WatchesPerNamespace, ns,
        _watches.Values.Where(w => w.IsWatched).Select(w => (w.Namespace, 1L)).Append((ns, 1L)));

    private bool Fits(Watch watch)
    {
        // A small object without a watch was charged in full before it was read.
        if (watch.Bytes <= SmallBytes && (watch.IsWatched || _watches.ContainsKey(watch.Key))) return true;
        long Cost(Watch w) => Math.Max(w == watch || !w.IsRefused ? w.Bytes : 0, w.IsWatched ? 0 : SmallBytes);
        var excess = _watches.Values.Where(w => w != watch).Append(watch)
            .GroupBy(w => w.Namespace, (ns, watches) => (Namespace: ns, Bytes: watches.Sum(Cost) - GuaranteedBytes))
            .Where(e => e.Bytes > 0).ToList();
        return !excess.Exists(e => e.Namespace == watch.Namespace) || NamespaceLimit.Allows(MaxNamespaceBytes, watch.Namespace, excess);
    }

    /// <summary>The size in JSON, plus 16 bytes for each quotation mark, because short strings take much more in memory.</summary>
    private static long SizeOf(T? value)
    {
        var json = value is null ? [] : ApiJson.Serialize(value);
        return json.Length + (16L * json.AsSpan().Count((byte)'"'));
    }

    private sealed class Watch(ObjectWatches<T> owner, string key, CancellationTokenSource cancel) : IReflectorSink<T>
    {
        private readonly TaskCompletionSource _synced = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public CancellationTokenSource Cancel => cancel;

        public required string Namespace { get; init; }

        public required HashSet<string> Users { get; init; }

        public string Key => key;

        public required bool IsWatched { get; init; }

        /// <summary>The latest read of an object that is not watched. Never fails.</summary>
        public Task Reading { get; set; } = Task.CompletedTask;

        public long ReadAt { get; set; }

        public long Bytes { get; private set; }

        /// <summary>The object exists, but is not cached because it would exceed the namespace's limit.</summary>
        public bool IsRefused { get; private set; }

        /// <summary>Completes when it is known whether the object exists.</summary>
        public Task Synced => _synced.Task;

        /// <summary>Null if there is no such object.</summary>
        public T? Current { get; private set; }

        /// <summary>Why the object could not be read last.</summary>
        public string Problem { get; private set; } = "";

        public void Stop()
        {
            cancel.Cancel();
            cancel.Dispose();
        }

        public void Replace(IReadOnlyList<T> items, IReadOnlyCollection<string> unreadable)
        {
            if (unreadable.Count == 0) Set(items.FirstOrDefault());
            else Problem = "the object cannot be decoded";
        }

        public void Apply(WatchEvent<T> change) => Set(change.Type == WatchEventType.Deleted ? null : change.Object);

        public void Failed(Exception error)
        {
            Problem = error.Message;
            owner.Log(key, error.Message);
        }

        private void Set(T? value)
        {
            string[] users;
            var bytes = SizeOf(value);
            lock (owner._gate)
            {
                var same = !IsRefused && Current?.ResourceVersion == value?.ResourceVersion && (Current is null) == (value is null);
                var needsRoom = IsRefused || bytes > Bytes;
                (Bytes, Problem) = (bytes, "");
                IsRefused = needsRoom && !owner.Fits(this);
                Current = IsRefused ? null : value;
                users = same || !_synced.Task.IsCompleted ? [] : [.. Users];
            }

            _synced.TrySetResult();
            if (users.Length > 0) owner.Notify(users);
        }
    }

    private void Log(string key, string problem) => log.ObjectWatchFailed(kind, key, problem);

    private void Notify(IReadOnlyCollection<string> users) => changed(users);
}
