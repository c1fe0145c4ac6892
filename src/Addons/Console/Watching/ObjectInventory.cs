using MiniKube.Machinery.Api.Rules;

namespace MiniKube.Addons.Console.Watching;

/// <summary>What the page shows of a cluster with too many nodes to draw them.</summary>
/// <param name="Nodes">How many nodes have each state.</param>
/// <param name="Pods">How many pods have each phase.</param>
/// <param name="NotReadyPods">Those of the running pods that are not ready.</param>
/// <param name="Attention">The nodes that are dead or not ready.</param>
internal sealed record ClusterSummary(Dictionary<string, int> Nodes, Dictionary<string, int> Pods, int NotReadyPods, int UnscheduledPods,
    NodeCards Attention);

/// <summary>The first of some nodes.</summary>
/// <param name="Count">How many there are.</param>
internal sealed record NodeCards(int Count, IReadOnlyList<NodeCard> Cards);

/// <param name="Pods">The first of them, beginning with those that are not ready.</param>
internal sealed record NodeCard(NodeView Node, IReadOnlyList<PodView> Pods, int PodCount);

/// <summary>The nodes and pods of the cluster. Each change updates the counts, so a summary does not depend on the size of the cluster.
/// Thread-safe.</summary>
internal sealed class ObjectInventory
{
    /// <summary>More simulated nodes are summarized, as by <c>mk watch --summarize</c>.</summary>
    private const int MaxDrawnNodes = 20;
    private const int MaxCards = 12, MaxPodsInCard = 7, MaxPodsOfFoundNode = 250, MaxRealNodes = 500;
    private const int MaxPods = 500;
    private const int MaxUnscheduled = 8;

    /// <summary>Puts node-2 before node-10.</summary>
    private static readonly Comparer<string> ByName =
        Comparer<string>.Create((a, b) => a.Length != b.Length ? a.Length - b.Length : string.CompareOrdinal(a, b));

    private readonly Lock _gate = new();
    private readonly SortedDictionary<string, NodeView> _nodes = new(ByName);
    private readonly SortedSet<string> _real = new(ByName);
    private readonly SortedSet<string> _attention = new(ByName);
    private readonly Dictionary<string, HashSet<PodView>> _podsOn = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> _states = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> _phases = new(StringComparer.Ordinal);
    private int _notReadyPods;
    private int _unscheduledPods;

    public DeviceInventory Devices { get; } = new();

    /// <summary>Records a change. The first argument is null for a new object, and the second for a deleted one.</summary>
    public void Change(NodeView? before, NodeView? now)
    {
        lock (_gate)
        {
            if (before is not null)
            {
                _nodes.Remove(before.Name);
                _real.Remove(before.Name);
                _attention.Remove(before.Name);
                Count(_states, before.State, -1);
            }

            if (now is null) return;
            _nodes[now.Name] = now;
            if (!now.Simulated) _real.Add(now.Name);
            if (now.Dead || now.Ready != "True") _attention.Add(now.Name);
            Count(_states, now.State, 1);
        }
    }

    public void Change(PodView? before, PodView? now)
    {
        lock (_gate)
        {
            if (before is not null)
            {
                if (_podsOn[before.Node].Remove(before) && _podsOn[before.Node].Count == 0) _podsOn.Remove(before.Node);
                Count(before, -1);
            }

            if (now is null) return;
            if (!_podsOn.TryGetValue(now.Node, out var pods)) _podsOn[now.Node] = pods = [];
            pods.Add(now);
            Count(now, 1);
        }
    }

    public bool IsSimulatedNode(string name)
    {
        lock (_gate) return _nodes.GetValueOrDefault(name) is { Simulated: true };
    }

    /// <summary>With a summary, the lists have only the real nodes and their pods.</summary>
    public ObjectsView View()
    {
        lock (_gate)
        {
            if (_nodes.Count - _real.Count <= MaxDrawnNodes) return ViewOf([.. _nodes.Keys]);
            var attention = new NodeCards(_attention.Count, [.. _attention.Take(MaxCards).Select(name => Card(name, MaxPodsInCard))]);
            return ViewOf([.. _real.Take(MaxRealNodes)]) with
            {
                Summary = new ClusterSummary(new(_states), new(_phases), _notReadyPods, _unscheduledPods, attention),
            };
        }
    }

    public List<NodeView> AllNodes()
    {
        lock (_gate) return [.. _nodes.Values];
    }

    public List<PodView> AllPods()
    {
        lock (_gate) return [.. _podsOn.Values.SelectMany(pods => pods)];
    }

    /// <summary>All devices of a node, whatever their number.</summary>
    public IReadOnlyList<DeviceGroup> DevicesOn(string node)
    {
        lock (_gate) return _nodes.TryGetValue(node, out var view) ? Devices.AllOf(view, PodsOn(node)) : [];
    }

    /// <summary>The node of this name with all its pods, or else the nodes whose names contain the text.</summary>
    public NodeCards Find(string text)
    {
        lock (_gate)
        {
            var names = _nodes.ContainsKey(text) ? [text] : _nodes.Keys.Where(n => n.Contains(text, StringComparison.Ordinal)).ToList();
            var maxPods = names.Count == 1 ? MaxPodsOfFoundNode : MaxPodsInCard;
            return new NodeCards(names.Count, [.. names.Take(MaxCards).Select(name => Card(name, maxPods))]);
        }
    }

    private static void Count(Dictionary<string, int> counts, string key, int change)
    {
        if ((counts[key] = counts.GetValueOrDefault(key) + change) == 0) counts.Remove(key);
    }

    private void Count(PodView pod, int change)
    {
        Count(_phases, pod.Phase, change);
        if (pod is { Phase: PodPhase.Running, Ready: false }) _notReadyPods += change;
        if (pod.IsUnscheduled) _unscheduledPods += change;
    }

    private HashSet<PodView> PodsOn(string node) => _podsOn.GetValueOrDefault(node) ?? [];

    private NodeView Shown(string node) => Devices.AddTo(_nodes[node], PodsOn(node)) with { PodCount = PodsOn(node).Count };

    private ObjectsView ViewOf(List<string> nodes)
    {
        var podsInCard = Math.Clamp(MaxPods / Math.Max(1, nodes.Count), 1, MaxPodsInCard);
        var names = nodes.Order(StringComparer.Ordinal).ToList();
        return new ObjectsView([.. names.Select(Shown)], [.. names.SelectMany(name => First(PodsOn(name), podsInCard))])
        {
            PodCount = _phases.Values.Sum(),
            Unscheduled = First(PodsOn("").Where(pod => pod.IsUnscheduled), MaxUnscheduled),
            UnscheduledCount = _unscheduledPods,
        };
    }

    private NodeCard Card(string name, int maxPods) => new(Shown(name), First(PodsOn(name), maxPods), PodsOn(name).Count);

    /// <summary>Those that are not well come first, and those of the system last.</summary>
    private static PodView[] First(IEnumerable<PodView> pods, int count) =>
    [
        .. pods.OrderBy(p => p.IsWell).ThenBy(p => p.Namespace == "kube-system")
            .ThenBy(p => p.Namespace, StringComparer.Ordinal).ThenBy(p => p.Name, StringComparer.Ordinal).Take(count),
    ];
}
