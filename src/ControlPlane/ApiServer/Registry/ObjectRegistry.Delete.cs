using System.Globalization;
using System.Security.Cryptography;
using Grpc.Core;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage.Etcd;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Tracing;

namespace MiniKube.ControlPlane.ApiServer.Registry;

public sealed partial class ObjectRegistry
{
    /// <summary>Deletes the object, or marks it for deletion if it has a grace period or finalizers.</summary>
    /// <exception cref="StatusException">404, 409 (preconditions), 503 and what admission says.</exception>
    public Task<DeleteResult> DeleteAsync(
        RequestContext c, string ns, string name, DeleteOptions options, IAdmissionGate admission, CancellationToken cancellationToken)
    {
        c.DeleteOptions = options;
        if (c.Resource.Strategy.WarnOnDelete(options) is { } warning)
            c.AddWarning(warning);
        return DecideAsync(
            c,
            ns,
            name,
            async old =>
            {
                if (old is null)
                    throw ApiErrors.NotFound(DocumentRules.Name(c.Resource), name);
                CheckPreconditions(c, name, options.Preconditions, old);
                // Kubernetes answers a repeated delete with the object, without admission. A node could read other nodes' pods that way.
                if (c.IsStrict || !DeleteSteps.IsUnderWay(c, old, options))
                    await AdmitDeleteAsync(c, old, admission, cancellationToken);
                return await TryDeleteAsync(c, options, old, cancellationToken);
            },
            cancellationToken);
    }

    private static async Task AdmitDeleteAsync(RequestContext c, ApiObject old, IAdmissionGate admission,
        CancellationToken cancellationToken)
    {
        await admission.MutateAsync(c, AdmissionOperation.Delete, null, old, cancellationToken);
        await admission.ValidateAsync(c, AdmissionOperation.Delete, null, old, cancellationToken);
    }

    private static void CheckPreconditions(RequestContext c, string name, Preconditions? wanted, ApiObject old)
    {
        ObjectMetadata was = old.Metadata;
        var kind = new GroupResource(c.Resource.Group, c.Resource.Kind);
        if (wanted?.Uid is { } uid && uid != was.Uid)
            throw ApiErrors.Conflict(kind, name, $"the UID in the precondition ({uid}) does not match the UID in record ({was.Uid}). "
                + "The object might have been deleted and then recreated");
        if (wanted?.ResourceVersion is { } version && version != was.ResourceVersion)
            throw ApiErrors.Conflict(kind, name, $"the ResourceVersion in the precondition ({version}) does not match the "
                + $"ResourceVersion in record ({was.ResourceVersion}). The object might have been modified");
    }

    private async Task<Attempt<DeleteResult>> TryDeleteAsync(RequestContext c, DeleteOptions options, ApiObject old,
        CancellationToken cancellationToken)
    {
        long expected = old.Metadata.Revision;
        ApiObject obj = old.Copy();
        DeleteStep step = DeleteSteps.Plan(c, obj, options, time.GetUtcNow());
        if (step == DeleteStep.MarkAndRemove)
            return await MarkAndRemoveAsync(c, obj, expected, cancellationToken);
        var result = new DeleteResult(obj, step == DeleteStep.Remove);
        if (step == DeleteStep.Mark && obj.HasSameContent(old))
            return Attempt<DeleteResult>.Unwritten(result);
        bool written = step == DeleteStep.Remove
            ? await RemoveAsync(c, obj, expected, cancellationToken)
            : await PutAsync(c, obj, expected, cancellationToken);
        return written ? Attempt<DeleteResult>.Written(result) : Attempt<DeleteResult>.Overtaken;
    }

    private async Task<Attempt<DeleteResult>> MarkAndRemoveAsync(RequestContext c, ApiObject obj, long expected,
        CancellationToken cancellationToken)
    {
        try
        {
            if (!await PutAsync(c, obj, expected, cancellationToken))
                return Attempt<DeleteResult>.Overtaken;
        }
        catch (StatusException e) when (e.Code is 413 or 429 || e.InnerException is CryptographicException || StoreErrors.IsOutOfSpace(e))
        {
            // Unlike Kubernetes, removes an object whose mark cannot be stored: deleting is how a full store gets space back.
            return await RemoveAsync(c, obj, expected, cancellationToken)
                ? Attempt<DeleteResult>.Written(new(obj, Gone: true))
                : Attempt<DeleteResult>.Overtaken;
        }
        return Attempt<DeleteResult>.Written(await RemoveMarkedAsync(c, obj));
    }

    /// <summary>Removes an object that this request has marked, even if the request is cancelled. The mark has decided the deletion, so
    /// it also succeeds if another client removes the object first.</summary>
    /// <exception cref="StatusException">504, because other errors would tell the client that nothing has been written.</exception>
    private async Task<DeleteResult> RemoveMarkedAsync(RequestContext c, ApiObject obj)
    {
        var (ns, name, uid) = (obj.Metadata.Namespace, obj.Metadata.Name, obj.Metadata.Uid);
        try
        {
            while (!await RemoveAsync(c, obj, obj.Metadata.Revision, CancellationToken.None, isDecided: true)
                && await GetAsync(c.Resource, ns, name, CancellationToken.None) is { } current && current.Metadata.Uid == uid)
            {
                if (!DeleteSteps.IsRemovable(c, current))
                    return new(current, Gone: false); // another delete has added a finalizer
                obj = current;
            }
            return new(obj, Gone: true);
        }
        catch (StatusException e) when (!e.IsTimeout)
        {
            throw ApiErrors.Timeout($"the object is marked for deletion, but has not been removed yet: {e.Message}");
        }
    }

    /// <summary>Removes the object and releases what it held, even if the request is cancelled in the meantime. A dry run does
    /// nothing.</summary>
    /// <param name="isDecided">Whether it makes no difference which client has removed the object.</param>
    /// <returns>False if the object was changed meanwhile.</returns>
    private async Task<bool> RemoveAsync(RequestContext c, ApiObject obj, long expected, CancellationToken cancellationToken,
        bool isDecided = false)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (c.DryRun)
            return true;
        ObjectMetadata metadata = obj.Metadata;
        WriteResult result;
        using TraceStep? step = TraceStep.Current
            ?.Begin("storage", $"Removes {c.Resource.Kind} {metadata.Name} from the store.", StepKind.Part)
            .About(StepRecord.KindOf(c.Resource.Group, c.Resource.Kind), metadata.Namespace, metadata.Name);
        try
        {
            string key = keys.Key(c.Resource, metadata.Namespace, metadata.Name);
            result = await client.DeleteAsync(key, expected, WriteDeadline(c, cancellationToken));
        }
        catch (RpcException e)
        {
            step?.Fail(StoreErrors.Reason(e));
            throw StoreErrors.ToStatus(e, write: true);
        }
        if (!result.Written)
            return false;
        step?.Stored(c.Resource, null, result.Revision);
        metadata.ResourceVersion = result.Revision.ToString(CultureInfo.InvariantCulture);
        if (result.Current is null) // otherwise a new object of this name may use the same addresses or ports
            await c.Resource.Strategy.AfterDeleteAsync(c, obj, CancellationToken.None);
        return result.IsUnconfirmed && !isDecided
            ? throw ApiErrors.Timeout("the object has been deleted, but the store did not confirm whether this request deleted it")
            : true;
    }
}

/// <param name="Object">The last state of a removed object, or the object as marked for deletion.</param>
/// <param name="Gone">Whether the object was removed. Otherwise it is removed once its grace period and finalizers allow.</param>
public readonly record struct DeleteResult(ApiObject Object, bool Gone);
