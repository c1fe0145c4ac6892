using System.Globalization;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Apply;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.ControlPlane.ApiServer.Registry;

public sealed partial class ObjectRegistry
{
    private WriteStep[] UpdateSteps => field ??= [.. Extend(
    [
        WriteStep.Of("preconditions and defaults", Receive),
        WriteStep.Of("field owners",
            w => w.Incoming.PendingOwners = TracksOwners(w) && OwnsAsSent(w.Context) ? Fields.Owners(w.Context, w.Incoming, w.Old) : null),
        new("mutating admission", MutateAsync),
        new("allocation", async w => w.Allocation = w.Context.Subresource.Length == 0
            ? await w.Context.Resource.Strategy.BeginUpdateAsync(w.Context, w.Incoming, w.Old!, w.Cancellation)
            : await w.Context.Resource.Strategy.BeginSubresourceUpdateAsync(w.Context, w.Incoming, w.Old!, w.Cancellation)),
        WriteStep.Of("strategy and validation", w =>
        {
            Prepare(w.Context, w.Update!, w.Incoming, w.Old!);
            DocumentRules.ValidateUpdate(w.Context, w.Incoming, w.Old!);
        }),
        new("validating admission", AdmitAsync),
        WriteStep.Of("owners of the result", SettleOwners),
        WriteStep.Of("fields of the storage version", w => w.Context.Resource.Strategy.PrepareForStorage(w.Incoming, w.Old)),
        new(WriteStep.Storage, async w =>
        {
            w.IsStored = null;
            w.Result = await WriteChangeAsync(w.Context, w.Incoming, w.Old!, w.Old!.Metadata.Revision, w.Cancellation);
            w.IsStored = w.Result.IsWritten && !w.Context.DryRun;
        }),
    ])];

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
        var write = new Write(c, admission, cancellationToken)
        {
            Incoming = await request.Change(old.Copy()),
            Old = old,
            Update = request,
            ManagesFields = request.ManagesFields,
        };
        await write.RunAsync(UpdateSteps);
        return write.Result;
    }

    private void Receive(Write w)
    {
        var (c, obj, old) = (w.Context, w.Incoming, w.Old!);
        // A stored object may still contain zero values. Removing them is no change, so it must not be refused or count as a generation.
        old.Normalize(c.Resource.Schema);
        CheckPreconditions(c, w.Update!, obj, old);
        CarryOver(obj.Metadata, old.Metadata);
        DocumentRules.KeepOwnerReset(c, obj);
        DocumentRules.Receive(c, obj, old);
        old.ShareRecordOf(obj);
    }

    private static bool TracksOwners(Write w) => !w.ManagesFields && (!w.Update!.Raw || w.Context.Subresource == "status");

    /// <summary>The writer of another subresource owns only what the strategy has kept of its change.</summary>
    private static bool OwnsAsSent(RequestContext c) =>
        c.Subresource.Length == 0 || (c.Subresource == "status" && !c.Resource.StatusKeepsMetadata && !c.Resource.Schema.IsStructural);

    private void SettleOwners(Write w)
    {
        if (TracksOwners(w) && !OwnsAsSent(w.Context))
            DocumentRules.SetManagedFields(w.Context, w.Incoming, Fields.Owners(w.Context, w.Incoming, w.Old));
        else if ((w.ManagesFields || w.IsMutated) && FieldManager.DiffersOnlyInTimes(w.Old!.Document, w.Incoming.Document))
            w.Incoming = w.Old.Copy();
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

    private void CheckPreconditions(RequestContext c, UpdateRequest request, ApiObject obj, ApiObject old)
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
        else if (!ulong.TryParse(now.ResourceVersion, NumberStyles.None, CultureInfo.InvariantCulture, out ulong revision))
        {
            throw ApiErrors.Unclassified($"strconv.ParseUint: parsing \"{now.ResourceVersion}\": invalid syntax");
        }
        else if (revision != (ulong)was.Revision)
        {
            throw ApiErrors.Conflict(DocumentRules.Name(c.Resource), request.Name);
        }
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
        c.Resource.Strategy.DropDisabledFields(c, obj, old);
        if (c.Subresource.Length == 0)
            c.Resource.Strategy.PrepareForUpdate(c, obj, old);
        else
            c.Resource.Strategy.PrepareForSubresourceUpdate(c, c.Subresource, obj, old);
    }

    private async Task<Attempt<UpdateResult>> WriteChangeAsync(RequestContext c, ApiObject obj, ApiObject old, long expected,
        CancellationToken cancellationToken)
    {
        var result = new UpdateResult(obj, false);
        bool finished = old.Metadata.IsBeingDeleted && obj.Metadata.IsBeingDeleted && DeleteSteps.IsRemovable(c, obj);
        if (!finished && obj.HasSameContent(old) && !old.NeedsRewrite)
            return Attempt<UpdateResult>.Unwritten(result);
        old.Compact();
        bool written = finished
            ? await RemoveAsync(c, obj, expected, cancellationToken)
            : await PutAsync(c, obj, expected, cancellationToken);
        return written ? Attempt<UpdateResult>.Written(result) : Attempt<UpdateResult>.Overtaken;
    }
}
