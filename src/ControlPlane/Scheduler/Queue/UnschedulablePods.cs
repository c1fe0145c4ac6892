using System.Collections;
using MiniKube.ControlPlane.Scheduler.Framework;

namespace MiniKube.ControlPlane.Scheduler.Queue;

/// <summary>
/// Pods that wait for an event, grouped by the plugins that rejected them, so that an event is checked only for the groups it may help. Not
/// safe for concurrent use.
/// </summary>
internal sealed class UnschedulablePods : IReadOnlyCollection<QueuedPod>
{
    private readonly Dictionary<string, HashSet<QueuedPod>> _groups = new(StringComparer.Ordinal);
    private readonly Dictionary<QueuedPod, string> _groupOf = [];

    public int Count => _groupOf.Count;

    /// <summary>The pods of each scheduler and set of plugins. No group is empty.</summary>
    public IEnumerable<IReadOnlyCollection<QueuedPod>> Groups => _groups.Values;

    public void Add(QueuedPod pod)
    {
        var group = $"{pod.Pod.SchedulerName}/{string.Join(',', pod.RejectedBy.Order(StringComparer.Ordinal))}";
        _groupOf[pod] = group;
        if (!_groups.TryGetValue(group, out var pods)) _groups[group] = pods = [];
        pods.Add(pod);
    }

    public void Remove(QueuedPod pod)
    {
        if (!_groupOf.Remove(pod, out var group)) return;
        var pods = _groups[group];
        pods.Remove(pod);
        if (pods.Count == 0) _groups.Remove(group);
    }

    public IEnumerator<QueuedPod> GetEnumerator() => _groupOf.Keys.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
