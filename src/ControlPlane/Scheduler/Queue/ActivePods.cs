using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.ControlPlane.Scheduler.Queue;

/// <summary>The pods that are ready to be scheduled. With tenants, among pods of the same priority, the namespace that has used the least
/// of the scheduler's time goes first, because an attempt for a pod with large selectors can take as long as a thousand others.</summary>
internal sealed class ActivePods(IComparer<QueuedPod> order, TimeProvider time, bool hasTenants)
{
    /// <summary>The limit for the time after <see cref="Charge"/>. A slow API server must not count against a namespace.</summary>
    private static readonly TimeSpan MaxCharge = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, Share> _shares = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> _bindings = new(StringComparer.Ordinal);
    private int _allBindings;
    private Share? _current;
    private long _began;

    public void Add(QueuedPod pod)
    {
        if (!_shares.TryGetValue(ShareOf(pod), out var share)) _shares[ShareOf(pod)] = share = new Share(order);
        share.Pods.Add(pod);
    }

    public bool Remove(QueuedPod pod)
    {
        if (!_shares.TryGetValue(ShareOf(pod), out var share) || !share.Pods.Remove(pod)) return false;
        if (IsUnused(share)) _shares.Remove(ShareOf(pod));
        return true;
    }

    public void BindingStarted(string ns)
    {
        if (++_allBindings == SchedulingQueue.SharedBindings && hasTenants) SchedulerLimits.Turns.Touched();
        _bindings[ns] = _bindings.GetValueOrDefault(ns) + 1;
    }

    /// <returns>Whether pods may have been waiting for this.</returns>
    public bool BindingEnded(string ns)
    {
        if (--_bindings[ns] == 0) _bindings.Remove(ns);
        return _allBindings-- >= SchedulingQueue.SharedBindings;
    }

    /// <summary>Charges all the time since <see cref="BeginNext"/> to the namespace that it chose.</summary>
    public void Charge()
    {
        _current?.Lead += time.GetElapsedTime(_began);
        _began = time.GetTimestamp();
    }

    /// <summary>Chooses the next pod without removing it. The time until the next call is charged to its namespace.</summary>
    public QueuedPod? BeginNext()
    {
        _current?.Lead += Min(time.GetElapsedTime(_began), MaxCharge);
        (_current, _began) = (null, time.GetTimestamp());
        foreach (var (ns, share) in _shares)
            if (share.Pods.Count > 0 && MayBind(ns) && (_current is null || Compare(share, _current) < 0)) _current = share;
        if (_current is null && _shares.Values.Any(s => s.Pods.Count > 0)) return null; // they wait for bindings, and keep their leads

        // Leads are relative to the chosen namespace, so an idle one cannot save up time. They are reset when no pod is waiting.
        var baseline = _current?.Lead ?? TimeSpan.MaxValue;
        foreach (var (ns, share) in _shares)
        {
            share.Lead -= Min(share.Lead, baseline);
            if (IsUnused(share)) _shares.Remove(ns);
        }
        return _current?.Pods.Min;
    }

    private string ShareOf(QueuedPod pod) => hasTenants ? pod.Pod.Namespace : "";

    private bool MayBind(string ns) => !hasTenants || _allBindings < SchedulingQueue.SharedBindings || !_bindings.ContainsKey(ns);

    private bool IsUnused(Share share) => share != _current && share.Pods.Count == 0 && share.Lead == TimeSpan.Zero;

    private int Compare(Share a, Share b)
    {
        var (ofA, ofB) = (a.Pods.Min!, b.Pods.Min!);
        return ofA.Pod.Priority == ofB.Pod.Priority && a.Lead != b.Lead ? a.Lead.CompareTo(b.Lead) : order.Compare(ofA, ofB);
    }

    private static TimeSpan Min(TimeSpan a, TimeSpan b) => a < b ? a : b;

    private sealed class Share(IComparer<QueuedPod> order)
    {
        public SortedSet<QueuedPod> Pods { get; } = new(order);

        /// <summary>The scheduling time that this namespace has used in excess of the current namespace.</summary>
        public TimeSpan Lead { get; set; }
    }
}
