using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Volumes.Protections;

namespace MiniKube.Node.Kubelet.Volumes;

/// <summary>Watches individual objects of one kind while a pod refers to them. Objects beyond a namespace's
/// share of watches are polled, and read again for each new pod.</summary>
public sealed partial class ObjectWatches<T>(
    KubeClient client, string kind, Func<bool> serverSeen, TimeProvider time, ILogger log, Action<IReadOnlyCollection<string>> changed)
        : IAsyncDisposable
    where T : class, IKubeObject
{
    /// <summary>Watched objects up to this size are kept even if their namespace has reached its limit. Other objects count as at least
    /// this much, which limits their number.</summary>
    private const long SmallBytes = 32 * 1024;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MissingInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ReadTimeoutWithoutServer = TimeSpan.FromMilliseconds(250);
    private readonly Lock _gate = new();
    private readonly KeyedLocks _readTurns = new();
    private readonly Dictionary<string, Entry> _entries = new(StringComparer.Ordinal);
    private readonly CancellationTokenSource _stop = new();
    private readonly HashSet<string> _polledNamespaces = new(StringComparer.Ordinal);

    /// <summary>The limit for the total size of the objects of one namespace, beyond <see cref="GuaranteedBytes"/>.</summary>
    public long MaxNamespaceBytes { get; init; } = ObjectLimits.Bytes.Max;

    /// <summary>If false, every object is watched and kept.</summary>
    public bool MultiTenant { get; init; } = true;

    public IEventRecorder? Events { get; init; }

    /// <summary>A namespace can use this much regardless of the others.</summary>
    private long GuaranteedBytes => MaxNamespaceBytes / 32;

    /// <inheritdoc cref="IReferencedObjects.ConfigMapAsync"/>
    public async Task<T?> GetAsync(Pod pod, string name, CancellationToken cancellationToken)
    {
        // No object has such a name. In a selector, it could match another object, or count as many watches because of its length.
        if (NameRules.Dns1123Subdomain(name) is not null) return null;
        var (entry, needsRead) = Join(pod, name);
        try
        {
            // A slow read continues in the background, and a later attempt of the pod finds its result.
            if (needsRead && serverSeen())
                await entry.Reading.WaitAsync(ReadTimeout, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
            if (entry is { IsWatched: false, Reading.IsCompleted: true, Synced.IsCompleted: false }) throw Unreadable(entry);
            await entry.Synced.WaitAsync(serverSeen() ? ReadTimeout : ReadTimeoutWithoutServer, time, cancellationToken);
        }
        catch (TimeoutException)
        {
            throw Unreadable(entry);
        }

        lock (_gate) return entry.IsRefused ? throw OverLimit(name) : entry.Current;
    }

    public void ForgetPod(string podUid)
    {
        lock (_gate)
        {
            foreach (var (key, entry) in _entries.ToArray())
            {
                if (!entry.Users.Remove(podUid) || entry.Users.Count > 0) continue;
                entry.Stop();
                _entries.Remove(key);
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        _stop.Dispose();
    }

    private (Entry Entry, bool NeedsRead) Join(Pod pod, string name)
    {
        lock (_gate)
        {
            var key = $"{pod.Namespace}/{name}";
            // The node loses access when a pod is deleted by force, so the watch may have missed changes that a new pod must see.
            if (!_entries.TryGetValue(key, out var entry) || (entry.IsRefused && Fits(entry))
                || (entry is { IsWatched: true, IsForbidden: true } && !entry.Users.Contains(pod.Uid)))
            {
                var previous = entry;
                entry = new Entry(this, key, CancellationTokenSource.CreateLinkedTokenSource(_stop.Token))
                {
                    Namespace = pod.Namespace,
                    Name = name,
                    Users = previous?.Users ?? [],
                    IsWatched = previous?.IsWatched ?? MayWatch(pod.Namespace),
                };
                Start(entry);
                previous?.Stop();
                _entries[key] = entry;
            }

            var isNewPod = entry.Users.Add(pod.Uid);
            if (isNewPod && !entry.IsWatched)
                Events?.Event(pod, "Normal", "Throttled", ObjectLimits.Watches.Explain($"Some {kind}s of the pod are polled, not watched"));
            var mayExistNow = entry is { Current: null, IsRefused: false } && time.GetElapsedTime(entry.ReadAt) >= MissingInterval;
            var needsRead = isNewPod || mayExistNow || !entry.Synced.IsCompleted;
            if (needsRead) StartRead(entry);
            return (entry, needsRead);
        }
    }

    private void Start(Entry entry)
    {
        if (!Fits(entry))
        {
            entry.Stop();
            throw OverLimit(entry.Name);
        }

        if (entry.IsWatched) StartWatch(entry);
        else if (_polledNamespaces.Add(entry.Namespace)) _ = PollAsync(entry.Namespace, _stop.Token);
    }

    private void StartWatch(Entry entry)
    {
        entry.IsWatched = true;
        var scope = new ReflectorScope(entry.Namespace, $"metadata.name={entry.Name}");
        var reflector = new Reflector<T>(client.Resource<T>(), scope, entry, time, NullLogger.Instance);
        var stop = entry.Cancel.Token;
        _ = Task.Run(() => reflector.RunAsync(stop), stop);
    }

    /// <summary>Reads one object at a time, or watches it if there is room now. Ends when the namespace has nothing to poll.</summary>
    private async Task PollAsync(string ns, CancellationToken cancellationToken)
    {
        string[] keys;
        do
        {
            await Task.Delay(PollInterval, time, cancellationToken);
            lock (_gate)
            {
                keys = [.. _entries.Values.Where(e => e.Namespace == ns && !e.IsWatched).Select(e => e.Key)];
                if (keys.Length == 0) _polledNamespaces.Remove(ns);
            }

            foreach (var key in keys) await RefreshAsync(key).WaitAsync(cancellationToken);
        }
        while (keys.Length > 0);
    }

    private Task RefreshAsync(string key)
    {
        lock (_gate)
        {
            if (!_entries.TryGetValue(key, out var entry) || entry.IsWatched) return Task.CompletedTask;

            // A pending read could overwrite what the watch delivers. After a failed one, new pods must still wait for a read.
            if (entry.Reading.IsCompleted && entry.Problem.Length == 0 && MayWatch(entry.Namespace)) StartWatch(entry);
            else StartRead(entry);
            return entry.Reading;
        }
    }

    private void StartRead(Entry entry)
    {
        if (entry.IsWatched || !entry.Reading.IsCompleted) return;
        entry.ReadAt = time.GetTimestamp();
        entry.Reading = Task.Run(() => ReadAsync(entry), CancellationToken.None);
    }

    private async Task ReadAsync(Entry entry)
    {
        try
        {
            using var turn = await _readTurns.EnterAsync(entry.Namespace, _stop.Token);
            var options = new ListOptions { FieldSelector = $"metadata.name={entry.Name}" };
            var list = await client.Resource<T>().ListAsync(entry.Namespace, options, _stop.Token);
            entry.Replace(list.Items, [.. list.Unreadable.Select(u => u.Key)]);
        }
        catch (Exception e)
        {
            entry.Failed(e);
        }
    }

    private ObjectUnavailableException Unreadable(Entry entry) => new(
        $"failed to read {kind} \"{entry.Name}\": {(entry.Problem.Length > 0 ? entry.Problem : "timed out waiting for the condition")}");

    private ObjectUnavailableException OverLimit(string name) =>
        new(ObjectLimits.Bytes.Refuse(
            $"failed to read {kind} \"{name}\": the {kind}s that the namespace uses on this node exceed its share of memory"))
        {
            IsOverLimit = true,
        };

    private bool MayWatch(string ns) =>
        !MultiTenant || ObjectLimits.MayWatch(ns, _entries.Values.Where(e => e.IsWatched).Select(e => e.Namespace));

    private bool Fits(Entry entry)
    {
        if (!MultiTenant) return true;
        // A small object without a watch was charged in full before it was read.
        if (entry.Bytes <= SmallBytes && (entry.IsWatched || _entries.ContainsKey(entry.Key))) return true;
        long Cost(Entry e) => Math.Max(e == entry || !e.IsRefused ? e.Bytes : 0, e.IsWatched ? 0 : SmallBytes);
        var excess = _entries.Values.Where(e => e != entry).Append(entry)
            .GroupBy(e => e.Namespace, (ns, entries) => (Namespace: ns, Bytes: entries.Sum(Cost) - GuaranteedBytes))
            .Where(e => e.Bytes > 0).ToList();
        return !excess.Exists(e => e.Namespace == entry.Namespace) || NamespaceLimit.Allows(MaxNamespaceBytes, entry.Namespace, excess);
    }

    /// <summary>The size in JSON, plus 16 bytes for each quotation mark, because short strings take much more in memory.</summary>
    private static long SizeOf(T? value)
    {
        var json = value is null ? [] : ApiJson.Serialize(value);
        return json.Length + (16L * json.AsSpan().Count((byte)'"'));
    }

    private void Log(string key, string problem) => log.ObjectWatchFailed(kind, key, problem);

    private void Notify(IReadOnlyCollection<string> users) => changed(users);
}
