using System.Collections.Frozen;
using System.Collections.Immutable;

namespace MiniKube.ControlPlane.Scheduler.Framework;

/// <summary>The nodes, in the order of their names, and the storage as of the start of a scheduling cycle. Immutable; snapshots of the same
/// set of nodes share their index, so that taking one costs a copy of references.</summary>
public sealed class ClusterSnapshot
{
    private readonly NodeInfo[] _nodes;
    private readonly FrozenDictionary<string, int> _index;
    private readonly ImmutableHashSet<int> _withAffinity;

    public ClusterSnapshot(IEnumerable<NodeInfo> nodes)
    {
        _nodes = [.. nodes.OrderBy(n => n.Name, StringComparer.Ordinal)];
        _index = _nodes.Select((n, i) => KeyValuePair.Create(n.Name, i)).ToFrozenDictionary(StringComparer.Ordinal);
        _withAffinity = [.. Enumerable.Range(0, _nodes.Length).Where(i => _nodes[i].PodsWithAffinity.Count > 0)];
    }

    private ClusterSnapshot(NodeInfo[] nodes, FrozenDictionary<string, int> index, ImmutableHashSet<int> withAffinity) =>
        (_nodes, _index, _withAffinity) = (nodes, index, withAffinity);

    public static ClusterSnapshot Empty { get; } = new([]);

    public IReadOnlyList<NodeInfo> Nodes => _nodes;

    public StorageSnapshot Storage { get; private init; } = StorageSnapshot.Empty;

    /// <summary>The nodes that have pods with affinity or anti-affinity, in any order.</summary>
    public IEnumerable<NodeInfo> NodesWithAffinity => _withAffinity.Select(i => _nodes[i]);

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

        return new ClusterSnapshot(nodes, _index, withAffinity) { Storage = Storage };
    }

    public ClusterSnapshot With(StorageSnapshot storage) =>
        ReferenceEquals(storage, Storage) ? this : new ClusterSnapshot(_nodes, _index, _withAffinity) { Storage = storage };
}
