using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Machinery.Controllers.Ownership;

/// <summary>
/// Carries out a <see cref="ClaimPlan{T}"/>. Its patches name the object's uid, so they never change another object of the same name.
/// </summary>
/// <param name="refused">Called when an orphan cannot be adopted because it would be invalid. The owner continues without it.</param>
internal sealed class ClaimWriter<TOwner, T>(KubeClient client, string? finalizer, Action<TOwner, T, StatusException> refused)
    where TOwner : class, IKubeObject
    where T : class, IKubeObject
{
    /// <summary>
    /// Returns what the owner controls now. Before adopting anything it asks the server whether the owner still exists and is not being
    /// deleted.
    /// </summary>
    /// <exception cref="StatusException">The owner was deleted. Its controller must not replace the objects that it has lost.</exception>
    public async Task<IReadOnlyList<T>> ApplyAsync(TOwner owner, ClaimPlan<T> plan, CancellationToken cancellationToken)
    {
        foreach (var released in plan.Release) await ReleaseAsync(owner, released, cancellationToken);
        if (plan.Adopt.Count == 0) return plan.Keep;
        var owners = client.Resource<TOwner>();
        if (await owners.FindAsync(owner.Namespace, owner.Name, cancellationToken) is not { IsBeingDeleted: false } latest
            || latest.Uid != owner.Uid)
            throw ApiErrors.Conflict(new GroupResource(owners.Type.Group, owners.Type.Plural), owner.Name, "it has just been deleted");
        var owned = new List<T>(plan.Keep);
        foreach (var orphan in plan.Adopt)
        {
            if (await AdoptAsync(owner, orphan, cancellationToken) is { } adopted) owned.Add(adopted);
        }

        return owned;
    }

    private async Task<T?> AdoptAsync(TOwner owner, T orphan, CancellationToken cancellationToken)
    {
        var metadata = new JsonObject { ["ownerReferences"] = new JsonArray(ApiJson.ToDocument(ControllerReference.To(owner))) };
        if (finalizer is not null) metadata["finalizers"] = new JsonArray(finalizer);
        try
        {
            return await PatchAsync(orphan, metadata, cancellationToken);
        }
        catch (StatusException e) when (e.IsInvalid)
        {
            refused(owner, orphan, e);
            return null;
        }
    }

    private async Task ReleaseAsync(TOwner owner, T released, CancellationToken cancellationToken)
    {
        var metadata =
            new JsonObject { ["ownerReferences"] = new JsonArray(new JsonObject { ["$patch"] = "delete", ["uid"] = owner.Uid }) };
        if (finalizer is not null) metadata["$deleteFromPrimitiveList/finalizers"] = new JsonArray(finalizer);
        try
        {
            await PatchAsync(released, metadata, cancellationToken);
        }
        catch (StatusException e) when (e.IsInvalid)
        {
            // A policy may require an owner. As in Kubernetes, the object is still replaced.
        }
    }

    private async Task<T?> PatchAsync(T target, JsonObject metadata, CancellationToken cancellationToken)
    {
        metadata["uid"] = target.Uid;
        try
        {
            return await client.Resource<T>().PatchAsync(target.Namespace, target.Name, PatchKind.StrategicMerge,
                new JsonObject { ["metadata"] = metadata }, null, cancellationToken);
        }
        catch (StatusException e) when (e.IsNotFound || e.IsConflict)
        {
            return null; // It was deleted or replaced. Its next event brings the owner back here.
        }
    }
}
