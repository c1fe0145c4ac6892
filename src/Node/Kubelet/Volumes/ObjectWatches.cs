using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;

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
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ReadTimeoutWithoutServer = TimeSpan.FromMilliseconds(250);
    private readonly Lock _gate = new();
    private readonly Dictionary<string, Watch> _watches = new(StringComparer.Ordinal);
    private readonly CancellationTokenSource _stop = new();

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

        lock (_gate) return watch.Current;
    }

    public void ForgetPod(string podUid)
    {
        lock (_gate)
        {
            foreach (var (key, watch) in _watches.ToArray())
            {
                if (!watch.Users.Remove(podUid) || watch.Users.Count > 0) continue;
                watch.Cancel.Cancel();
                watch.Cancel.Dispose();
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
            if (!_watches.ContainsKey(key) && WhyFull(pod.Namespace) is { } why)
                throw new ObjectUnavailableException($"failed to read {kind} \"{name}\": {why}");
            if (!_watches.TryGetValue(key, out var watch))
            {
                watch = _watches[key] = new Watch(this, key, CancellationTokenSource.CreateLinkedTokenSource(_stop.Token));
                var scope = new ReflectorScope(pod.Namespace, $"metadata.name={name}");
                var reflector = new Reflector<T>(client.Resource<T>(), scope, watch, time, NullLogger.Instance);
                var stop = watch.Cancel.Token;
                _ = Task.Run(() => reflector.RunAsync(stop), stop);
            }

            watch.Users.Add(pod.Uid);
            return watch;
        }
    }

    private string? WhyFull(string ns)
    {
        if (_watches.Count >= MaxPerNode) return $"the pods of this node already refer to {MaxPerNode} {kind}s";
        var prefix = ns + "/";
        return _watches.Keys.Count(k => k.StartsWith(prefix, StringComparison.Ordinal)) >= MaxPerNamespace
            ? $"the pods of the namespace on this node already refer to {MaxPerNamespace} {kind}s"
            : null;
    }

    private sealed class Watch(ObjectWatches<T> owner, string key, CancellationTokenSource cancel) : IReflectorSink<T>
    {
        private readonly TaskCompletionSource _synced = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public CancellationTokenSource Cancel => cancel;

        public HashSet<string> Users { get; } = new(StringComparer.Ordinal);

        /// <summary>Completes when it is known whether the object exists.</summary>
        public Task Synced => _synced.Task;

        /// <summary>Null if there is no such object.</summary>
        public T? Current { get; private set; }

        /// <summary>Why the object could not be read last.</summary>
        public string Problem { get; private set; } = "";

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
            lock (owner._gate)
            {
                var same = Current?.ResourceVersion == value?.ResourceVersion && (Current is null) == (value is null);
                Current = value;
                users = same || !_synced.Task.IsCompleted ? [] : [.. Users];
            }

            _synced.TrySetResult();
            if (users.Length > 0) owner.Notify(users);
        }
    }

    private void Log(string key, string problem) => log.ObjectWatchFailed(kind, key, problem);

    private void Notify(IReadOnlyCollection<string> users) => changed(users);
}
