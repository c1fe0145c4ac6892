using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ControllerManager.Controllers.Revisions;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Controllers.Ownership;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.StatefulSets;

/// <summary>Runs the pods of StatefulSets, which have stable names and volume claims.</summary>
public sealed class StatefulSetController : KeyedController
{
    private readonly ILister<StatefulSet> _sets;
    private readonly OwnedObjects<StatefulSet, Pod> _pods;
    private readonly OwnedObjects<StatefulSet, ControllerRevision> _revisions;
    private readonly ILister<PersistentVolumeClaim> _claims;
    private readonly RevisionWriter _revisionWriter;
    private readonly FailedPodBackoff _backoff = new();

    public StatefulSetController(ControllerContext context)
        : base(context, "statefulset-controller")
    {
        var (sets, claims) = (Watch<StatefulSet>(), Watch<PersistentVolumeClaim>());
        (_sets, _claims) = (sets.Lister, claims.Lister);
        _revisions = WatchOwned<StatefulSet, ControllerRevision>(s => s.Spec?.Selector);
        _pods = WatchOwned<StatefulSet, Pod>(s => s.Spec?.Selector);
        _revisionWriter = new RevisionWriter(Client, Events);
        WaitForOwnWrites<StatefulSet>();
        WaitForOwnWrites<Pod>();
        WaitForOwnWrites<PersistentVolumeClaim>();
        EnqueueOnChange(sets);
        EnqueueOnFreedName(Watch<Pod>());
        EnqueueOnFreedName(Watch<ControllerRevision>());
        claims.AddHandler(EnqueueSets, (_, claim) => EnqueueSets(claim), EnqueueSets);
    }

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        if (_sets.Get(key) is not { Spec.Template: { } template } set)
        {
            _backoff.Forget(key);
            return;
        }
        var (pods, _) = await _pods.ClaimAsync(set, cancellationToken, mayAdopt: p => StatefulPods.OrdinalOf(set, p) is not null);
        var (known, _) = await _revisions.ClaimAsync(set, cancellationToken);
        var inUse = pods.Select(p => p.Labels.GetValueOrDefault(StatefulPods.RevisionLabel) ?? "")
            .Append(set.Status?.CurrentRevision ?? "")
            .ToHashSet(StringComparer.Ordinal);
        var revisions = RevisionPlan.For(set, "StatefulSet", template, StatefulPods.RevisionLabel, known,
            set.Spec.RevisionHistoryLimit ?? 10, set.Status?.CollisionCount, inUse);
        if (!set.IsBeingDeleted) await _revisionWriter.ApplyAsync(set, set.Spec.Selector, revisions, cancellationToken);
        var update = revisions.Current.Name;
        var current = set.Status?.CurrentRevision is { Length: > 0 } named && known.Any(r => r.Name == named) ? named : update;
        var plan = StatefulSetPlan.For(set, pods, current, update, Now);
        EnqueueAt(key, pods.Select(p => p.AvailableAt(set.Spec.MinReadySeconds ?? 0)).Where(at => at > Now).Min());
        try
        {
            if (!set.IsBeingDeleted) await CorrectClaimsAsync(set, pods, plan, cancellationToken);
            var earlier = plan.Create.Any(c => c.Revision != update) ? known.First(r => r.Name == current).Template() : null;
            foreach (var (ordinal, revision) in plan.Create)
                await CreateAsync(set, revision == update ? template : earlier ?? template, revision, ordinal, cancellationToken);
            var (delete, retryAt) = _backoff.Admit(key, plan.Delete, SteadyNow);
            EnqueueAfter(key, retryAt - SteadyNow);
            foreach (var pod in delete) await DeleteAsync(set, pod, cancellationToken);
            await ForEachAsync(pods, pod => RestoreNameLabelAsync(pod, cancellationToken));
        }
        finally
        {
            // The status must follow the existing pods even while a quota or a policy refuses the next one.
            var status = StatefulSetPlan.Status(set, pods, current, update, Now);
            if (!Statuses.Same(set.Status, status))
                await Client.Resource<StatefulSet>().UpdateStatusAsync(set with { Status = status }, cancellationToken);
        }
    }

    private void EnqueueSets(PersistentVolumeClaim claim)
    {
        foreach (var set in _sets.InNamespace(claim.Namespace).Where(s => StatefulPods.MayUse(s, claim))) Queue.Add(set.Key);
    }

    private async Task CreateAsync(StatefulSet set, PodTemplateSpec template, string revision, int ordinal,
        CancellationToken cancellationToken)
    {
        var pod = StatefulPods.Create(set, template, revision, ordinal);
        var claims = StatefulPods.ClaimsFor(set, ordinal).ToList();
        if (claims.Any(c => _claims.Get(c.Key) is { } known && ClaimRetention.IsGoing(known, pod.Name))) return;
        foreach (var claim in claims.DistinctBy(c => c.Name).Where(c => _claims.Get(c.Key) is null))
            await ClaimAsync(set, pod, claim, cancellationToken);
        try
        {
            OwnerSelector.RequireMatch(set.Spec?.Selector, pod);
            await Client.Resource<Pod>().CreateAsync(pod, cancellationToken);
            Events.Event(set, "Normal", "SuccessfulCreate", $"Create Pod {pod.Name} in StatefulSet {set.Name} successful");
        }
        catch (StatusException e) when (e.IsAlreadyExists)
        {
            // The cache is behind, or another pod still has the name. The pod's event enqueues the set again.
        }
        catch (StatusException e) when (!e.IsNamespaceTerminating)
        {
            Events.Event(set, "Warning", "FailedCreate", $"Create Pod {pod.Name} in StatefulSet {set.Name} failed error: {e.Message}");
            throw;
        }
    }

    private async Task CorrectClaimsAsync(StatefulSet set, IEnumerable<Pod> pods, StatefulSetPlan plan, CancellationToken cancellationToken)
    {
        var claims = Client.Resource<PersistentVolumeClaim>();
        var deleted = plan.Delete.Select(p => p.Uid).ToHashSet();
        foreach (var pod in pods)
        {
            if (StatefulPods.OrdinalOf(set, pod) is not { } ordinal) continue;
            foreach (var claim in StatefulPods.ClaimsFor(set, ordinal))
            {
                // This is the last chance for the claim of a pod that is scaled away, and the cache may be out of date.
                var known = !StatefulPods.IsWanted(set, ordinal) && deleted.Contains(pod.Uid)
                    ? await claims.FindAsync(claim.Namespace, claim.Name, cancellationToken)
                    : _claims.Get(claim.Key);
                if (known is not null && ClaimRetention.HasOtherController(set, pod, known))
                    Events.Event(set, "Warning", "ConflictingController", $"PersistentVolumeClaim {claim.Name} has a conflicting "
                        + "OwnerReference that acts as a managing controller, the retention policy is ignored for this claim");
                if (known is not null && ClaimRetention.Correct(set, ordinal, pod, known) is { } corrected)
                {
                    await RequireUnchangedAsync(set, cancellationToken);
                    await claims.UpdateAsync(corrected, cancellationToken);
                }
                // The pod may have been created while the cache still showed a deleted claim.
                if (known is null && pod is { Phase: "Pending", IsBeingDeleted: false } && StatefulPods.IsWanted(set, ordinal))
                    await ClaimAsync(set, pod, claim, cancellationToken);
            }
        }
    }

    /// <summary>A claim that was just orphaned must not get its owner back, or it would be deleted with the set.</summary>
    private async Task RequireUnchangedAsync(StatefulSet set, CancellationToken cancellationToken)
    {
        var latest = await Client.Resource<StatefulSet>().FindAsync(set.Namespace, set.Name, cancellationToken);
        if (latest is not { IsBeingDeleted: false } || latest.Uid != set.Uid || latest.Metadata?.Generation != set.Metadata?.Generation)
            throw ApiErrors.Conflict(new GroupResource("apps", "statefulsets"), set.Name);
    }

    private async Task ClaimAsync(StatefulSet set, Pod pod, PersistentVolumeClaim claim, CancellationToken cancellationToken)
    {
        try
        {
            await Client.Resource<PersistentVolumeClaim>().CreateAsync(claim, cancellationToken);
            Events.Event(set, "Normal", "SuccessfulCreate", $"Create Claim {claim.Name} Pod {pod.Name} in StatefulSet {set.Name} success");
        }
        catch (StatusException e) when (e.IsAlreadyExists)
        {
            // It belonged to an earlier pod with the same ordinal.
        }
        catch (StatusException e) when (!e.IsNamespaceTerminating)
        {
            Events.Event(set, "Warning", "FailedCreate",
                $"Create Claim {claim.Name} for Pod {pod.Name} in StatefulSet {set.Name} failed error: {e.Message}");
            throw;
        }
    }

    /// <summary>Services use this label to select a single pod.</summary>
    private async Task RestoreNameLabelAsync(Pod pod, CancellationToken cancellationToken)
    {
        if (pod.IsBeingDeleted || pod.Labels.GetValueOrDefault(StatefulPods.NameLabel) == pod.Name) return;
        var labels = new JsonObject { [StatefulPods.NameLabel] = pod.Name };
        var patch = new JsonObject { ["metadata"] = new JsonObject { ["uid"] = pod.Uid, ["labels"] = labels } };
        try
        {
            await Client.Resource<Pod>().PatchAsync(pod.Namespace, pod.Name, PatchKind.Merge, patch, null, cancellationToken);
        }
        catch (StatusException e) when (e.IsNotFound || e.IsConflict)
        {
            // It was deleted, or replaced by a new pod.
        }
    }

    private async Task DeleteAsync(StatefulSet set, Pod pod, CancellationToken cancellationToken)
    {
        if (pod.IsTerminal)
            Events.Event(set, "Warning", pod.Phase == "Failed" ? "RecreatingFailedPod" : "RecreatingTerminatedPod",
                $"StatefulSet {set.Key} is recreating {(pod.Phase == "Failed" ? "failed" : "terminated")} Pod {pod.Name}");
        try
        {
            await Client.Resource<Pod>().DeleteAsync(pod.Namespace, pod.Name,
                new DeleteOptions { Preconditions = new Preconditions { Uid = pod.Uid } }, cancellationToken);
            Events.Event(set, "Normal", "SuccessfulDelete", $"Delete Pod {pod.Name} in StatefulSet {set.Name} successful");
        }
        catch (StatusException e) when (e.IsNotFound || e.IsConflict)
        {
            // It was deleted, or replaced by a new pod.
        }
    }
}
