using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Hosting.Features;

namespace MiniKube.ControlPlane.ApiServer.Requests;

/// <summary>What a kind does that a schema cannot express. Stateless and shared by all requests. The defaults fit a kind without special
/// behaviour; a kind overrides what differs. Objects belong to the request, except <c>old</c>, which must never be changed.</summary>
/// <remarks>Order on create: <see cref="CreateStatus"/>, the defaults of the schema and <see cref="Default"/>, mutating admission, both
/// defaults again, <see cref="BeginCreateAsync"/>, <see cref="DropDisabledFields"/>, <see cref="PrepareForCreate"/>, validation of metadata
/// and schema, <see cref="Validate"/>, validating admission, <see cref="PrepareForStorage"/>, write. On update likewise, with the old
/// object.</remarks>
public class ResourceStrategy
{
    /// <summary>
    /// Field selectors beyond <c>metadata.name</c> and <c>metadata.namespace</c>, each reading the field's string form from a document.
    /// </summary>
    public virtual IReadOnlyDictionary<string, Func<JsonElement, string>> SelectableFields { get; } =
        new Dictionary<string, Func<JsonElement, string>>(StringComparer.Ordinal);

    /// <summary>The fields that exist only with a feature gate.</summary>
    public virtual IReadOnlyList<GatedField> GatedFields => [];

    /// <summary>PUT to a name that does not exist creates the object. Apply always does.</summary>
    public virtual bool AllowCreateOnUpdate => false;

    /// <summary>PUT without a resourceVersion overwrites whatever is there; where false, it is refused.</summary>
    public virtual bool AllowUnconditionalUpdate => true;

    /// <summary>metadata.generation starts at 1 and rises with each change outside metadata and status.</summary>
    public virtual bool TracksGeneration => false;

    /// <summary>False if updates leave the spec as it is: then nobody owns its fields.</summary>
    public virtual bool SpecHasOwners => true;

    /// <summary>Deleting without a propagationPolicy orphans dependents (false: they are collected in the background).</summary>
    public virtual bool OrphansByDefault => false;

    /// <summary>Where false, no propagationPolicy adds a finalizer: nothing would ever remove it.</summary>
    public virtual bool MayHaveDependents => true;

    /// <summary>
    /// Why the name is invalid, in Kubernetes' words, or null. <paramref name="prefix"/>: it is a generateName, to which characters will be
    /// added.
    /// </summary>
    public virtual string? CheckName(string name, bool prefix) => Names.DnsSubdomain(name, prefix);

    /// <summary>The key in <see cref="SelectableFields"/> that a name in a field selector stands for.</summary>
    public virtual string SelectableField(string name) => name;

    /// <summary>The status that a new object is given in place of what the client sent; null keeps that.</summary>
    public virtual JsonObject? CreateStatus(RequestContext c) => c.Resource.Subresource("status") is null ? null : [];

    /// <summary>Drops the fields of features that are disabled, unless the stored object uses them.</summary>
    /// <param name="old">Null for a new object.</param>
    public virtual void DropDisabledFields(RequestContext c, ApiObject obj, ApiObject? old)
    {
        FeatureSet features = c.Gates;
        foreach (GatedField field in GatedFields)
            field.Drop(features, obj, old);
    }

    /// <summary>The strategy of a server with these features, for what cannot depend on a request, such as defaults.</summary>
    public virtual ResourceStrategy With(FeatureSet features) => this;

    /// <summary>Whether stored JSON may be older than a default. Only then is it parsed, and given the defaults, when it is read.</summary>
    public virtual bool MayLackDefaults(ReadOnlySpan<byte> json) => false;

    /// <summary>Whether a controller compares the object with its owner, so that it must keep what the owner is stored with.</summary>
    public virtual bool MustMatchOwner(ApiObject obj) => false;

    /// <summary>Removes what cannot be stored from an object that has passed validation and admission.</summary>
    /// <param name="old">Null for a new object.</param>
    public virtual void PrepareForStorage(ApiObject obj, ApiObject? old)
    {
    }

    /// <summary>Fills in what follows from the complete object.</summary>
    public virtual void PrepareForCreate(RequestContext c, ApiObject obj)
    {
    }

    /// <summary>
    /// Carries over what this endpoint may not change: the status of kinds with a status subresource. Increments the generation.
    /// </summary>
    public virtual void PrepareForUpdate(RequestContext c, ApiObject obj, ApiObject old)
    {
        if (c.Resource.Subresource("status") is not null)
            obj.KeepStatus(old);
        IncrementGeneration(obj, old);
    }

    /// <summary>A write to <c>status</c> or another generic view (<paramref name="subresource"/>: status, ephemeralcontainers, resize,
    /// finalize …). For status: everything but status comes from the old object, and metadata unless
    /// <see cref="SubresourceDescriptor.ChangesMetadata"/>.</summary>
    public virtual void PrepareForSubresourceUpdate(RequestContext c, string subresource, ApiObject obj, ApiObject old)
    {
        if (c.Resource.Subresource(subresource)?.ChangesMetadata != true)
            obj.KeepMetadata(old);
        obj.KeepAllButStatus(old);
    }

    /// <summary>Refuses an object that exceeds <see cref="OwnLimits"/>, before defaults and admission work on it.</summary>
    public virtual void CheckSize(ApiObject obj)
    {
    }

    /// <summary>Defaults that depend on other fields, after the schema's own. Must be idempotent: it runs more than once.</summary>
    public virtual void Default(ApiObject obj)
    {
    }

    /// <summary>Whether Kubernetes accepts a value although its published schema does not.</summary>
    public virtual bool Tolerates(FieldError ofSchema) => false;

    /// <summary>Rules beyond the schema for a new object. Metadata is checked by the generic part.</summary>
    public virtual IEnumerable<FieldError> Validate(RequestContext c, ApiObject obj) => [];

    public virtual IEnumerable<FieldError> ValidateUpdate(RequestContext c, ApiObject obj, ApiObject old) => Validate(c, obj);

    public virtual IEnumerable<FieldError> ValidateSubresourceUpdate(RequestContext c, string subresource, ApiObject obj, ApiObject old) =>
        [];

    /// <summary>Advice for the client, sent as Warning headers.</summary>
    public virtual IEnumerable<string> Warn(RequestContext c, ApiObject obj) => [];

    /// <summary>Advice for the client of a write to <c>status</c>, which gets no other.</summary>
    public virtual IEnumerable<string> WarnOfStatus(ApiObject obj) => [];

    /// <summary>Advice that is given only once, by the write that adds its cause, even if the generation stays the same.</summary>
    /// <param name="old">Null for a new object.</param>
    public virtual IEnumerable<string> WarnOfAdditions(ApiObject obj, ApiObject? old) => [];

    /// <summary>Advice for the client of a delete, whether or not that succeeds.</summary>
    public virtual string? WarnOnDelete(DeleteOptions options) => null;

    /// <summary>Whether a delete removes the object at once or marks it and waits. Pods get a grace period.</summary>
    public virtual DeletePlan PlanDelete(RequestContext c, ApiObject obj, DeleteOptions options) => DeletePlan.AtOnce;

    /// <summary>Whether something still has to happen before the object may be removed.</summary>
    public bool HasPendingFinalizers(ApiObject obj) => obj.Metadata.Finalizers.Count > 0 || HasContent(obj);

    /// <summary>Whether a controller has yet to confirm that the object is empty, as for a namespace with <c>spec.finalizers</c>.</summary>
    public virtual bool HasContent(ApiObject obj) => false;

    /// <summary>Called when <see cref="PlanDelete"/> has led to a <c>deletionTimestamp</c>, before that is written.</summary>
    public virtual void OnMarkedForDeletion(ApiObject obj)
    {
    }

    /// <summary>Takes what the object needs from shared pools (cluster IPs, node ports) and writes it into the object. The result, if any,
    /// is told whether the write succeeded. On a dry run (<c>c.DryRun</c>) nothing may be taken.</summary>
    public virtual ValueTask<IAllocation?> BeginCreateAsync(RequestContext c, ApiObject obj, CancellationToken cancellationToken) =>
        default;

    /// <summary>Performs a final check before a new object is stored, after all webhooks have responded.</summary>
    /// <returns>The object that the result depends on, if any.</returns>
    public virtual ValueTask<CreationParent?> ConfirmCreateAsync(RequestContext c, CancellationToken cancellationToken) => default;

    public virtual ValueTask<IAllocation?> BeginUpdateAsync(RequestContext c, ApiObject obj, ApiObject old,
        CancellationToken cancellationToken) =>
            default;

    public virtual ValueTask<IAllocation?> BeginSubresourceUpdateAsync(RequestContext c, ApiObject obj, ApiObject old,
        CancellationToken cancellationToken) => default;

    /// <summary>Called after the object has been removed from the store.</summary>
    public virtual ValueTask AfterDeleteAsync(RequestContext c, ApiObject obj, CancellationToken cancellationToken) => default;

    /// <summary>If this kind tracks generations: the old generation, plus one if anything but metadata and status differs.</summary>
    protected void IncrementGeneration(ApiObject obj, ApiObject old)
    {
        if (TracksGeneration)
            obj.Metadata.Generation = (old.Metadata.Generation ?? 0) + (obj.HasSameBody(old) ? 0 : 1);
    }
}

/// <summary>Something taken from a shared pool during a write.</summary>
public interface IAllocation
{
    /// <summary>
    /// Called once. If the object was not <paramref name="written"/>, returns what was taken; otherwise releases what the old object held.
    /// Not called if the store did not respond: what an object may use is not released.
    /// </summary>
    ValueTask FinishAsync(bool written, CancellationToken cancellationToken);
}

/// <summary>How a delete proceeds once preconditions hold. With grace: <c>deletionTimestamp</c> = now + grace and
/// <c>deletionGracePeriodSeconds</c> are set, and a later delete with grace 0 (the kubelet's) removes the object.</summary>
public readonly record struct DeletePlan(long? GracePeriodSeconds, bool Terminates = false)
{
    public static DeletePlan AtOnce => default;

    /// <summary>Sets only <c>deletionTimestamp</c>: the object gets neither a grace period nor a new generation.</summary>
    public static DeletePlan Terminate => new(null, Terminates: true);

    public static DeletePlan After(long seconds) => new(seconds);
}

/// <summary>A cluster-scoped object that must still permit a creation at the moment when it is stored.</summary>
/// <param name="Revision">The revision at which it was checked.</param>
/// <param name="Confirm">Checks a later state (null if it is gone), and throws to refuse the creation.</param>
public sealed record CreationParent(ResourceDescriptor Resource, string Name, long Revision, Action<ApiObject?> Confirm);
