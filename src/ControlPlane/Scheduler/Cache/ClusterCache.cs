using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.Scheduler.Cache;

/// <summary>The nodes and their pods as the API server reports them, and pods that were just scheduled and are not reported yet (assumed
/// pods). A bound pod that is never reported expires, so that a lost event does not occupy resources forever.</summary>
public sealed class ClusterCache(TimeProvider time)
{
    /// <summary>How long a bound pod may be missing from the API server's events.</summary>
    public static readonly TimeSpan AssumedFor = TimeSpan.FromMinutes(5);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, NodeInfo> _nodes = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Placement> _pods = new(StringComparer.Ordinal);
    private readonly PriorityQueue<string, DateTimeOffset> _expiries = new();
    private readonly HashSet<string> _changed = new(StringComparer.Ordinal);
    private readonly LabelIndex _labels = new();
    private readonly ImageIndex _images = new();
    private ClusterSnapshot _snapshot = ClusterSnapshot.Empty;
    private bool _nodesChanged;

    public StorageCache Storage { get; } = new();

    /// <summary>The current nodes and storage.</summary>
    public ClusterSnapshot Snapshot()
    {
        lock (_gate)
        {
            Expire();
            if (_nodesChanged) _snapshot = new ClusterSnapshot(_nodes.Values.Where(n => n.Node is not null), _labels, _images);
            else if (_changed.Count > 0) _snapshot = _snapshot.With(_changed.Select(name => _nodes[name]));
            _nodesChanged = false;
            _changed.Clear();
            return _snapshot = _snapshot.With(Storage.Latest);
        }
    }

    public void SetNode(Node node)
    {
        lock (_gate) ChangeNode(InfoOf(node.Name), node);
    }

    public void RemoveNode(string name)
    {
        lock (_gate)
        {
            if (!_nodes.TryGetValue(name, out var info)) return;
            ChangeNode(info, null);
        }
    }

    /// <summary>The API server reported the pod on its node. This confirms or corrects an assumed pod.</summary>
    /// <returns>Whether there is such a node.</returns>
    public bool SetPod(PodInfo pod)
    {
        lock (_gate)
        {
            var node = pod.NodeName!;
            if (_pods.GetValueOrDefault(pod.Uid).Node != node) Withdraw(pod.Uid);
            PutIn(pod, node, assumed: false);
            return _nodes[node].Node is not null;
        }
    }

    /// <returns>Whether this freed resources of a node.</returns>
    public bool RemovePod(string uid)
    {
        lock (_gate) return Withdraw(uid);
    }

    /// <summary>Counts the pod on the node before it is bound.</summary>
    public void Assume(PodInfo pod, string node)
    {
        lock (_gate)
        {
            if (_pods.ContainsKey(pod.Uid)) return;
            PutIn(pod, node, assumed: true);
        }
    }

    /// <summary>The assumed pod was bound. It expires if the API server does not confirm it.</summary>
    public void Bound(string uid)
    {
        lock (_gate)
        {
            if (!_pods.TryGetValue(uid, out var placement) || !placement.Assumed) return;
            var expires = time.GetSteadyNow() + AssumedFor;
            _pods[uid] = placement with { Expires = expires };
            _expiries.Enqueue(uid, expires);
        }
    }

    /// <summary>The assumed pod was not bound.</summary>
    public void Forget(string uid)
    {
        lock (_gate)
        {
            if (_pods.TryGetValue(uid, out var placement) && placement.Assumed) Withdraw(uid);
        }
    }

    public bool IsAssumed(string uid)
    {
        lock (_gate) return _pods.TryGetValue(uid, out var placement) && placement.Assumed;
    }

    /// <summary>Whether the pod is assumed or reported on a node.</summary>
    public bool Knows(string uid)
    {
        lock (_gate) return _pods.ContainsKey(uid);
    }

    private void ChangeNode(NodeInfo before, Node? node)
    {
        var after = before.With(node);
        _images.Replace(before, after);
        _nodesChanged |= before.Location != after.Location;
        Put(after);
    }

    private void PutIn(PodInfo pod, string node, bool assumed)
    {
        var info = InfoOf(node);
        _pods[pod.Uid] = new Placement(node, assumed, null);
        _labels.Add(pod, node);
        if (info.Pods.Find(pod.Uid) is { } earlier) _labels.Remove(earlier, node);
        Put(info.With(pod));
    }

    private bool Withdraw(string uid)
    {
        if (!_pods.Remove(uid, out var placement) || !_nodes.TryGetValue(placement.Node, out var info)) return false;
        _labels.Remove(info.Pods.Find(uid)!, placement.Node);
        Put(info.Without(uid));
        return info.Node is not null;
    }

    private NodeInfo InfoOf(string name) => _nodes.TryGetValue(name, out var info) ? info : NodeInfo.Empty(name);

    private void Put(NodeInfo info)
    {
        var shown = _nodes.GetValueOrDefault(info.Name)?.Node is not null;
        if (shown != (info.Node is not null)) _nodesChanged = true;
        else if (shown) _changed.Add(info.Name);

        // A deleted node is kept until its pods are gone, too.
        if (info.Node is null && info.Pods.Count == 0) _nodes.Remove(info.Name);
        else _nodes[info.Name] = info;
    }

    private void Expire()
    {
        var now = time.GetSteadyNow();
        while (_expiries.TryPeek(out var uid, out var at) && at <= now)
        {
            _expiries.Dequeue();
            if (_pods.TryGetValue(uid, out var placement) && placement.Expires == at) Withdraw(uid);
        }
    }

    private readonly record struct Placement(string Node, bool Assumed, DateTimeOffset? Expires);
}
