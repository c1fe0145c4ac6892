using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers.Ownership;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Revisions;

/// <summary>Carries out a <see cref="RevisionPlan"/>.</summary>
public sealed class RevisionWriter(KubeClient client, IEventRecorder events)
{
    private readonly ResourceClient<ControllerRevision> _revisions = client.Resource<ControllerRevision>();

    /// <summary>Does all but delete the revisions beyond the history limit.</summary>
    /// <param name="selector">The owner's selector, which must match a new revision.</param>
    /// <returns>False if another template has the name of the new revision. The owner must then raise its collision count.</returns>
    public async Task<bool> TryApplyAsync(IKubeObject owner, LabelSelector? selector, RevisionPlan plan,
        CancellationToken cancellationToken)
    {
        if (plan.Create is { } created && !await TryCreateAsync(owner, selector, created, cancellationToken)) return false;
        foreach (var updated in plan.Update) await _revisions.UpdateAsync(updated, cancellationToken);
        await DeleteAsync(plan.Duplicates, cancellationToken);
        return true;
    }

    public async Task DeleteAsync(IEnumerable<ControllerRevision> revisions, CancellationToken cancellationToken)
    {
        foreach (var old in revisions)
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

    private async Task<bool> TryCreateAsync(
        IKubeObject owner, LabelSelector? selector, ControllerRevision revision, CancellationToken cancellationToken)
    {
        try
        {
            OwnerSelector.RequireMatch(selector, revision);
            await _revisions.CreateAsync(revision, cancellationToken);
            return true;
        }
        catch (StatusException e) when (e.IsAlreadyExists)
        {
            // It may only be missing from the cache.
            var existing = await _revisions.GetAsync(revision.Namespace, revision.Name, cancellationToken);
            return RevisionPlan.Holding(revision.Template()!)(existing);
        }
        catch (StatusException e) when (!e.IsNamespaceTerminating)
        {
            events.Event(owner, "Warning", "FailedCreate", $"Error creating ControllerRevision {revision.Name}: {e.Message}");
            throw;
        }
    }
}
