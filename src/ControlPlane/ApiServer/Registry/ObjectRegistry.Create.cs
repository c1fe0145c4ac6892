using System.Globalization;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage.Etcd;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Registry;

public sealed partial class ObjectRegistry
{
    private const int ParentAttempts = 8;
    private const string Naming = "name and allocation";

    private WriteStep[] CreateSteps => field ??= [.. Extend(
    [
        WriteStep.Of("defaults", w =>
        {
            FillSystemMetadata(w.Context, w.Incoming.Metadata);
            DocumentRules.Initialize(w.Context, w.Incoming);
            DocumentRules.Receive(w.Context, w.Incoming, null);
        }),
        WriteStep.Of("field owners", w => w.Incoming.PendingOwners = w.ManagesFields ? null : Fields.Owners(w.Context, w.Incoming, null)),
        new("mutating admission", MutateAsync),
        new(Naming, async w =>
        {
            SettleName(w);
            w.Allocation = await w.Context.Resource.Strategy.BeginCreateAsync(w.Context, w.Incoming, w.Cancellation);
        }),
        WriteStep.Of("strategy and validation", w =>
        {
            w.Context.Resource.Strategy.DropDisabledFields(w.Context, w.Incoming, null);
            w.Context.Resource.Strategy.PrepareForCreate(w.Context, w.Incoming);
            DocumentRules.ValidateCreate(w.Context, w.Incoming);
        }),
        new("validating admission", AdmitAsync),
        WriteStep.Of("fields of the storage version", w => w.Context.Resource.Strategy.PrepareForStorage(w.Incoming, w.Old)),
        new(WriteStep.Storage, async w =>
        {
            ClearVersion(w.Context, w.Incoming.Metadata);
            w.IsStored = null;
            w.IsNameTaken = !await TryWriteNewAsync(w.Context, w.Incoming, w.Cancellation);
            w.IsStored = !w.IsNameTaken && !w.Context.DryRun;
        }),
    ])];

    /// <param name="obj">Decoded against the schema. It becomes the object as stored, and is returned.</param>
    /// <param name="managesFields">The object already has its managedFields (apply).</param>
    /// <exception cref="StatusException">409 AlreadyExists, 422 Invalid, 503 and what admission says.</exception>
    public async Task<ApiObject> CreateAsync(RequestContext c, ApiObject obj, IAdmissionGate admission,
        CancellationToken cancellationToken, bool managesFields = false)
    {
        var write = new Write(c, admission, cancellationToken) { Incoming = obj, ManagesFields = managesFields };
        await write.RunAsync(CreateSteps);
        for (int attempt = 1; write.IsNameTaken; attempt++)
        {
            if (write.Unnamed is not var (json, owners))
                throw c.Verb == "create" ? await ExplainTakenNameAsync(c, obj.Metadata) : NameIsTaken(c, obj.Metadata.Name);
            if (attempt == GenerateAttempts)
                throw ApiErrors.GenerateNameConflict(DocumentRules.Name(c.Resource), obj.Metadata.GenerateName);
            // Allocations, labels and the verdict of validating admission can all depend on the name.
            obj.Set(json);
            (obj.PendingOwners, write.Allocation) = (owners?.DeepClone().AsArray(), null);
            await write.RunAsync([.. CreateSteps.SkipWhile(step => step.Name != Naming)]);
        }
        return obj;
    }

    /// <summary>Mutating admission. Defaults apply again to what admission has added.</summary>
    private static async ValueTask MutateAsync(Write w)
    {
        int changes = w.Incoming.Changes;
        await w.Admission.MutateAsync(w.Context, OperationOf(w), w.Incoming, w.Old, w.Cancellation);
        w.IsMutated = w.Incoming.Changes != changes;
        if (w.IsMutated)
            DocumentRules.Receive(w.Context, w.Incoming, w.Old, " after mutating admission happens");
    }

    /// <summary>Validating admission, which may reserve quota until the write has ended. The object is final afterwards.</summary>
    private static async ValueTask AdmitAsync(Write w)
    {
        w.Context.BeginWrite();
        await w.Admission.ValidateAsync(w.Context, OperationOf(w), w.Incoming, w.Old, w.Cancellation);
        w.Incoming.Normalize(w.Context.Resource.Schema);
        DocumentRules.SetPendingOwners(w.Context, w.Incoming);
    }

    private static AdmissionOperation OperationOf(Write w) => w.Old is null ? AdmissionOperation.Create : AdmissionOperation.Update;

    private void FillSystemMetadata(RequestContext c, ObjectMetadata metadata)
    {
        foreach (string member in (ReadOnlySpan<string>)["deletionTimestamp", "deletionGracePeriodSeconds", "selfLink"])
            metadata.Remove(member);
        if (c.Resource.Namespaced)
            metadata.Namespace = c.Namespace;
        metadata.Uid = Guid.NewGuid().ToString("D");
        metadata.CreationTimestamp = ObjectMetadata.Timestamp(time.GetUtcNow());
        c.Name = metadata.Name;
    }

    /// <summary>Mutating admission can set or change the name, so it is final only afterwards.</summary>
    private static void SettleName(Write w)
    {
        ObjectMetadata metadata = w.Incoming.Metadata;
        if (metadata.Name.Length == 0 && metadata.GenerateName.Length > 0)
        {
            w.Unnamed = (w.Incoming.Json, w.Incoming.PendingOwners);
            metadata.Name = GeneratedNames.From(metadata.GenerateName);
        }
        w.Context.Name = metadata.Name;
    }

    private static StatusException NameIsTaken(RequestContext c, string name) =>
        ApiErrors.AlreadyExists(DocumentRules.Name(c.Resource), name);

    /// <summary>The AlreadyExists error. If the cached object with this name is being deleted, the message says so.</summary>
    private async ValueTask<StatusException> ExplainTakenNameAsync(RequestContext c, ObjectMetadata metadata)
    {
        StatusException exists = NameIsTaken(c, metadata.Name);
        if (caches.For(c.Resource).Peek(metadata.Namespace, metadata.Name) is not { } other)
            return exists;
        await other.LoadAsync();
        return JsonMember.Text(JsonMember.Metadata(other.Json), "deletionTimestamp"u8).Length == 0
            ? exists
            : new StatusException(exists.Status with { Message = $"object is being deleted: {exists.Message}" });
    }

    /// <summary>Kubernetes checks the version only when it stores the object, so admission comes first and a dry run succeeds.</summary>
    private static void ClearVersion(RequestContext c, ObjectMetadata metadata)
    {
        if (c.DryRun)
            return;
        if (ulong.TryParse(metadata.ResourceVersion, CultureInfo.InvariantCulture, out ulong version) && version > 0)
            throw ApiErrors.Unclassified("resourceVersion should not be set on objects to be created");
        metadata.Remove("resourceVersion");
    }

    /// <returns>False if the name is taken.</returns>
    private async Task<bool> TryWriteNewAsync(RequestContext c, ApiObject obj, CancellationToken cancellationToken) =>
        (!c.DryRun || await ReadAsync(c.Resource, obj.Metadata.Namespace, obj.Metadata.Name, cancellationToken) is null)
        && await PutAsync(c, obj, 0, cancellationToken);

    /// <summary>Creates a key in a transaction that also compares the revisions of the namespace and the definition. Otherwise a slow
    /// request could store its object after one of them has been emptied, and the next one of that name would contain it.</summary>
    private async Task<WriteResult> PutNewAsync(RequestContext c, string key, byte[] value, long lease, CreationParent? definition,
        Func<long, Task<long>> findAsync, CancellationToken deadline)
    {
        CreationParent[] parents = [.. new[] { NamespaceOf(c), definition }.OfType<CreationParent>()];
        for (int attempt = 0; attempt < ParentAttempts; attempt++)
        {
            WriteResult result = await client.CreateAsync(key, value, lease,
                [.. parents.Select(p => (keys.Key(p.Resource, "", p.Name), p.Revision))], findAsync, deadline);
            if (result.Written || result.Current is not null)
                return result;
            for (int i = 0; i < parents.Length; i++)
            {
                ApiObject? now = await GetAsync(parents[i].Resource, "", parents[i].Name, deadline);
                parents[i].Confirm(now);
                parents[i] = parents[i] with { Revision = now!.Metadata.Revision };
            }
        }
        throw ApiErrors.TooManyRequests($"{string.Join(" or ", parents.Select(p => $"{p.Resource.Type.Singular} {p.Name}"))} "
            + "keeps changing, please try again later", 1);
    }

    private CreationParent? NamespaceOf(RequestContext c) =>
        c is { AdmittedNamespace.Metadata: { } admitted, ConfirmNamespace: { } confirm }
            ? new(caches.Find("", "namespaces")!, c.Namespace, long.Parse(admitted.ResourceVersion!, CultureInfo.InvariantCulture),
                now => confirm(c, now?.As<Namespace>()))
            : null;

    /// <summary>Returns the function that looks for a creation whose response is lost. Call it before the write is sent.</summary>
    private Func<long, Task<long>> CreationFinder(ResourceDescriptor resource, string tail, string uid)
    {
        long after = caches.Feed.Revision;
        return async through => (await caches.TryReachAsync(through) ? caches.For(resource).CreationOf(tail, uid, after) : null)
            ?? throw ApiErrors.Timeout("the store did not confirm whether the object was created");
    }
}
