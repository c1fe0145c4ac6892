using System.Collections.Concurrent;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.ControlPlane.Scheduler.Preemption;

/// <summary>Remembers recent evictions that failed, so that preemption can choose other victims. A failure also counts for the pod's
/// namespace, because a webhook that refuses one deletion usually refuses the others there. Any thread can use it.</summary>
public sealed class FailedEvictions(TimeProvider time)
{
    public static readonly TimeSpan Retention = TimeSpan.FromMinutes(5);

    /// <summary>The expiry times of failures, by namespace and by pod key.</summary>
    private readonly ConcurrentDictionary<string, DateTimeOffset> _expiries = new(StringComparer.Ordinal);

    public void Add(PodInfo victim)
    {
        var now = time.GetSteadyNow();
        foreach (var entry in _expiries)
            if (entry.Value <= now) _expiries.TryRemove(entry);
        _expiries[victim.Namespace] = _expiries[victim.Key] = now + Retention;
    }

    /// <summary>A sort key: zero without a recent failure, and highest for the latest one, so that failing victims are tried in turn.
    /// It is zero for a pod that is being deleted, which needs no eviction.</summary>
    public (long Namespace, long Pod) PenaltyOf(PodInfo pod) =>
        !pod.IsBeingDeleted && ExpiryOf(pod.Namespace) is > 0 and var ns ? (ns, ExpiryOf(pod.Key)) : default;

    private long ExpiryOf(string key) => _expiries.TryGetValue(key, out var expiry) && expiry > time.GetSteadyNow() ? expiry.UtcTicks : 0;
}
