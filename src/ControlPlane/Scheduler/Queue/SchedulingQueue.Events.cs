using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.ControlPlane.Scheduler.Queue;

/// <summary>Returns pods to the active queue: after an event, at the end of the back-off, or after the maximum time.</summary>
public sealed partial class SchedulingQueue
{
    private static readonly TimeSpan SweepPeriod = TimeSpan.FromSeconds(30);

    // Events are kept while pods are being scheduled, because they may concern a pod that is rejected afterwards.
    private readonly Queue<(long Number, ClusterChange Change)> _events = [];
    private long _lastEvent;
    private DateTimeOffset _nextSweep = DateTimeOffset.MaxValue;

    /// <summary>Returns pods to the queue that this change may make schedulable.</summary>
    public void Note(ClusterChange change)
    {
        if (change.Event == ClusterEvent.None) return;
        lock (_gate)
        {
            Remember(change);
            foreach (var pod in _unschedulable.Groups.Where(g => MayHelp(g.First(), change))
                .SelectMany(g => g)
                .Where(p => Helps(p, change))
                .ToList())
                ToBackoff(pod, QueueCauses.Of(change.Event));
        }
    }

    /// <summary>Runs PreEnqueue again for all gated pods, because resource claims have changed.</summary>
    internal void CheckGates()
    {
        lock (_gate)
        {
            foreach (var uid in _pods.Keys) CheckGates(uid);
        }
    }

    /// <summary>As <see cref="CheckGates()"/>, for one pod.</summary>
    internal void CheckGates(string uid)
    {
        lock (_gate)
        {
            if (_pods.GetValueOrDefault(uid) is not { Place: QueuePlace.Gated } pod) return;
            ToActive(pod, QueueCauses.Of(ClusterEvent.ResourceClaim));
        }
    }

    private void Note(ClusterChange change, QueuedPod only)
    {
        Remember(change);
        if (only.Place == QueuePlace.Unschedulable && Helps(only, change)) ToBackoff(only, QueueCauses.Updated);
    }

    private void Remember(ClusterChange change)
    {
        _lastEvent++;
        if (_inFlight.Count > 0) _events.Enqueue((_lastEvent, change));
    }

    private bool Helps(QueuedPod pod, ClusterChange change)
    {
        // A change of the pod itself does not affect other pods.
        if (change.Event == ClusterEvent.PodUpdated && change.Pod?.Uid != pod.Pod.Uid) return false;
        return AnyHint(pod, hint => (hint.Events & change.Event) != 0 && (hint.Helps is null || hint.Helps(pod.Pod, change)));
    }

    /// <summary>
    /// Whether the plugins that rejected the pod have a hint for such an event. The result is the same for all pods of a group.
    /// </summary>
    private bool MayHelp(QueuedPod pod, ClusterChange change) => AnyHint(pod, hint => (hint.Events & change.Event) != 0);

    private bool AnyHint(QueuedPod pod, Func<EventHint, bool> speaks)
    {
        if (_profileOf(pod.Pod) is not { } profile || pod.RejectedBy.Count == 0) return true;
        return pod.RejectedBy.Any(plugin => !profile.Hints.TryGetValue(plugin, out var hints) || hints.Any(speaks));
    }

    private void DropOldEvents()
    {
        if (_events.Count == 0) return;
        var oldest = _inFlight.Select(p => p.PoppedAt).DefaultIfEmpty(long.MaxValue).Min();
        while (_events.TryPeek(out var first) && first.Number <= oldest) _events.Dequeue();
    }

    private void Wake()
    {
        lock (_gate)
        {
            var now = _time.GetSteadyNow();
            while (_backoff.TryPeek(out var pod, out var until) && until <= now)
            {
                _backoff.Dequeue();
                if (IsCurrent(pod, until)) ToActive(pod, QueueCauses.BackoffComplete);
            }

            if (_nextSweep <= now) Sweep(now);
            SetTimer();
        }
    }

    private void Sweep(DateTimeOffset now)
    {
        _nextSweep = DateTimeOffset.MaxValue;
        foreach (var pod in _unschedulable.Where(p => p.Since + _options.MaxUnschedulable <= now).ToList())
            ToBackoff(pod, QueueCauses.Timeout);
    }

    // A pod that was removed or moved leaves a stale entry behind.
    private bool IsCurrent(QueuedPod pod, DateTimeOffset until) =>
        pod.Place == QueuePlace.Backoff && pod.BackoffUntil == until && Contains(pod);

    private void SetTimer()
    {
        if (_unschedulable.Count > 0 && _nextSweep == DateTimeOffset.MaxValue) _nextSweep = _time.GetSteadyNow() + SweepPeriod;
        var next = _backoff.TryPeek(out _, out var until) && until < _nextSweep ? until : _nextSweep;
        if (next == DateTimeOffset.MaxValue) return;
        var wait = next - _time.GetSteadyNow();
        _timer.Change(wait > TimeSpan.Zero ? wait + TimeSpan.FromMilliseconds(1) : TimeSpan.Zero, Timeout.InfiniteTimeSpan);
    }
}
