using System.Collections.Concurrent;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using KubeNode = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Benchmarks.Scale.Measuring;

/// <summary>Counts the nodes that can take pods: they are Ready, and have a pod CIDR and no taints.</summary>
internal sealed class NodeWatch : IReflectorSink<KubeNode>
{
    private readonly ConcurrentDictionary<string, bool> _ready = [];

    public int Ready => _ready.Count;

    /// <summary>How often a node has stopped being ready.</summary>
    public int Lost { get; private set; }

    public void Replace(IReadOnlyList<KubeNode> items, IReadOnlyCollection<string> unreadable)
    {
        foreach (var node in items) Set(node);
    }

    public void Apply(WatchEvent<KubeNode> change) => Set(change.Object);

    private void Set(KubeNode node)
    {
        if (node.IsReady && node.PodCidrs.Count > 0 && node.Spec?.Taints is null or []) _ready[node.Name] = true;
        else if (_ready.TryRemove(node.Name, out _) && !node.IsReady) Lost++;
    }
}
