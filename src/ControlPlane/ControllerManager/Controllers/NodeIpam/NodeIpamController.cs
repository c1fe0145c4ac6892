using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.NodeIpam;

/// <summary>Allocates a part of each cluster CIDR to each node. A node keeps its CIDRs as long as it exists.</summary>
public sealed class NodeIpamController : KeyedController
{
    /// <summary>As in Kubernetes. With fewer, thousands of new nodes would wait for each other's patches.</summary>
    private const int Patchers = 30;

    private readonly Lock _gate = new();
    private readonly ILister<Node> _nodes;
    private readonly IReadOnlyList<CidrAllocator> _allocators;
    private readonly Dictionary<string, IReadOnlyList<string>> _given = new(StringComparer.Ordinal);
    private bool _hasReleased;

    /// <param name="allocators">One for each address family.</param>
    public NodeIpamController(ControllerContext context, IReadOnlyList<CidrAllocator> allocators)
        : base(context, "node-ipam-controller", workers: Patchers)
    {
        _allocators = allocators;
        var nodes = Watch<Node>();
        _nodes = nodes.Lister;
        nodes.AddHandler(n => Queue.Add(n.Name), (_, n) => { if (n.PodCidrs.Count == 0) Queue.Add(n.Name); }, n => Queue.Add(n.Name));
    }

    /// <summary>Returns null if node CIDRs are not allocated by this cluster.</summary>
    public static NodeIpamController? Create(ControllerContext context, ControllerManagerOptions options) =>
        options.AllocateNodeCidrs ? new NodeIpamController(context, options.NodeCidrAllocators()) : null;

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        Node? node;
        IReadOnlyList<string>? cidrs;
        lock (_gate)
        {
            node = _nodes.Get(null, key);
            if (node is null || node.PodCidrs.Count > 0)
            {
                Note(key, node?.PodCidrs ?? []);
                return;
            }
            if (node.IsBeingDeleted) return;
            if (!_given.TryGetValue(key, out cidrs)) cidrs = Allocate(node);
        }
        var patch = new Node { Metadata = new ObjectMeta { Uid = node.Uid }, Spec = new NodeSpec { PodCIDR = cidrs[0], PodCIDRs = cidrs } };
        try
        {
            await Client.Resource<Node>()
                .PatchAsync(null, key, PatchKind.StrategicMerge, ApiJson.Serialize(patch), null, cancellationToken);
        }
        catch (StatusException)
        {
            Events.Event(node, "Normal", "CIDRAssignmentFailed", $"Node {key} status is now: CIDRAssignmentFailed");
            throw;
        }
    }

    private string[] Allocate(Node node)
    {
        OccupyKnown();
        string[] cidrs = [.. _allocators.Select(a => a.Allocate()).OfType<string>()];
        Note(node.Name, cidrs);
        if (cidrs.Length == _allocators.Count) return cidrs;
        Note(node.Name, []);
        Events.Event(node, "Normal", "CIDRNotAvailable", $"Node {node.Name} status is now: CIDRNotAvailable");
        throw new InvalidOperationException($"no pod CIDR is left for node {node.Name}");
    }

    /// <summary>Marks the CIDRs of all nodes as allocated before each allocation, because a CIDR that one node has released may
    /// belong to another, as after a restore.</summary>
    private void OccupyKnown()
    {
        foreach (var node in _nodes.List().Where(n => n.PodCidrs.Count > 0)) Note(node.Name, node.PodCidrs);
        if (!_hasReleased) return;
        _hasReleased = false;
        foreach (var cidr in _given.Values.SelectMany(cidrs => cidrs))
            foreach (var allocator in _allocators) allocator.Occupy(cidr);
    }

    /// <summary>Releases the CIDRs that a node had, and occupies those that it has.</summary>
    private void Note(string node, IReadOnlyList<string> cidrs)
    {
        if (_given.TryGetValue(node, out var before) && before.SequenceEqual(cidrs)) return;
        _hasReleased |= _given.Remove(node);
        foreach (var allocator in _allocators)
        {
            foreach (var cidr in before ?? []) allocator.Release(cidr);
            foreach (var cidr in cidrs) allocator.Occupy(cidr);
        }
        if (cidrs.Count > 0) _given[node] = cidrs;
    }
}
