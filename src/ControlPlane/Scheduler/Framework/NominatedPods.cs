namespace MiniKube.ControlPlane.Scheduler.Framework;

/// <summary>Pods for which others are being evicted from a node. Pods of lower priority cannot use the freed resources.</summary>
/// <param name="onWithdrawn">Called when a pod no longer holds its resources on a node, without the lock of this class.</param>
public sealed class NominatedPods(Action<PodInfo>? onWithdrawn = null)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, string> _nodeOf = new(StringComparer.Ordinal);
    private readonly Dictionary<string, PodSet> _byNode = new(StringComparer.Ordinal);
    private volatile int _count;

    public bool IsEmpty => _count == 0;

    public void Set(PodInfo pod, string? node)
    {
        if (string.IsNullOrEmpty(node))
        {
            Remove(pod.Uid);
            return;
        }

        PodInfo? moved;
        lock (_gate)
        {
            moved = _nodeOf.GetValueOrDefault(pod.Uid) == node ? null : Withdraw(pod.Uid);
            _nodeOf[pod.Uid] = node;
            _byNode[node] = _byNode.GetValueOrDefault(node, PodSet.Empty).With(pod);
            _count = _nodeOf.Count;
        }

        if (moved is not null) onWithdrawn?.Invoke(moved);
    }

    public void Remove(string uid)
    {
        if (_count == 0) return;
        PodInfo? removed;
        lock (_gate) removed = Withdraw(uid);
        if (removed is not null) onWithdrawn?.Invoke(removed);
    }

    public string? NodeOf(string uid)
    {
        if (_count == 0) return null;
        lock (_gate) return _nodeOf.GetValueOrDefault(uid);
    }

    public IReadOnlyCollection<PodInfo> On(string node)
    {
        if (_count == 0) return [];
        lock (_gate) return _byNode.GetValueOrDefault(node, PodSet.Empty);
    }

    private PodInfo? Withdraw(string uid)
    {
        if (!_nodeOf.Remove(uid, out var node)) return null;
        var (pod, left) = (_byNode[node].Find(uid), _byNode[node].Without(uid));
        if (left.Count == 0) _byNode.Remove(node);
        else _byNode[node] = left;
        _count = _nodeOf.Count;
        return pod;
    }
}
