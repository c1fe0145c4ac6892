using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ControllerManager.Controllers.Revisions;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Controllers.Ownership;
using MiniKube.Machinery.Controllers.Pods;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.DaemonSets;

/// <summary>Runs one pod of each DaemonSet on every matching node.</summary>
public sealed class DaemonSetController : KeyedController
{
    private readonly ILister<DaemonSet> _sets;
    private readonly OwnedObjects<DaemonSet, Pod> _pods;
    private readonly ILister<Node> _nodes;
    private readonly OwnedObjects<DaemonSet, ControllerRevision> _revisions;
    private readonly RevisionWriter _revisionWriter;

    /// <summary>The back-off of each set. It starts again with each generation.</summary>
    private readonly ConcurrentDictionary<string, (string Uid, long? Generation, FailedPodBackoff Nodes)> _backoffs =
        new(StringComparer.Ordinal);

    public DaemonSetController(ControllerContext context)
        : base(context, "daemonset-controller", workers: 2)
    {
        var sets = Watch<DaemonSet>();
        var nodes = Watch<Node>();
        var revisions = Watch<ControllerRevision>();
        (_sets, _nodes) = (sets.Lister, nodes.Lister);
        _revisions = WatchOwned<DaemonSet, ControllerRevision>(s => s.Spec?.Selector);
        _pods = WatchOwned<DaemonSet, Pod>(s => s.Spec?.Selector);
        _revisionWriter = new RevisionWriter(Client, Events);
        WaitForOwnWrites<DaemonSet>();
        WaitForOwnWrites<Pod>();
        EnqueueOnChange(sets);
        EnqueueOnFreedName(revisions);
        Watch<Pod>().IndexByNode();
        nodes.AddHandler(EnqueueAffected, (old, now) => { if (Matters(old, now)) EnqueueAffected(now); });
    }

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        if (_sets.Get(key) is not { IsBeingDeleted: false, Spec.Template: { } template } set)
        {
            _backoffs.TryRemove(key, out _);
            return;
        }
        var (pods, upToDate) = await _pods.ClaimAsync(set, cancellationToken);
        var (known, _) = await _revisions.ClaimAsync(set, cancellationToken);
        var revisions = RevisionPlan.ForDaemonSet(set, template, known, pods.Select(DaemonPods.HashOf).OfType<string>().ToHashSet());
        var hash = DaemonPods.HashOf(revisions.Current)!;
        if (revisions.Duplicates.Count > 0 && await RelabelAsync(pods, hash, cancellationToken)) return;
        if (!await _revisionWriter.TryApplyAsync(set, set.Spec.Selector, revisions, cancellationToken))
        {
            var collided = (set.Status ?? new()) with { CollisionCount = (set.Status?.CollisionCount ?? 0) + 1 };
            await Client.Resource<DaemonSet>().UpdateStatusAsync(set with { Status = collided }, cancellationToken);
            return;
        }

        // As in Kubernetes, the next check is a whole minReadySeconds later, however soon a pod becomes available.
        var minReady = set.Spec.MinReadySeconds ?? 0;
        if (pods.Any(p => p.IsReady && !p.IsAvailable(minReady, Now))) EnqueueAfter(key, TimeSpan.FromSeconds(minReady));
        try
        {
            if (!upToDate) return;
            await ActAsync(set, pods, hash, cancellationToken);
            await _revisionWriter.DeleteAsync(revisions.Delete, cancellationToken);
        }
        finally
        {
            // The status must follow the existing pods even while a quota or a policy refuses the next one.
            var status = DaemonSetPlan.Status(set, _nodes.List(), pods, hash, Now);
            if (upToDate) status = status with { ObservedGeneration = set.Metadata?.Generation };
            if (!Statuses.Same(set.Status, status))
                await Client.Resource<DaemonSet>().UpdateStatusAsync(set with { Status = status }, cancellationToken);
        }
    }

    private async Task ActAsync(DaemonSet set, IReadOnlyCollection<Pod> pods, string hash, CancellationToken cancellationToken)
    {
        var generation = set.Status?.ObservedGeneration;
        var backoff = _backoffs.TryGetValue(set.Key, out var known) && (known.Uid, known.Generation) == (set.Uid, generation)
            ? known.Nodes
            : FailedPodBackoff.None;
        var plan = DaemonSetPlan.For(set, _nodes.List(), pods, hash, Now, backoff.At(SteadyNow));
        _backoffs[set.Key] = (set.Uid, generation, backoff.After(plan.FailedOn, SteadyNow));
        EnqueueAfter(set.Key, plan.RetryAfter);
        foreach (var (type, reason, message) in plan.Events) Events.Event(set, type, reason, message);
        var notCreated = await _pods.CreateAsync(set, plan.Create, cancellationToken, DaemonPods.NodeOf);
        var notDeleted = await _pods.DeleteAsync(set, plan.Delete, cancellationToken);
        if ((notCreated ?? notDeleted) is { } failure) throw failure;
    }

    /// <summary>Gives the pods the hash of the revision that is kept, before its duplicates are deleted.</summary>
    /// <returns>Whether a pod was changed. Its event enqueues the set again.</returns>
    private async Task<bool> RelabelAsync(IEnumerable<Pod> pods, string hash, CancellationToken cancellationToken)
    {
        var others = pods.Where(p => DaemonPods.HashOf(p) != hash).ToList();
        await ForEachAsync(others, pod =>
        {
            var metadata = new JsonObject { ["uid"] = pod.Uid, ["labels"] = new JsonObject { [DaemonPods.HashLabel] = hash } };
            var patch = new JsonObject { ["metadata"] = metadata };
            return Client.Resource<Pod>().PatchAsync(pod.Namespace, pod.Name, PatchKind.Merge, patch, null, cancellationToken);
        });
        return others.Count > 0;
    }

    private static bool Matters(Node old, Node now) =>
        !old.Labels.OrderBy(l => l.Key, StringComparer.Ordinal).SequenceEqual(now.Labels.OrderBy(l => l.Key, StringComparer.Ordinal))
        || !(old.Spec?.Taints ?? []).Select(t => (t.Key, t.Value, t.Effect)).SequenceEqual(
            (now.Spec?.Taints ?? []).Select(t => (t.Key, t.Value, t.Effect)));

    /// <summary>As in Kubernetes, only the sets that gain or lose a pod on this node, or that have misscheduled pods, are enqueued. The
    /// status of the others, and of all after a node was deleted, follows with the next change of a pod.</summary>
    private void EnqueueAffected(Node node)
    {
        var owners = _pods.Lister.OnNode(node.Name).Where(p => p.ControllerRef?.Kind == "DaemonSet")
            .Select(p => (p.Namespace, p.ControllerRef!.Name)).ToHashSet();
        foreach (var set in _sets.List())
        {
            var (shouldRun, mayStay) = DaemonPods.Fits(set, node);
            var isAffected = owners.Contains((set.Namespace, set.Name)) ? !mayStay || set.Status?.NumberMisscheduled > 0 : shouldRun;
            if (isAffected) Queue.Add(set.Key);
        }
    }
}
