using MiniKube.ControlPlane.ControllerManager.Controllers.Revisions;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Controllers.Ownership;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.DaemonSets;

/// <summary>Runs one pod of each DaemonSet on every matching node.</summary>
public sealed class DaemonSetController : KeyedController
{
    private readonly ILister<DaemonSet> _sets;
    private readonly OwnedObjects<DaemonSet, Pod> _pods;
    private readonly ILister<Node> _nodes;
    private readonly OwnedObjects<DaemonSet, ControllerRevision> _revisions;
    private readonly RevisionWriter _revisionWriter;
    private readonly FailedPodBackoff _backoff = new();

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
        nodes.AddHandler(_ => EnqueueAll(), (old, now) => { if (Matters(old, now)) EnqueueAll(); }, _ => EnqueueAll());
    }

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        if (_sets.Get(key) is not { IsBeingDeleted: false, Spec.Template: { } template } set)
        {
            _backoff.Forget(key);
            return;
        }
        var (pods, upToDate) = await _pods.ClaimAsync(set, cancellationToken);
        var (known, _) = await _revisions.ClaimAsync(set, cancellationToken, mayAdopt: r => r.Labels.ContainsKey(DaemonPods.HashLabel));
        var hashesInUse = pods.Select(p => p.Labels.GetValueOrDefault(DaemonPods.HashLabel)).ToHashSet(StringComparer.Ordinal);
        var inUse = known.Where(r => hashesInUse.Contains(HashOf(r))).Select(r => r.Name).ToHashSet(StringComparer.Ordinal);
        var revisions = RevisionPlan.For(set, "DaemonSet", template, DaemonPods.HashLabel, known, set.Spec.RevisionHistoryLimit ?? 10,
            set.Status?.CollisionCount, inUse);
        await _revisionWriter.ApplyAsync(set, set.Spec.Selector, revisions, cancellationToken);
        var hash = HashOf(revisions.Current);
        EnqueueAt(key, NextAvailable(set, pods));
        try
        {
            if (upToDate) await ActAsync(key, set, Plan(key, set, pods, hash), cancellationToken);
        }
        finally
        {
            // The status must follow the existing pods even while a quota or a policy refuses the next one.
            var status = DaemonSetPlan.Status(set, _nodes.List(), pods, hash, Now);
            if (!Statuses.Same(set.Status, status))
                await Client.Resource<DaemonSet>().UpdateStatusAsync(set with { Status = status }, cancellationToken);
        }
    }

    /// <summary>A user can remove the label, but the name ends with the same hash.</summary>
    private static string HashOf(ControllerRevision revision) =>
        revision.Labels.GetValueOrDefault(DaemonPods.HashLabel) ?? revision.Name.Split('-')[^1];

    /// <summary>The terminated pods of all nodes share one back-off. While they wait, new nodes and updates are not delayed.</summary>
    private DaemonSetPlan Plan(string key, DaemonSet set, IReadOnlyCollection<Pod> pods, string hash)
    {
        var plan = DaemonSetPlan.For(set, _nodes.List(), pods, hash, Now);
        if (_backoff.Admit(key, plan.Delete, SteadyNow).RetryAt is not { } retryAt) return plan;
        EnqueueAfter(key, retryAt - SteadyNow);
        return DaemonSetPlan.For(set, _nodes.List(), pods, hash, Now, isBackingOff: true);
    }

    private async Task ActAsync(string key, DaemonSet set, DaemonSetPlan plan, CancellationToken cancellationToken)
    {
        foreach (var (reason, message) in plan.Events)
            Events.Event(set, reason == "FailedDaemonPod" ? "Warning" : "Normal", reason, message);
        var failure = plan.Delete.Count > 0
            ? await _pods.DeleteAsync(set, plan.Delete, cancellationToken)
            : await _pods.CreateAsync(set, plan.Create, cancellationToken, DaemonPods.NodeOf);
        if (failure is not null) throw failure;
        if (plan.Delete.Count > 0 && plan.Create.Count > 0) Queue.Add(key);
    }

    private DateTimeOffset? NextAvailable(DaemonSet set, IEnumerable<Pod> pods) =>
        pods.Select(p => p.AvailableAt(set.Spec?.MinReadySeconds ?? 0)).Where(at => at > Now).Min();

    private static bool Matters(Node old, Node now) =>
        !old.Labels.OrderBy(l => l.Key, StringComparer.Ordinal).SequenceEqual(now.Labels.OrderBy(l => l.Key, StringComparer.Ordinal))
        || !(old.Spec?.Taints ?? []).Select(t => (t.Key, t.Value, t.Effect)).SequenceEqual(
            (now.Spec?.Taints ?? []).Select(t => (t.Key, t.Value, t.Effect)));

    private void EnqueueAll()
    {
        foreach (var set in _sets.List()) Queue.Add(set.Key);
    }
}
