using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Apply;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.ControlPlane.ApiServer.Registry;

public sealed partial class ObjectRegistry
{
    /// <summary>Reads, changes, validates and writes; again from the start if the object was changed meanwhile.</summary>
    /// <exception cref="StatusException">404, 409 Conflict, 422 Invalid, 503 and what admission says.</exception>
    public Task<UpdateResult> UpdateAsync(RequestContext c, UpdateRequest request, IAdmissionGate admission,
        CancellationToken cancellationToken) =>
            DecideAsync(c, request.Namespace, request.Name, old => TryUpdateAsync(c, request, old, admission, cancellationToken),
                cancellationToken);

    private async Task<Attempt<UpdateResult>> TryUpdateAsync(
        RequestContext c, UpdateRequest request, ApiObject? old, IAdmissionGate admission, CancellationToken cancellationToken)
    {
        if (old is null)
            return await CreateOnUpdateAsync(c, request, admission, cancellationToken);
        ApiObject obj = await request.Change(old.Copy());
        await c.NextStepAsync();
        // A stored object may still contain zero values. Removing them is no change, so it must not be refused or count as a generation.
        old.Normalize(c.Resource.Schema);
        long expected = CheckPreconditions(c, request, obj, old);
        CarryOver(obj.Metadata, old.Metadata);
        DocumentRules.KeepOwnerReset(c, obj);
        DocumentRules.Receive(c, obj, old);
        old.ShareRecordOf(obj);
        bool tracks = !request.ManagesFields && (!request.Raw || c.Subresource == "status");
        bool ownsAsSent = c.Subresource.Length == 0 || (c.Subresource == "status" && !c.Resource.StatusKeepsMetadata
            && !c.Resource.Schema.IsStructural);
        await c.NextStepAsync();
        obj.PendingOwners = tracks && ownsAsSent ? Fields.Owners(c, obj, old) : null;
        bool mutated = await MutateAsync(c, AdmissionOperation.Update, obj, old, admission, cancellationToken);
        ResourceStrategy strategy = c.Resource.Strategy;
        IAllocation? allocation = c.Subresource.Length == 0 ? await strategy.BeginUpdateAsync(c, obj, old, cancellationToken) : null;
        bool? written = false;
        c.BeginWrite();
        try
        {
            await c.NextStepAsync();
            Prepare(c, request, obj, old);
            DocumentRules.ValidateUpdate(c, obj, old);
            await c.NextStepAsync();
            await admission.ValidateAsync(c, AdmissionOperation.Update, obj, old, cancellationToken);
            obj.Normalize(c.Resource.Schema);
            DocumentRules.SetPendingOwners(c, obj);
            if (tracks && !ownsAsSent) // the writer of another subresource owns only what the strategy has kept of its change
                DocumentRules.SetManagedFields(c, obj, Fields.Owners(c, obj, old));
            else if ((request.ManagesFields || mutated) && FieldManager.DiffersOnlyInTimes(old.Document, obj.Document))
                obj = old.Copy();
            CheckSize(c, obj, old);
            written = null; // unknown until the store responds
            Attempt<UpdateResult> made = await WriteChangeAsync(c, obj, old, expected, cancellationToken);
            written = made.IsWritten && !c.DryRun;
            return made;
        }
        catch (Exception e) when (e is StatusException { Code: < 500 or 503 } or OperationCanceledException)
        {
            written = false; // a cancelled write was not sent, and one that may have been applied gets 504
            throw;
        }
        finally
        {
            c.EndWrite();
            if (allocation is not null && written is { } known)
                await allocation.FinishAsync(known, CancellationToken.None);
        }
    }

    private async Task<Attempt<UpdateResult>> CreateOnUpdateAsync(RequestContext c, UpdateRequest request, IAdmissionGate admission,
        CancellationToken cancellationToken)
    {
        if (!request.MayCreate)
            throw ApiErrors.NotFound(DocumentRules.Name(c.Resource), request.Name);
        ApiObject obj = await request.Change(null);
        ObjectMetadata metadata = obj.Metadata;
        if (metadata.Uid.Length > 0)
            throw ApiErrors.Conflict(DocumentRules.Name(c.Resource), request.Name,
                $"Precondition failed: UID in precondition: {metadata.Uid}, UID in object meta: ");
        metadata.Name = request.Name;
        metadata.Remove("resourceVersion"); // Kubernetes refuses it only in a POST
        try
        {
            return Attempt<UpdateResult>.Written(
                new UpdateResult(await CreateAsync(c, obj, admission, cancellationToken, request.ManagesFields), true));
        }
        catch (StatusException e) when (e.Message == NameIsTaken(c, request.Name).Message && metadata.GenerateName.Length == 0)
        {
            // The reason is not enough: a webhook can refuse with any, and would be asked again for ever.
            return Attempt<UpdateResult>.Overtaken;
        }
    }

    private long CheckPreconditions(RequestContext c, UpdateRequest request, ApiObject obj, ApiObject old)
    {
        ObjectMetadata now = obj.Metadata;
        ObjectMetadata was = old.Metadata;
        if (now.Uid.Length > 0 && now.Uid != was.Uid && c.Verb == "patch" && now.ResourceVersion == was.ResourceVersion)
            throw ApiErrors.Invalid(new GroupKind(c.Resource.Group, c.Resource.Kind), request.Name,
                [FieldError.Invalid(FieldPath.Of("metadata", "uid"), now.Uid, "field is immutable")]);
        if (now.Uid.Length > 0 && now.Uid != was.Uid)
            throw ApiErrors.Conflict(DocumentRules.Name(c.Resource), request.Name,
                $"StorageError: invalid object, Code: 4, Key: {keys.Key(c.Resource, request.Namespace, request.Name)}, ResourceVersion: 0, "
                + $"AdditionalErrorMsg: Precondition failed: UID in precondition: {now.Uid}, UID in object meta: {was.Uid}");
        if (now.ResourceVersion is "" or "0")
        {
            if (!request.KeepsVersion && !c.Resource.Strategy.AllowUnconditionalUpdate)
                throw ApiErrors.Invalid(
                    new GroupKind(c.Resource.Group, c.Resource.Resource),
                    request.Name,
                    [FieldError.Invalid(FieldPath.Of("metadata", "resourceVersion"), 0, "must be specified for an update")]);
        }
        else if (now.ResourceVersion != was.ResourceVersion)
        {
            throw ApiErrors.Conflict(DocumentRules.Name(c.Resource), request.Name);
        }
        return was.Revision;
    }

    /// <summary>Fills in what a client may leave out because it cannot change it.</summary>
    private static void CarryOver(ObjectMetadata now, ObjectMetadata was)
    {
        now.CopyFrom(was, "resourceVersion");
        now.CopyFrom(was, "generation");
        now.CopyFrom(was, "creationTimestamp");
        now.CopyFrom(was, "deletionTimestamp");
        now.Remove("selfLink");
        foreach (string member in (ReadOnlySpan<string>)["uid", "deletionGracePeriodSeconds", "generateName", "namespace"])
            if (!now.Has(member) || !was.Has(member))
                now.CopyFrom(was, member);
    }

    private static void Prepare(RequestContext c, UpdateRequest request, ApiObject obj, ApiObject old)
    {
        if (request.Raw)
            return;
        if (c.Subresource.Length == 0)
            c.Resource.Strategy.PrepareForUpdate(c, obj, old);
        else
            c.Resource.Strategy.PrepareForSubresourceUpdate(c, c.Subresource, obj, old);
    }

    private async Task<Attempt<UpdateResult>> WriteChangeAsync(RequestContext c, ApiObject obj, ApiObject old, long expected,
        CancellationToken cancellationToken)
    {
        var result = new UpdateResult(obj, false);
        if (obj.HasSameContent(old) && !old.NeedsRewrite)
            return Attempt<UpdateResult>.Unwritten(result);
        ObjectMetadata metadata = obj.Metadata;
        bool finished = metadata.IsBeingDeleted && metadata.DeletionGracePeriodSeconds is null or 0
            && !c.Resource.Strategy.HasPendingFinalizers(obj) && old.Metadata.IsBeingDeleted;
        old.Compact();
        bool written = finished
            ? await RemoveAsync(c, obj, expected, cancellationToken)
            : await PutAsync(c, obj, expected, cancellationToken);
        return written ? Attempt<UpdateResult>.Written(result) : Attempt<UpdateResult>.Overtaken;
    }

    /// <summary>Mutating admission. Defaults apply again to what admission has added.</summary>
    /// <returns>Whether admission has touched the object. It may have undone what the client has changed.</returns>
    private static async ValueTask<bool> MutateAsync(
        RequestContext c, AdmissionOperation operation, ApiObject obj, ApiObject? old, IAdmissionGate admission,
        CancellationToken cancellationToken)
    {
        await c.NextStepAsync();
        int changes = obj.Changes;
        await admission.MutateAsync(c, operation, obj, old, cancellationToken);
        await c.NextStepAsync();
        bool mutated = obj.Changes != changes;
        if (mutated)
            DocumentRules.Receive(c, obj, old, " after mutating admission happens");
        return mutated;
    }
}
