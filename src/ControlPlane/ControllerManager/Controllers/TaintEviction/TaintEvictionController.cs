using System.Collections.Concurrent;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Controllers.Pods;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.TaintEviction;

/// <summary>Evicts pods that do not, or no longer, tolerate the NoExecute taints of their node. Keys are pods.</summary>
public sealed class TaintEvictionController : KeyedController
{
    private const string Reason = "DeletionByTaintManager";

    private readonly ILister<Pod> _pods;
    private readonly ILister<Node> _nodes;

    /// <summary>By node, its NoExecute taints. Those of <c>kubectl taint</c> have no time, so the time when they were first seen
    /// is used.</summary>
    private readonly ConcurrentDictionary<string, Taint[]> _taints = new(StringComparer.Ordinal);

    /// <summary>By UID, when pods were bound to a node that had such a taint already.</summary>
    private readonly ConcurrentDictionary<string, DateTimeOffset> _boundAt = new(StringComparer.Ordinal);

    /// <summary>The eviction deadlines of pods on failed nodes, by the key of the pod.</summary>
    private readonly ConcurrentDictionary<string, FailureDeadline> _failures = new(StringComparer.Ordinal);

    /// <summary>The pods that wait for their eviction, by key.</summary>
    private readonly ConcurrentDictionary<string, ObjectMeta> _waiting = new(StringComparer.Ordinal);

    /// <summary>A minute more than the default toleration.</summary>
    private static readonly TimeSpan MaxFailoverAge = TimeSpan.FromMinutes(6);

    private readonly DateTimeOffset _started;

    public TaintEvictionController(ControllerContext context)
        : base(context, "taint-eviction-controller")
    {
        _started = Now;
        var pods = Watch<Pod>().IndexByNode();
        _pods = pods.Lister;
        var nodes = Watch<Node>();
        _nodes = nodes.Lister;
        nodes.AddHandler(Observe, (_, node) => Observe(node), node => ForgetIfGone(node.Name));
        pods.AddHandler(EnqueueIfTainted, PodUpdated, PodDeleted);
    }

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        _failures.TryRemove(key, out var earlier);
        _waiting.TryRemove(key, out var waited);
        if (_pods.Get(key) is not { } pod || DeadlineOf(pod, earlier) is not { } deadline)
        {
            if (waited is not null)
                Events.Event(new Pod { Metadata = waited }, "Normal", "TaintManagerEviction", $"Cancelling deletion of Pod {key}");
            return;
        }
        if (deadline > Now)
        {
            _waiting[key] = pod.Metadata!;
            EnqueueAt(key, deadline);
            return;
        }
        if (IsEvicted(pod)) return;
        Events.Event(pod, "Normal", "TaintManagerEviction", $"Marking for deletion Pod {key}");
        var condition = DisruptionTarget.Patch(pod, Reason, "Taint manager: deleting due to NoExecute taint", Now);
        await DisruptedPods.DeleteAsync(Client, pod, condition, cancellationToken);
    }

    /// <summary>A pod that is being deleted for another reason gets the condition too, because a Job's failure policy may look for it.
    /// </summary>
    private static bool IsEvicted(Pod pod) =>
        pod.IsBeingDeleted && pod.Condition(DisruptionTarget.Type) is { Status: "True", Reason: Reason };

    /// <summary>A node can alternate between not ready and unreachable. Each change replaces its taint, but must not postpone the
    /// eviction.</summary>
    private DateTimeOffset? DeadlineOf(Pod pod, FailureDeadline? earlier)
    {
        var boundAt = _boundAt.TryGetValue(pod.Uid, out var seen) ? seen : pod.Metadata?.CreationTimestamp?.Value ?? Now;
        var taints = TaintsOn(pod).ToLookup(t => t.Key is Taints.NotReady or Taints.Unreachable);
        var ofOthers = EvictionDeadline.For(pod, taints[false], boundAt);
        if (EvictionDeadline.For(pod, taints[true], boundAt) is not { } deadline) return ofOthers;
        var spec = (pod.Uid, pod.Metadata?.Generation);
        if (earlier is not null && earlier.Spec == spec && earlier.Time < deadline) deadline = earlier.Time;
        _failures[pod.Key] = new FailureDeadline(spec, deadline);
        return ofOthers < deadline ? ofOthers : deadline;
    }

    private Taint[] TaintsOn(Pod pod) => _taints.GetValueOrDefault(pod.Spec?.NodeName ?? "", []);

    private void Observe(Node node)
    {
        var known = _taints.GetValueOrDefault(node.Name, []);
        Taint[] taints = [.. (node.Spec?.Taints ?? []).Where(t => t.Effect == Taints.NoExecute)
            .Select(t => t with { TimeAdded = CountedFrom(t) ?? Array.Find(known, k => k.Key == t.Key)?.TimeAdded ?? Now })];
        if (taints.SequenceEqual(known)) return;
        _taints[node.Name] = taints;
        foreach (var pod in _pods.OnNode(node.Name)) Queue.Add(pod.Key);
    }

    /// <summary>Null if the taint counts from when this controller first saw it. A node that failed long before the controller started,
    /// and still has its pods, was switched off with the control plane. It needs time to boot.</summary>
    private Time? CountedFrom(Taint taint) =>
        taint.Key is Taints.NotReady or Taints.Unreachable && _started - taint.TimeAdded?.Value > MaxFailoverAge ? null : taint.TimeAdded;

    private void PodUpdated(Pod old, Pod now)
    {
        var isBound = old.Spec?.NodeName != now.Spec?.NodeName;
        if (isBound && TaintsOn(now).Length > 0) _boundAt[now.Uid] = Now;
        if (isBound || !(old.Spec?.Tolerations ?? []).SequenceEqual(now.Spec?.Tolerations ?? [])) EnqueueIfTainted(now);
    }

    private void PodDeleted(Pod pod)
    {
        _boundAt.TryRemove(pod.Uid, out _);
        Queue.CancelDelay(pod.Key);
        ForgetIfGone(pod.Spec?.NodeName ?? "");
        if (_failures.ContainsKey(pod.Key) || _waiting.ContainsKey(pod.Key)) Queue.Add(pod.Key);
    }

    /// <summary>The deletion of a node does not cancel the eviction of its pods.</summary>
    private void ForgetIfGone(string node)
    {
        if (_taints.ContainsKey(node) && _nodes.Get(null, node) is null && _pods.OnNode(node).Count == 0) _taints.TryRemove(node, out _);
    }

    private void EnqueueIfTainted(Pod pod)
    {
        if (TaintsOn(pod).Length > 0) Queue.Add(pod.Key);
    }

    /// <param name="Spec">Identifies the tolerations from which the time was computed.</param>
    private sealed record FailureDeadline((string Uid, long? Generation) Spec, DateTimeOffset Time);
}
