using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Controllers.Ownership;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Deployments;

/// <summary>Carries out <see cref="DeploymentActions"/>. It stops at the first error, and the next reconcile starts over.</summary>
internal sealed class DeploymentWriter(KubeClient client, IEventRecorder events, ICreationPolicy creation)
{
    private readonly ResourceClient<ReplicaSet> _sets = client.Resource<ReplicaSet>();
    private readonly ResourceClient<Deployment> _deployments = client.Resource<Deployment>();

    public async Task ApplyAsync(Deployment deployment, DeploymentActions actions, CancellationToken cancellationToken)
    {
        if (actions.Rollback is { } rollback)
        {
            await _deployments.UpdateAsync(rollback.Deployment, cancellationToken);
            events.Event(deployment, rollback.EventType, rollback.Reason, rollback.Message);
            return;
        }
        if (actions.Create is { } set) await CreateAsync(deployment, set, cancellationToken);
        foreach (var update in actions.Update) await UpdateAsync(deployment, update, cancellationToken);
        var latest = actions.Revision is null ? deployment : await AnnotateAsync(deployment, actions, cancellationToken);
        if (!Statuses.Same(deployment.Status, actions.Status))
            await WriteStatusAsync(latest, actions.Status, cancellationToken);
        foreach (var old in actions.Delete) await DeleteAsync(old, cancellationToken);
    }

    private async Task CreateAsync(Deployment deployment, ReplicaSet set, CancellationToken cancellationToken)
    {
        try
        {
            OwnerSelector.RequireMatch(deployment.Spec?.Selector, set);
            creation.RequireElapsed(deployment);
            await _sets.CreateAsync(set, cancellationToken);
        }
        catch (StatusException e) when (e.IsAlreadyExists)
        {
            var existing = await _sets.GetAsync(set.Namespace, set.Name, cancellationToken);
            // If the ReplicaSet is ours, it is only missing from the cache. Otherwise the collision count changes the next hash.
            if (existing.IsControlledBy(deployment) && TemplateFingerprint.Same(existing.Spec?.Template, set.Spec?.Template)) return;
            var status = (deployment.Status ?? new DeploymentStatus()) with
            {
                CollisionCount = (deployment.Status?.CollisionCount ?? 0) + 1,
            };
            await WriteStatusAsync(deployment, status, cancellationToken);
            creation.Failed(deployment, "repeated hash collisions; admission may be changing the template or the labels of replica sets");
            throw;
        }
        catch (StatusException e) when (!e.IsNamespaceTerminating)
        {
            await ReportFailureAsync(deployment, set, e, cancellationToken);
            throw;
        }
        if (set.Spec?.Replicas > 0)
            events.Event(deployment, "Normal", "ScalingReplicaSet", $"Scaled up replica set {set.Name} from 0 to {set.Spec.Replicas}");
    }

    private async Task ReportFailureAsync(Deployment deployment, ReplicaSet set, StatusException e, CancellationToken cancellationToken)
    {
        var message = $"Failed to create new replica set \"{set.Name}\": {e.Message}";
        events.Event(deployment, "Warning", "ReplicaSetCreateError", message);
        if (!DeploymentStatusPlan.HasDeadline(deployment)) return;
        var now = client.Options.TimeProvider.GetUtcNow();
        var status = DeploymentStatusPlan.Set(deployment.Status ?? new DeploymentStatus(), DeploymentStatusPlan.Progressing, "False",
            "ReplicaSetCreateError", message, now);
        if (!Statuses.Same(deployment.Status, status)) await WriteStatusAsync(deployment, status, cancellationToken);
    }

    private async Task UpdateAsync(Deployment deployment, ReplicaSetUpdate update, CancellationToken cancellationToken)
    {
        await _sets.UpdateAsync(update.Set, cancellationToken);
        foreach (var (from, to) in update.Sizes.Prepend(update.Before).Zip(update.Sizes))
        {
            events.Event(deployment, "Normal", "ScalingReplicaSet",
                $"Scaled {(to > from ? "up" : "down")} replica set {update.Set.Name} from {from} to {to}");
        }
    }

    private async Task DeleteAsync(ReplicaSet old, CancellationToken cancellationToken)
    {
        try
        {
            // The ReplicaSet may have been scaled up again since it was cached.
            var unchanged = new Preconditions { Uid = old.Uid, ResourceVersion = old.ResourceVersion };
            await _sets.DeleteAsync(old.Namespace, old.Name,
                new DeleteOptions { Preconditions = unchanged, PropagationPolicy = "Background" }, cancellationToken);
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            // Already gone.
        }
    }

    /// <summary>Through the status, where a change of annotations does not start a new generation.</summary>
    private Task<Deployment> AnnotateAsync(Deployment deployment, DeploymentActions actions, CancellationToken cancellationToken)
    {
        var annotations = new JsonObject { [RevisionAnnotations.Revision] = actions.Revision };
        var metadata = new JsonObject { ["uid"] = deployment.Uid, ["annotations"] = annotations };
        // The status is written with the version that the patch returns, so a plan from a stale cache must fail here. The step that
        // creates a ReplicaSet is exempt, because no later step would set its condition.
        if (actions.Create is null) metadata["resourceVersion"] = deployment.ResourceVersion;
        var patch = new JsonObject { ["metadata"] = metadata };
        return _deployments.PatchAsync(deployment.Namespace, deployment.Name, PatchKind.Merge, patch, "status", cancellationToken);
    }

    private Task WriteStatusAsync(Deployment deployment, DeploymentStatus status, CancellationToken cancellationToken) =>
        _deployments.UpdateStatusAsync(deployment with { Status = status }, cancellationToken);
}
