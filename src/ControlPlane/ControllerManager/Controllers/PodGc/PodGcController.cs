using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Controllers.Pods;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.PodGc;

/// <summary>Deletes pods that no kubelet can delete: pods without a node or whose node is missing or out of service, and terminal
/// pods above the threshold. It also completes removals that an API server has left half done. Keys are pods, missing nodes with the
/// prefix <c>Node/</c>, and the empty key for terminal pods. The last two enqueue pods as <c>namespace/name/uid/reason</c>, so that a slow
/// webhook delays only its own namespace.</summary>
public sealed class PodGcController : KeyedController
{
    private const string Count = "";
    private const string Surplus = "surplus";
    private const string Orphaned = "orphaned";
    private const string Marked = "marked";

    /// <summary>The upper-case letter tells it from the keys of pods, which begin with a namespace.</summary>
    private const string MissingNode = "Node/";

    private static readonly TimeSpan Quarantine = TimeSpan.FromSeconds(40);

    /// <summary>How long an API server may take to remove a pod that it has marked.</summary>
    private static readonly TimeSpan RemovalTime = TimeSpan.FromSeconds(10);
    private readonly int _threshold;
    private readonly ILister<Pod> _pods;
    private readonly ILister<Node> _nodes;
    private readonly HashSet<string> _ended = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, DateTimeOffset> _quarantineEnds = new(StringComparer.Ordinal);

    /// <param name="threshold">The number of terminated pods that may exist; 0 or less does not limit them.</param>
    public PodGcController(ControllerContext context, int threshold)
        : base(context, "pod-garbage-collector-controller", workers: 2)
    {
        _threshold = threshold;
        var pods = Watch<Pod>().IndexByNode();
        var nodes = Watch<Node>();
        (_pods, _nodes) = (pods.Lister, nodes.Lister);
        pods.AddHandler(PodChanged, (_, now) => PodChanged(now), p => _ended.Remove(p.Uid));
        nodes.AddHandler(NodeChanged, (_, now) => NodeChanged(now), NodeDeleted);
        Resync(pods, EnqueueMissingNode);
    }

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        if (key == Count)
        {
            Enqueue(PodGcPlan.Surplus(_pods.List(), _threshold), Surplus);
        }
        else if (key.StartsWith(MissingNode, StringComparison.Ordinal))
        {
            await CollectFromAsync(key[MissingNode.Length..], cancellationToken);
        }
        else if (key.Split('/') is [var ns, var name, var uid, var reason])
        {
            if (_pods.Get(ns, name) is not { } chosen || chosen.Uid != uid) return;
            await (reason is Surplus or Marked ? DeleteAsync(chosen, cancellationToken) : EndOrphanAsync(chosen, cancellationToken));
        }
        else if (_pods.Get(key) is { } pod && IsAbandoned(pod))
        {
            await EndAsync(pod, [], cancellationToken);
        }
    }

    private void Enqueue(IEnumerable<Pod> pods, string reason)
    {
        foreach (var pod in pods) Queue.Add($"{pod.Key}/{pod.Uid}/{reason}");
    }

    private bool IsAbandoned(Pod pod) => pod.IsBeingDeleted && PodGcPlan.IsAbandoned(pod, _nodes.Get(null, pod.Spec?.NodeName ?? ""));

    private void NodeChanged(Node node)
    {
        if (!node.IsOutOfService) return;
        foreach (var pod in _pods.OnNode(node.Name).Where(p => PodGcPlan.IsAbandoned(p, node))) Queue.Add(pod.Key);
    }

    private void NodeDeleted(Node node)
    {
        _quarantineEnds[node.Name] = SteadyNow + Quarantine;
        Queue.AddAfter(MissingNode + node.Name, Quarantine);
    }

    private void PodChanged(Pod pod)
    {
        if (PodGcPlan.AwaitsRemoval(pod)) Queue.AddAfter($"{pod.Key}/{pod.Uid}/{Marked}", RemovalTime);
        else if (IsAbandoned(pod)) Queue.Add(pod.Key);
        else EnqueueMissingNode(pod);
        if (pod.IsTerminal && _ended.Add(pod.Uid) && _threshold > 0 && _ended.Count > _threshold) Queue.Add(Count);
    }

    private void EnqueueMissingNode(Pod pod)
    {
        if (pod.Spec?.NodeName is { Length: > 0 } node && _nodes.Get(null, node) is null) Queue.AddAfter(MissingNode + node, Quarantine);
    }

    /// <summary>Enqueues the pods of a node that does not exist. The API server is asked, because the cache can be behind.</summary>
    private async Task CollectFromAsync(string node, CancellationToken cancellationToken)
    {
        // The timer may have been set before the node's latest deletion.
        if (_quarantineEnds.TryGetValue(node, out var end) && end > SteadyNow)
        {
            EnqueueAfter(MissingNode + node, end - SteadyNow);
            return;
        }
        _quarantineEnds.TryRemove(KeyValuePair.Create(node, end));
        if ((_nodes.Get(null, node) ?? await Client.Resource<Node>().FindAsync(null, node, cancellationToken)) is not null) return;
        Enqueue(_pods.OnNode(node), Orphaned);
    }

    /// <summary>Does nothing if the node has returned since the pod was enqueued.</summary>
    private Task EndOrphanAsync(Pod pod, CancellationToken cancellationToken) =>
        pod.Spec?.NodeName is { } node && _nodes.Get(null, node) is null && !_quarantineEnds.ContainsKey(node)
            ? EndAsync(pod, new(DisruptionTarget.Patch(pod, "DeletionByPodGC", "PodGC: node no longer exists", Now)), cancellationToken)
            : Task.CompletedTask;

    /// <summary>Sets the phase of the pod to Failed before deleting it, because its controller may wait for that.</summary>
    private async Task EndAsync(Pod pod, JsonArray conditions, CancellationToken cancellationToken)
    {
        if (!pod.IsTerminal) await FailAsync(pod, conditions, cancellationToken);
        await DeleteAsync(pod, cancellationToken);
    }

    private async Task FailAsync(Pod pod, JsonArray conditions, CancellationToken cancellationToken)
    {
        var patch = new JsonObject
        {
            ["metadata"] = new JsonObject { ["uid"] = pod.Uid },
            ["status"] = new JsonObject
            {
                ["phase"] = "Failed",
                ["observedGeneration"] = pod.Metadata?.Generation,
                ["conditions"] = conditions,
            },
        };
        try
        {
            await Client.Resource<Pod>().PatchAsync(pod.Namespace, pod.Name, PatchKind.StrategicMerge, patch, "status", cancellationToken);
        }
        catch (StatusException e) when (e.IsNotFound || e.IsConflict)
        {
            // It was deleted, or replaced by another object of the same name.
        }
    }

    private async Task DeleteAsync(Pod pod, CancellationToken cancellationToken)
    {
        try
        {
            await Client.Resource<Pod>().DeleteAsync(pod.Namespace, pod.Name,
                new DeleteOptions { GracePeriodSeconds = 0, Preconditions = new Preconditions { Uid = pod.Uid } }, cancellationToken);
        }
        catch (StatusException e) when (e.IsNotFound || e.IsConflict)
        {
            // It was deleted, or replaced by another object of the same name.
        }
    }
}
