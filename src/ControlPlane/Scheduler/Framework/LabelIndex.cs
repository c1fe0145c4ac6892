using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Selectors;

namespace MiniKube.ControlPlane.Scheduler.Framework;

/// <summary>Counts the pods of each node by namespace and labels. Replicas share their labels, so a selector is evaluated once for all of
/// them. Pods that are being deleted do not count. Safe for concurrent use.</summary>
internal sealed class LabelIndex
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, Dictionary<IReadOnlyDictionary<string, string>, Dictionary<string, int>>> _namespaces =
        new(StringComparer.Ordinal);

    public static LabelIndex Of(IEnumerable<NodeInfo> nodes)
    {
        var index = new LabelIndex();
        foreach (var node in nodes)
        {
            foreach (var pod in node.Pods) index.Add(pod, node.Name);
        }

        return index;
    }

    public void Add(PodInfo pod, string node) => Change(pod, node, 1);

    public void Remove(PodInfo pod, string node) => Change(pod, node, -1);

    /// <summary>The number of matching pods, for each node that has any.</summary>
    public Dictionary<string, int> CountByNode(string ns, LabelSelector selector)
    {
        var counts = new Dictionary<string, int>(StringComparer.Ordinal);
        lock (_gate)
        {
            if (!_namespaces.TryGetValue(ns, out var groups)) return counts;
            foreach (var (labels, nodes) in groups)
            {
                if (!selector.Matches(labels)) continue;
                foreach (var (node, count) in nodes) counts[node] = counts.GetValueOrDefault(node) + count;
            }
        }

        return counts;
    }

    private void Change(PodInfo pod, string node, int change)
    {
        if (pod.IsBeingDeleted) return;
        lock (_gate)
        {
            if (!_namespaces.TryGetValue(pod.Namespace, out var groups)) _namespaces[pod.Namespace] = groups = new(SameLabels.Instance);
            if (!groups.TryGetValue(pod.Labels, out var nodes)) groups[pod.Labels] = nodes = new(StringComparer.Ordinal);
            var count = nodes[node] = nodes.GetValueOrDefault(node) + change;
            if (count == 0) nodes.Remove(node);
            if (nodes.Count == 0) groups.Remove(pod.Labels);
            if (groups.Count == 0) _namespaces.Remove(pod.Namespace);
        }
    }

    private sealed class SameLabels : IEqualityComparer<IReadOnlyDictionary<string, string>>
    {
        public static SameLabels Instance { get; } = new();

        public bool Equals(IReadOnlyDictionary<string, string>? x, IReadOnlyDictionary<string, string>? y) =>
            ReferenceEquals(x, y) || (x!.Count == y!.Count && Selector.Matches(x, y));

        public int GetHashCode(IReadOnlyDictionary<string, string> obj)
        {
            var hash = 0;
            foreach (var (key, value) in obj) hash ^= HashCode.Combine(key, value);
            return hash;
        }
    }
}
