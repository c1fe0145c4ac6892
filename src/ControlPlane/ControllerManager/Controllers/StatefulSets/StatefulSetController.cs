using MiniKube.ControlPlane.ControllerManager.Controllers.Revisions;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Controllers.Ownership;
using MiniKube.Machinery.Hosting.Features;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.StatefulSets;

/// <summary>Runs the pods of StatefulSets, which have stable names and volume claims.</summary>
public sealed class StatefulSetController : KeyedController
{
    private static readonly ClaimFilter<ControllerRevision> NeverReleased = new() { MayRelease = _ => false };

    private readonly ILister<StatefulSet> _sets;
    private readonly OwnedObjects<StatefulSet, Pod> _pods;
    private readonly OwnedObjects<StatefulSet, ControllerRevision> _revisions;
    private readonly RevisionWriter _revisionWriter;
    private readonly StatefulPodWriter _writer;
    private readonly bool _hasBudget;

    public StatefulSetController(ControllerContext context)
        : base(context, "statefulset-controller")
    {
        var (sets, claims) = (Watch<StatefulSet>(), Watch<PersistentVolumeClaim>());
        _sets = sets.Lister;
        _hasBudget = context.Features.IsEnabled(Gates.MaxUnavailableStatefulSet);
        _writer = new StatefulPodWriter(Client, Events, claims.Lister);
        _revisions = WatchOwned<StatefulSet, ControllerRevision>(s => s.Spec?.Selector);
        _pods = WatchOwned<StatefulSet, Pod>(s => s.Spec?.Selector);
        _revisionWriter = new RevisionWriter(Client, Events);
        WaitForOwnWrites<StatefulSet>();
        WaitForOwnWrites<Pod>();
        WaitForOwnWrites<PersistentVolumeClaim>();
        EnqueueOnChange(sets);
        // Unlike Kubernetes, a set continues as soon as a pod or a claim that was in its way is gone.
        EnqueueOnFreedName(Watch<Pod>());
        EnqueueOnFreedName(Watch<ControllerRevision>());
        claims.AddHandler(EnqueueSets, (_, claim) => EnqueueSets(claim), EnqueueSets);
    }

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        if (_sets.Get(key) is not { Spec.Template: { } template } set) return;
        var members = new ClaimFilter<Pod> { IsMember = p => StatefulPods.OrdinalOf(set, p) is not null };
        var (pods, _) = await _pods.ClaimAsync(set, members, cancellationToken);
        var (known, _) = await _revisions.ClaimAsync(set, NeverReleased, cancellationToken);
        var revisions = RevisionPlan.ForStatefulSet(set, template, known, pods.Select(StatefulPods.RevisionOf).ToHashSet());
        // Unlike Kubernetes, a set that is being deleted does not create its revision again.
        if (!set.IsBeingDeleted && !await _revisionWriter.TryApplyAsync(set, set.Spec.Selector, revisions, cancellationToken))
        {
            var collided = (set.Status ?? new()) with { CollisionCount = (set.Status?.CollisionCount ?? 0) + 1 };
            await Client.Resource<StatefulSet>().UpdateStatusAsync(set with { Status = collided }, cancellationToken);
            return;
        }

        var update = revisions.Current.Name;
        var current = known.FirstOrDefault(r => r.Name == set.Status?.CurrentRevision) ?? revisions.Current;
        var now = Now;
        var plan = StatefulSetPlan.For(set, pods, current.Name, update, now, _hasBudget);
        var status = StatefulSetPlan.Status(set, pods, current.Name, update, now);
        EnqueueAt(key, pods.Select(p => p.AvailableAt(set.Spec.MinReadySeconds ?? 0)).Where(at => at > now).Min());
        try
        {
            // Unlike Kubernetes, this does not wait for lower pods to become available. A changed claim enqueues the set again.
            if (!set.IsBeingDeleted && await _writer.ProtectClaimsAsync(set, pods, cancellationToken)) return;
            var currentTemplate = new Lazy<PodTemplateSpec>(() => current.Template() ?? template);
            await InBatchesAsync(set, plan.Replicas, replica => ApplyAsync(set, replica,
                () => replica.Revision == update ? template : currentTemplate.Value, cancellationToken));
            var deleted = plan.ScaleDown.Select(p => p.Uid).ToHashSet(StringComparer.Ordinal);
            await InBatchesAsync(set, plan.Condemned, pod => _writer.CondemnAsync(set, pod, deleted.Contains(pod.Uid), cancellationToken));
            await InBatchesAsync(set, plan.ScaleDown, pod => _writer.DeleteAsync(set, pod, cancellationToken));
            foreach (var pod in plan.Outdated)
            {
                await _writer.DeleteAsync(set, pod, cancellationToken);
                // The pod may be gone at once. Without a partition, this count decides which revision its replacement gets.
                status = status with { CurrentReplicas = Math.Max(0, (status.CurrentReplicas ?? 0) - 1) };
            }
        }
        finally
        {
            // The status must follow the existing pods even while a quota or a policy refuses the next one.
            if (!Statuses.Same(set.Status, status))
                await Client.Resource<StatefulSet>().UpdateStatusAsync(set with { Status = status }, cancellationToken);
            if (!set.IsBeingDeleted) await _revisionWriter.DeleteAsync(revisions.Delete, cancellationToken);
        }
    }

    /// <summary>Stops at the first refusal. With Parallel, it first finishes the current batch of 1, 2, 4 and so on.</summary>
    private static async Task InBatchesAsync<T>(StatefulSet set, IReadOnlyList<T> items, Func<T, Task> act)
    {
        var growth = StatefulSetPlan.IsOrdered(set) ? 1 : 2;
        for (int next = 0, size = 1; next < items.Count; next += size, size *= growth) await ForEachAsync(items.Skip(next).Take(size), act);
    }

    private async Task ApplyAsync(StatefulSet set, Replica replica, Func<PodTemplateSpec> template, CancellationToken cancellationToken)
    {
        if (replica.Pod is not { } pod)
        {
            await _writer.CreateAsync(set, StatefulPods.Create(set, template(), replica.Revision, replica.Ordinal), cancellationToken);
            return;
        }

        if (replica.Action == ReplicaAction.Delete) await _writer.DeleteAsync(set, pod, cancellationToken);
        if (pod.Phase == PodPhase.Pending) await _writer.CreateMissingClaimsAsync(set, pod, cancellationToken);
        if (replica.Action == ReplicaAction.Verify) await _writer.VerifyAsync(set, pod, cancellationToken);
    }

    private void EnqueueSets(PersistentVolumeClaim claim)
    {
        foreach (var set in _sets.InNamespace(claim.Namespace).Where(s => StatefulPods.MayUse(s, claim))) Queue.Add(set.Key);
    }
}
