using System.Collections.Frozen;
using System.Collections.Immutable;

namespace MiniKube.ControlPlane.Scheduler.Framework;

/// <summary>The nodes and the storage as of the start of a scheduling cycle. Immutable, except for the indexes that scores use. Snapshots
/// of the same set of nodes share their positions, so that taking one costs a copy of references.</summary>
public sealed class ClusterSnapshot
{
    private readonly NodeInfo[] _nodes;
    private readonly FrozenDictionary<string, int> _index;
    private readonly ImmutableHashSet<int> _withAffinity;
    private readonly LabelIndex? _labels;
    private readonly ImageIndex? _images;

    public ClusterSnapshot(IEnumerable<NodeInfo> nodes)
    {
        _nodes = AlternateZones(nodes);
        _index = _nodes.Select((n, i) => KeyValuePair.Create(n.Name, i)).ToFrozenDictionary(StringComparer.Ordinal);
        _withAffinity = [.. Enumerable.Range(0, _nodes.Length).Where(i => _nodes[i].PodsWithAffinity.Count > 0)];
    }

    internal ClusterSnapshot(IEnumerable<NodeInfo> nodes, LabelIndex labels, ImageIndex images)
        : this(nodes) => (_labels, _images) = (labels, images);

    private ClusterSnapshot(ClusterSnapshot earlier, NodeInfo[] nodes, ImmutableHashSet<int> withAffinity)
    {
        (_nodes, _index, _withAffinity) = (nodes, earlier._index, withAffinity);
        (_labels, _images) = (earlier._labels, earlier._images);
    }

    public static ClusterSnapshot Empty { get; } = new([]);

    /// <summary>The zones take turns, so that a search that stops early has seen all of them.</summary>
    public IReadOnlyList<NodeInfo> Nodes => _nodes;

    public StorageSnapshot Storage { get; private init; } = StorageSnapshot.Empty;

    /// <summary>The nodes that have pods with affinity or anti-affinity, in any order.</summary>
    public IEnumerable<NodeInfo> NodesWithAffinity => _withAffinity.Select(i => _nodes[i]);

    /// <summary>It may include later changes than the nodes do, so filters must not use it.</summary>
    internal LabelIndex Labels => _labels ?? LabelIndex.Of(_nodes);

    /// <inheritdoc cref="Labels"/>
    internal ImageIndex Images => _images ?? ImageIndex.Of(_nodes);

    public NodeInfo? Get(string name) => _index.TryGetValue(name, out var at) ? _nodes[at] : null;

    /// <summary>A snapshot in which these nodes replace those of the same names.</summary>
    /// <exception cref="KeyNotFoundException">The snapshot has no such node.</exception>
    public ClusterSnapshot With(IEnumerable<NodeInfo> changed)
    {
        var nodes = (NodeInfo[])_nodes.Clone();
        var withAffinity = _withAffinity;
        foreach (var node in changed)
        {
            var at = _index[node.Name];
            nodes[at] = node;
            withAffinity = node.PodsWithAffinity.Count > 0 ? withAffinity.Add(at) : withAffinity.Remove(at);
        }

        return new ClusterSnapshot(this, nodes, withAffinity) { Storage = Storage };
    }

    public ClusterSnapshot With(StorageSnapshot storage) =>
        ReferenceEquals(storage, Storage) ? this : new ClusterSnapshot(this, _nodes, _withAffinity) { Storage = storage };

    private static NodeInfo[] AlternateZones(IEnumerable<NodeInfo> nodes) =>
    [
        .. nodes.OrderBy(node => node.Name, StringComparer.Ordinal).GroupBy(node => node.Location)
            .SelectMany(zone => zone.Index()).OrderBy(turn => turn.Index).Select(turn => turn.Item),
    ];
}
