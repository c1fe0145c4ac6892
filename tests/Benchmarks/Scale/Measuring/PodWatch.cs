using MiniKube.Benchmarks.Scale.Results;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Benchmarks.Scale.Measuring;

/// <summary>Counts pods, and times their starts by the arrival of their events. It keeps a few bytes for each pod. Thread-safe.</summary>
internal sealed class PodWatch(Tally tally, TimeProvider time) : IReflectorSink<Pod>
{
    public const string NameLabel = "name", UpdatedLabel = "updated";

    private const string Series = "pods";

    private readonly Lock _gate = new();
    private readonly Dictionary<Guid, (bool IsRunning, bool IsUpdated)> _pods = [];
    private readonly Dictionary<Guid, DateTimeOffset> _starting = [];
    private readonly Dictionary<string, DateTimeOffset> _ordered = [];
    private int _running;
    private int _updated;
    private bool _hasListed;

    /// <summary>Skips most of a pod, because the driver shares the processors with what it measures.</summary>
    public static ObjectReader Reader { get; } =
        new(typeof(ManagedFieldsEntry), typeof(OwnerReference), typeof(PodSpec), typeof(PodCondition), typeof(ContainerStatus));

    public int Existing => Locked(() => _pods.Count);

    /// <summary>Without those that are being deleted.</summary>
    public int Running => Locked(() => _running);

    /// <summary>The running pods that the current rollout has created.</summary>
    public int Updated => Locked(() => _updated);

    /// <summary>The value of <see cref="UpdatedLabel"/> in the current rollout. It differs from those in a saved cluster too.</summary>
    public string? Rollout { get; private set; }

    public void BeginRollout()
    {
        lock (_gate)
        {
            (Rollout, _updated) = (Guid.NewGuid().ToString("N")[..8], 0);
            foreach (var (uid, pod) in _pods.Where(p => p.Value.IsUpdated).ToList()) _pods[uid] = (pod.IsRunning, false);
        }
    }

    /// <summary>Records that a Deployment is being created now.</summary>
    public void Ordered(string deployment)
    {
        lock (_gate) _ordered[deployment] = time.GetUtcNow();
    }

    /// <summary>Counts the pods that have not started, if they are too slow already.</summary>
    public void AddOverdue(Tally into)
    {
        lock (_gate)
        {
            var waits = _starting.Values.Select(created => (time.GetUtcNow() - created).TotalSeconds);
            foreach (var wait in waits.Where(wait => wait > Objective.Of(Measure.PodStart).Limit)) into.Add(Measure.PodStart, Series, wait);
        }
    }

    public void Replace(IReadOnlyList<Pod> items, IReadOnlyCollection<string> unreadable)
    {
        lock (_gate)
        {
            foreach (var uid in _pods.Keys.Except(items.Select(pod => Guid.Parse(pod.Uid))).ToList()) Remove(uid);
            // The pods of a saved cluster have started in another run.
            foreach (var pod in _hasListed ? [] : items) _pods.TryAdd(Guid.Parse(pod.Uid), default);
            _hasListed = true;
            foreach (var pod in items) Set(pod);
        }
    }

    public void Apply(WatchEvent<Pod> change)
    {
        lock (_gate)
        {
            if (change.Type == WatchEventType.Deleted) Remove(Guid.Parse(change.Object.Uid));
            else Set(change.Object);
        }
    }

    private int Locked(Func<int> read)
    {
        lock (_gate) return read();
    }

    private void Set(Pod pod)
    {
        var (uid, now) = (Guid.Parse(pod.Uid), time.GetUtcNow());
        if (_pods.TryGetValue(uid, out var before))
        {
            Count(before, -1);
        }
        else
        {
            // The timestamp has only seconds. It keeps a watch that lags behind from making starts look faster.
            var latest = pod.Metadata!.CreationTimestamp?.Value.AddSeconds(1) ?? now;
            _starting[uid] = latest < now ? latest : now;
        }

        var (isRunning, isUpdated) = (pod.Status?.Phase == "Running", pod.Labels.GetValueOrDefault(UpdatedLabel, "") == Rollout);
        Count(_pods[uid] = (isRunning && !pod.IsBeingDeleted, isUpdated), 1);
        if (!isRunning || !_starting.Remove(uid, out var created)) return;
        tally.Add(Measure.PodStart, Series, (now - created).TotalSeconds);
        if (!isUpdated && _ordered.TryGetValue(pod.Labels.GetValueOrDefault(NameLabel, ""), out var ordered))
            tally.Add(Measure.DeploymentStart, Series, (now - ordered).TotalSeconds);
    }

    private void Remove(Guid uid)
    {
        _starting.Remove(uid);
        if (_pods.Remove(uid, out var before)) Count(before, -1);
    }

    private void Count((bool IsRunning, bool IsUpdated) pod, int sign)
    {
        if (pod.IsRunning) _running += sign;
        if (pod is (true, true)) _updated += sign;
    }
}
