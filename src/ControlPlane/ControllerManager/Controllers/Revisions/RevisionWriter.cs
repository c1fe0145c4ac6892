using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Revisions;

/// <summary>Carries out a <see cref="RevisionPlan"/>.</summary>
public sealed class RevisionWriter(KubeClient client)
{
    private readonly ResourceClient<ControllerRevision> _revisions = client.Resource<ControllerRevision>();

    /// <summary>If a revision of this name exists already, it is only missing from the cache.</summary>
    public async Task ApplyAsync(RevisionPlan plan, CancellationToken cancellationToken)
    {
        try
        {
            if (plan.Create is { } created) await _revisions.CreateAsync(created, cancellationToken);
            if (plan.Update is { } updated) await _revisions.UpdateAsync(updated, cancellationToken);
        }
        catch (StatusException e) when (e.IsAlreadyExists)
        {
            // It is only missing from the cache.
        }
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
}
