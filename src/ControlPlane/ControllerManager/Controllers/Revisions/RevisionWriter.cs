using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers.Ownership;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Revisions;

/// <summary>Carries out a <see cref="RevisionPlan"/>.</summary>
public sealed class RevisionWriter(KubeClient client, IEventRecorder events)
{
    private readonly ResourceClient<ControllerRevision> _revisions = client.Resource<ControllerRevision>();

    /// <param name="selector">The owner's selector, which must match a new revision.</param>
    public async Task ApplyAsync(IKubeObject owner, LabelSelector? selector, RevisionPlan plan, CancellationToken cancellationToken)
    {
        if (plan.Create is { } created) await CreateAsync(owner, selector, created, cancellationToken);
        if (plan.Update is { } updated) await _revisions.UpdateAsync(updated, cancellationToken);
        foreach (var old in plan.Delete)
        {
            try
            {
                var unchanged = new Preconditions { Uid = old.Uid, ResourceVersion = old.ResourceVersion };
                await _revisions.DeleteAsync(old.Namespace, old.Name, new DeleteOptions { Preconditions = unchanged }, cancellationToken);
            }
            catch (StatusException e) when (e.IsNotFound || e.IsConflict)
            {
                // It is gone, or may be in use again. Its event enqueues the owner.
            }
        }
    }

    private async Task CreateAsync(
        IKubeObject owner, LabelSelector? selector, ControllerRevision revision, CancellationToken cancellationToken)
    {
        try
        {
            OwnerSelector.RequireMatch(selector, revision);
            await _revisions.CreateAsync(revision, cancellationToken);
        }
        catch (StatusException e) when (e.IsAlreadyExists)
        {
            // It is only missing from the cache.
        }
        catch (StatusException e) when (!e.IsNamespaceTerminating)
        {
            events.Event(owner, "Warning", "FailedCreate", $"Error creating ControllerRevision {revision.Name}: {e.Message}");
            throw;
        }
    }
}
