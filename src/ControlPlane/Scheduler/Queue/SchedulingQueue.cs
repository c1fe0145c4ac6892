using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Tracing;

namespace MiniKube.ControlPlane.Scheduler.Queue;

/// <summary>The pods that have no node yet. Active pods are ready to be scheduled, pods in back-off failed recently, unschedulable pods
/// wait for an event that may help them, and gated pods are not ready. One reader takes pods from the queue, and any thread can add
/// them.</summary>
public sealed partial class SchedulingQueue : IDisposable
{
    /// <summary>While this many bindings are running, only namespaces that have none get a turn.
    /// A webhook can delay the bindings of its namespace.</summary>
    public const int SharedBindings = 64;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, QueuedPod> _pods = new(StringComparer.Ordinal);
    private readonly ActivePods _active;
    private readonly HashSet<QueuedPod> _inFlight = [];
    private readonly UnschedulablePods _unschedulable = new();
    private readonly PriorityQueue<QueuedPod, DateTimeOffset> _backoff = new();
    private readonly SemaphoreSlim _ready = new(0, 1);
    private readonly Func<PodInfo, Profile?> _profileOf;
    private readonly QueueOptions _options;
    private readonly TimeProvider _time;
    private readonly ITimer _timer;

    /// <param name="profileOf">Returns the profile of a pod, or null if another scheduler is responsible for it.</param>
    public SchedulingQueue(IQueueSortPlugin order, Func<PodInfo, Profile?> profileOf, QueueOptions options, TimeProvider time)
    {
        (_profileOf, _options, _time) = (profileOf, options, time);
        _active = new ActivePods(new QueueOrder(order), time, options.MultiTenant);
        Nominated = new NominatedPods(pod => Note(new ClusterChange(ClusterEvent.PodDeleted, Pod: pod)));
        _timer = time.CreateTimer(_ => Wake(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public NominatedPods Nominated { get; }

    /// <summary>Called with the lock held when a pod enters a part of the queue, with one of the <see cref="QueueCauses"/>.</summary>
    internal Action<QueuePlace, string>? Entered { get; set; }

    /// <summary>The number of pods in one part of the queue.</summary>
    public int Count(QueuePlace place)
    {
        lock (_gate) return _pods.Values.Count(p => p.Place == place);
    }

    /// <summary>Adds or updates a pod.</summary>
    public void AddOrUpdate(PodInfo pod)
    {
        lock (_gate)
        {
            // The status is written in the background, so it replaces the nomination in memory only when it changes.
            var (known, reported) = (_pods.GetValueOrDefault(pod.Uid), pod.Status.NominatedNodeName);
            Nominated.Set(pod, reported == known?.Pod.Status.NominatedNodeName ? Nominated.NodeOf(pod.Uid) : reported);
            if (known is not null) Update(known, pod);
            else AddNew(pod);
        }
    }

    /// <summary>Removes a pod that was deleted or scheduled.</summary>
    public void Remove(string uid)
    {
        lock (_gate)
        {
            Nominated.Remove(uid);
            if (!_pods.Remove(uid, out var known)) return;
            Unplace(known);
            _ = known.Removal?.CancelAsync(); // The callbacks must not run under the lock.
            DropOldEvents();
        }
    }

    /// <summary>
    /// Waits for the first active pod. It is in flight until <see cref="Done"/>, <see cref="Reject"/> or <see cref="Remove"/> is called.
    /// </summary>
    public async Task<QueuedPod> PopAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            lock (_gate)
            {
                if (_active.BeginNext() is { } first)
                {
                    first.Attempts++;
                    first.PoppedAt = _lastEvent;
                    Place(first, QueuePlace.InFlight, cause: null);
                    return first;
                }
            }

            await _ready.WaitAsync(cancellationToken);
        }
    }

    /// <inheritdoc cref="ActivePods.Charge"/>
    public void Charge()
    {
        lock (_gate) _active.Charge();
    }

    /// <summary>Counts a binding until <see cref="BindingEnded"/>, even if its pod is removed.</summary>
    public void BindingStarted(string ns)
    {
        lock (_gate) _active.BindingStarted(ns);
    }

    public void BindingEnded(string ns)
    {
        lock (_gate)
        {
            if (_active.BindingEnded(ns) && _ready.CurrentCount == 0) _ready.Release();
        }
    }

    /// <summary>The pod may wait for minutes for its binding or for evictions. Events contain whole pods, so they are not kept for that
    /// long: if the pod is rejected, it is retried after its back-off.</summary>
    /// <returns>A token that is cancelled when the pod is removed, which may already have happened.</returns>
    public CancellationToken Waits(QueuedPod pod)
    {
        lock (_gate)
        {
            _inFlight.Remove(pod);
            DropOldEvents();
            return Contains(pod) ? (pod.Removal ??= new CancellationTokenSource()).Token : new CancellationToken(canceled: true);
        }
    }

    /// <summary>Nominates the pod for a node unless it was removed in the meantime. An empty name clears the nomination.</summary>
    public void Nominate(QueuedPod pod, string node)
    {
        lock (_gate)
        {
            if (Contains(pod)) Nominated.Set(pod.Pod, node);
        }
    }

    /// <summary>The pod was scheduled.</summary>
    public void Done(QueuedPod pod) => Remove(pod.Pod.Uid);

    /// <summary>The pod could not be scheduled. Events that occurred since it was taken from the queue are taken into account.</summary>
    /// <param name="rejectedBy">The plugins that rejected it. Empty after an error: then the pod is retried after its back-off.</param>
    public void Reject(QueuedPod pod, IReadOnlySet<string> rejectedBy)
    {
        lock (_gate)
        {
            if (!Contains(pod) || pod.Place != QueuePlace.InFlight) return;
            pod.RejectedBy = rejectedBy;
            pod.Since = _time.GetSteadyNow();
            var missed = _events.Where(e => e.Number > pod.PoppedAt).Select(e => e.Change).ToList();
            var hasWaited = !_inFlight.Contains(pod); // see Waits
            if (rejectedBy.Count == 0 || hasWaited || missed.Exists(change => Helps(pod, change))) ToBackoff(pod, QueueCauses.Failed);
            else Place(pod, QueuePlace.Unschedulable, QueueCauses.Failed);
            DropOldEvents();
            SetTimer();
        }
    }

    public void Dispose()
    {
        _timer.Dispose();
        _ready.Dispose();
    }

    private bool Contains(QueuedPod pod) => _pods.GetValueOrDefault(pod.Pod.Uid) == pod;

    private void AddNew(PodInfo pod)
    {
        var queued = new QueuedPod(pod, _time.GetSteadyNow());
        _pods.Add(pod.Uid, queued);
        ToActive(queued, QueueCauses.Added);
    }

    private void Update(QueuedPod known, PodInfo pod)
    {
        // The pod is removed from the sorted set while it changes, because its position may depend on its content.
        var wasActive = _active.Remove(known);
        var before = known.Pod;
        known.Pod = pod;
        if (pod.Metadata.Generation != before.Metadata.Generation) known.Cause = TraceStep.Current;
        if (wasActive || known.Place == QueuePlace.Gated) ToActive(known, QueueCauses.Updated);
        else if (SpecChanged(before, pod)) Note(new ClusterChange(ClusterEvent.PodUpdated, Pod: pod), known);
    }

    private bool SpecChanged(PodInfo before, PodInfo after) =>
        before.Metadata.Generation != after.Metadata.Generation || !before.Labels.SequenceEqual(after.Labels)
        || (_profileOf(after)?.Extenders is not null && !before.Annotations.SequenceEqual(after.Annotations))
        || !GeneratedClaims(before).SequenceEqual(GeneratedClaims(after));

    private static IEnumerable<string?> GeneratedClaims(PodInfo pod) =>
        (pod.Status.ResourceClaimStatuses ?? []).Select(s => s.ResourceClaimName);

    private void ToActive(QueuedPod pod, string cause)
    {
        var gates = _profileOf(pod.Pod)?.PreEnqueue ?? [];
        var blocking = gates.FirstOrDefault(g => !g.PreEnqueue(pod.Pod).IsSuccess);
        if (blocking is not null)
        {
            pod.RejectedBy = new HashSet<string> { blocking.Name };
            Place(pod, QueuePlace.Gated, cause);
            return;
        }

        Place(pod, QueuePlace.Active, cause);
        _active.Add(pod);
        if (_ready.CurrentCount == 0) _ready.Release();
    }

    private void ToBackoff(QueuedPod pod, string cause)
    {
        pod.BackoffUntil = pod.Since + Backoff(pod.Attempts);
        if (pod.BackoffUntil <= _time.GetSteadyNow())
        {
            ToActive(pod, cause);
            return;
        }

        Place(pod, QueuePlace.Backoff, cause);
        _backoff.Enqueue(pod, pod.BackoffUntil);
        SetTimer();
    }

    private TimeSpan Backoff(int attempts)
    {
        var delay = _options.InitialBackoff * Math.Pow(2, Math.Min(Math.Max(attempts, 1) - 1, 30));
        return delay < _options.MaxBackoff ? delay : _options.MaxBackoff;
    }

    private void Place(QueuedPod pod, QueuePlace place, string? cause)
    {
        if (cause is not null && (pod.Place != place || cause == QueueCauses.Added)) Entered?.Invoke(place, cause);
        Unplace(pod);
        pod.Place = place;
        if (place == QueuePlace.InFlight) _inFlight.Add(pod);
        if (place == QueuePlace.Unschedulable) _unschedulable.Add(pod);
    }

    private void Unplace(QueuedPod pod)
    {
        _active.Remove(pod);
        _inFlight.Remove(pod);
        _unschedulable.Remove(pod);
    }

    private sealed class QueueOrder(IQueueSortPlugin order) : IComparer<QueuedPod>
    {
        public int Compare(QueuedPod? x, QueuedPod? y)
        {
            if (ReferenceEquals(x, y)) return 0;
            var sorted = order.Compare(x!, y!);
            return sorted != 0 ? sorted : string.CompareOrdinal(x!.Pod.Uid, y!.Pod.Uid);
        }
    }
}
