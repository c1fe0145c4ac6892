using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Node.Kubelet.Resources;

namespace MiniKube.Node.Kubelet.Volumes;

/// <summary>Watches single objects of one kind, each for as long as some pod refers to it.</summary>
public sealed class ObjectWatches<T>(
    KubeClient client, string kind, Func<bool> serverSeen, TimeProvider time, ILogger log, Action<IReadOnlyCollection<string>> changed)
        : IAsyncDisposable
    where T : class, IKubeObject
{
    /// <summary>Each object that a pod refers to takes a watch, in the kubelet and in the API server. ConfigMaps and Secrets together
    /// must leave the kubelet some of the watches that a user may have, and one namespace must leave some to the others.</summary>
    private const int MaxPerNode = ApiLimits.UserStreams * 45 / 100;
    private const int MaxPerNamespace = MaxPerNode * 2 / 3;

    /// <summary>How much of the other namespaces' watches counts toward a namespace's limit.</summary>
    private const int OthersPercent = 75;

    /// <summary>A namespace can have this many watches regardless of the others, unless the node is full.</summary>
    private const int MinPerNamespace = 4;

    /// <summary>Objects up to this size are kept even if their namespace has reached its limit.</summary>
    private const long SmallBytes = 32 * 1024;

    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ReadTimeoutWithoutServer = TimeSpan.FromMilliseconds(250);
    private readonly Lock _gate = new();
    private readonly Dictionary<string, Watch> _watches = new(StringComparer.Ordinal);
    private readonly CancellationTokenSource _stop = new();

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
            return !watch.IsRefused ? watch.Current
                : throw OverLimit(name, $"the {kind}s that the namespace uses on this node exceed its share of memory");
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
        await _stop.CancelAsync();
        _stop.Dispose();
    }

    private Watch Join(Pod pod, string name)
    {
        lock (_gate)
        {
            var key = $"{pod.Namespace}/{name}";
            if (!_watches.ContainsKey(key) && WhyFull(pod.Namespace) is { } why) throw OverLimit(name, why);
            if (!_watches.TryGetValue(key, out var watch) || (watch.IsRefused && Fits(watch)))
            {
                watch?.Stop();
                watch = _watches[key] = new Watch(this, key, CancellationTokenSource.CreateLinkedTokenSource(_stop.Token))
                {
                    Namespace = pod.Namespace,
                    Users = watch?.Users ?? [],
                };
                var scope = new ReflectorScope(pod.Namespace, $"metadata.name={name}");
                var reflector = new Reflector<T>(client.Resource<T>(), scope, watch, time, NullLogger.Instance);
                var stop = watch.Cancel.Token;
                _ = Task.Run(() => reflector.RunAsync(stop), stop);
            }

            watch.Users.Add(pod.Uid);
            return watch;
        }
    }

    private ObjectUnavailableException OverLimit(string name, string reason) =>
        new($"failed to read {kind} \"{name}\": {reason}") { IsOverLimit = true };

    private string? WhyFull(string ns)
    {
        if (_watches.Count >= MaxPerNode) return $"the pods of this node already refer to {MaxPerNode} {kind}s";
        var own = _watches.Values.Count(w => w.Namespace == ns);
        var share = Math.Max(MinPerNamespace, MaxPerNamespace - ((_watches.Count - own) * OthersPercent / 100));
        return own >= share ? $"the pods of the namespace on this node already refer to {own} {kind}s" : null;
    }

    private bool Fits(Watch watch)
    {
        if (watch.Bytes <= SmallBytes) return true;
        var excess = _watches.Values.Where(w => w == watch || !w.IsRefused)
            .GroupBy(w => w.Namespace, (ns, watches) => (Namespace: ns, Bytes: watches.Sum(w => w.Bytes) - GuaranteedBytes))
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
                Bytes = bytes;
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
