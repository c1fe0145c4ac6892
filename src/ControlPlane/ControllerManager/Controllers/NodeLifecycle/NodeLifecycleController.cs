using System.Collections.Concurrent;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Coordination;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Controllers.Pods;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.NodeLifecycle;

/// <summary>Detects nodes that no longer report, updates their conditions and those of their pods, and taints nodes according to their
/// conditions. Keys are nodes and pods. The empty key stands for all nodes that are not ready.</summary>
public sealed class NodeLifecycleController : KeyedController
{
    private const string NotReady = "";
    private readonly ControllerManagerOptions _options;
    private readonly ILister<Node> _nodes;
    private readonly ILister<Pod> _pods;
    private readonly NodeHealth _health;
    private readonly NodeWriter _writer;
    private readonly Counter _evictions;
    private readonly ConcurrentDictionary<string, MarkedPods> _marked = new(StringComparer.Ordinal);
    private readonly Lock _gate = new();
    private readonly Dictionary<(string Region, string Zone), (string Node, DateTimeOffset Until)> _turns = [];

    public NodeLifecycleController(ControllerContext context, ControllerManagerOptions options)
        : base(context, "node-lifecycle-controller")
    {
        _options = options;
        _health = new NodeHealth(context.Time);
        _writer = new NodeWriter(Client);
        _evictions = context.Metrics.Counter("node_collector_evictions_total", "Nodes that were tainted to evict their pods.", "zone");
        var nodes = Watch<Node>();
        var pods = Watch<Pod>().IndexByNode();
        var leases = Watch(context.Informers.For<Lease>(ns: "kube-node-lease"));
        (_nodes, _pods) = (nodes.Lister, pods.Lister);
        nodes.AddHandler(NodeAdded, NodeChanged, NodeGone);
        leases.AddHandler(l => _health.Renewed(l, Grace), (_, l) => { if (_health.Renewed(l, Grace)) Queue.Add(l.Name); });
        pods.AddHandler(p => { if (p.IsReady) EnqueueIfNodeNotReady(p); }, (_, p) => { if (p.IsReady) EnqueueIfNodeNotReady(p); });
    }

    private TimeSpan Grace => _options.NodeMonitorGracePeriod;

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        if (key.StartsWith(PodPrefix, StringComparison.Ordinal))
        {
            await MarkAsync(key[PodPrefix.Length..], cancellationToken);
            return;
        }
        if (key == NotReady)
        {
            foreach (var other in _nodes.List().Where(n => !n.IsReady)) Queue.Add(other.Name);
            return;
        }
        if (_nodes.Get(null, key) is not { } node)
        {
            _health.Forget(key);
            _marked.TryRemove(key, out _);
            return;
        }
        var deadline = _health.LastHeard(key) + NodeConditionPlan.GraceOf(node, Grace, _options.NodeStartupGracePeriod);
        var isSilent = deadline <= SteadyNow;
        if (isSilent)
        {
            if (NodeConditionPlan.WhenSilent(node, Now) is { } conditions)
            {
                if (await HasUnseenRenewalAsync(key, cancellationToken))
                {
                    Queue.Add(key);
                    return;
                }

                if (node.IsReady)
                    Events.Event(node, "Normal", "NodeNotReady", $"Node {key} status is now: NodeNotReady");
                node = await _writer.WriteConditionsAsync(node, conditions, cancellationToken);
            }
        }
        else
        {
            EnqueueAfter(key, deadline - SteadyNow);
        }
        // A kubelet that still reports knows best whether its pods are ready, even if its node is not.
        var isMarkedSilent = NodeConditionPlan.IsMarkedSilent(node);
        if (!isMarkedSilent || isSilent) _marked.TryRemove(key, out _);
        if (isMarkedSilent) EnqueuePods(node);
        await TaintAsync(node, cancellationToken);
        await _writer.WriteBetaLabelsAsync(node, cancellationToken);
    }

    /// <summary>Asks the API server, so that a cache that is late makes no node unreachable.</summary>
    private async Task<bool> HasUnseenRenewalAsync(string node, CancellationToken cancellationToken)
    {
        var heard = _health.LastHeard(node);
        if (await Client.Resource<Lease>().FindAsync("kube-node-lease", node, cancellationToken) is { } lease)
            _health.Renewed(lease, Grace);
        return _health.LastHeard(node) > heard;
    }

    private static bool HasFailed(Node node) => !node.IsReady && !NodeConditionPlan.IsNew(node);

    private async Task TaintAsync(Node node, CancellationToken cancellationToken)
    {
        var evict = MayEvict(node);
        var taints = NodeTaintPlan.For(node, evict, Now);
        if (!taints.SameAs(node.Spec?.Taints)) await _writer.WriteTaintsAsync(node, taints, cancellationToken);
        var isEvicted = evict && !NodeTaintPlan.HasNoExecute(node)
            && NodeTaintPlan.HasNoExecute(node with { Spec = new() { Taints = taints } });
        // Adding 0 creates the series, so that a rate includes the first eviction. The label has the form that Kubernetes gives it.
        var (region, zone) = EvictionPace.ZoneOf(node);
        _evictions.With(region.Length + zone.Length == 0 ? "" : $"{region}:\0:{zone}").Add(isEvicted ? 1 : 0);
    }

    /// <summary>
    /// Whether pods may be evicted from the node now. The rate depends on the health of its zone. A node that has to wait is enqueued
    /// again.
    /// </summary>
    private bool MayEvict(Node node)
    {
        if (!HasFailed(node)) return false;
        var nodes = _nodes.List();
        if (EvictionPace.AllZonesAreDown(nodes)) return false;
        if (NodeTaintPlan.HasNoExecute(node)) return true;
        var (zone, pace) = (EvictionPace.ZoneOf(node), EvictionPace.For(node, nodes, _options));
        if (pace.Stopped) return false;
        lock (_gate)
        {
            foreach (var (other, turn) in _turns)
            {
                if (turn.Until <= SteadyNow) _turns.Remove(other);
            }
            _turns.TryAdd(zone, (node.Name, SteadyNow + pace.Pause));
            // The node keeps its turn, because the write of its taint may fail.
            if (_turns[zone].Node == node.Name) return true;
            EnqueueAfter(node.Name, _turns[zone].Until - SteadyNow);
            return false;
        }
    }

    /// <summary>Each pod has its own key, because a webhook of its namespace can delay the write. While the node still reports, a pod is
    /// marked once for each change of the node's condition, because the kubelet reverts the mark at once.</summary>
    private void EnqueuePods(Node node)
    {
        var ready = node.Status?.Conditions?.FirstOrDefault(c => c.Type == "Ready");
        var failure = (ready?.Status, ready?.LastTransitionTime?.Value);
        if (!_marked.TryGetValue(node.Name, out var marked) || marked.Failure != failure) _marked[node.Name] = marked = new(failure, []);
        var pods = _pods.OnNode(node.Name);
        foreach (var gone in marked.Uids.Keys.Except(pods.Select(p => p.Uid))) marked.Uids.TryRemove(gone, out _);
        foreach (var pod in pods.Where(p => p.IsReady && !marked.Uids.ContainsKey(p.Uid))) Queue.Add(PodPrefix + pod.Key);
    }

    /// <summary>Marks a pod as not ready if its node has stopped reporting, so that Services no longer use it.</summary>
    private async Task MarkAsync(string key, CancellationToken cancellationToken)
    {
        if (_pods.Get(key) is not { IsReady: true, Spec.NodeName: { } node } pod
            || !_marked.TryGetValue(node, out var marked) || marked.Uids.ContainsKey(pod.Uid))
            return;
        try
        {
            await _writer.MarkNotReadyAsync(pod, Now, cancellationToken);
            marked.Uids[pod.Uid] = true;
            Events.Event(pod, "Warning", "NodeNotReady", "Node is not ready");
        }
        catch (StatusException e) when (e.IsNotFound || e.IsConflict)
        {
            // The pod was deleted or changed. Its event enqueues the node again.
        }
    }

    private void NodeAdded(Node node)
    {
        Events.Event(node, "Normal", "RegisteredNode", $"Node {node.Name} event: Registered Node {node.Name} in Controller");
        _health.LastHeard(node.Name);
        NodeChanged(null, node);
    }

    private void NodeChanged(Node? old, Node node)
    {
        _health.Reported(node, Grace);
        Queue.Add(node.Name);
        // The health of the zones decides whether pods are evicted from the other nodes.
        if (old is null || HealthOf(node) != HealthOf(old)) Queue.Add(NotReady);

        static (bool, bool, (string, string)) HealthOf(Node n) => (n.IsReady, EvictionPace.Counts(n), EvictionPace.ZoneOf(n));
    }

    private void NodeGone(Node node)
    {
        Events.Event(node, "Normal", "RemovingNode", $"Node {node.Name} event: Removing Node {node.Name} from Controller");
        // The next reconcile may already find a new node of this name.
        _health.Forget(node.Name);
        Queue.Add(node.Name);
        Queue.Add(NotReady);
    }

    private void EnqueueIfNodeNotReady(Pod pod)
    {
        if (pod.Spec?.NodeName is { Length: > 0 } name && _nodes.Get(null, name) is { } node && NodeConditionPlan.IsMarkedSilent(node))
            Queue.Add(name);
    }

    private sealed record MarkedPods((string? Status, DateTimeOffset? Since) Failure, ConcurrentDictionary<string, bool> Uids);
}
