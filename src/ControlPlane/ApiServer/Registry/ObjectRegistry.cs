using System.Globalization;
using System.Runtime.ExceptionServices;
using System.Security.Cryptography;
using Grpc.Core;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.ControlPlane.ApiServer.Storage.Encryption;
using MiniKube.ControlPlane.ApiServer.Storage.Etcd;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Tracing;
using Mvccpb;

namespace MiniKube.ControlPlane.ApiServer.Registry;

/// <summary>Performs all writes of objects: system metadata, strategy, schema, admission, and one guarded transaction in the store, retried
/// if the verb allows it. One instance serves all kinds.</summary>
public sealed partial class ObjectRegistry(StoreClient client, CacheSet caches, LeasePool leases, StorageKeys keys, TimeProvider time)
{
    private const int GenerateAttempts = 8;

    private static readonly TimeSpan RetryLimit = TimeSpan.FromMinutes(1);

    public FieldTracking Fields { get; } = new(time);

    /// <summary>Adds steps to those of a create and of an update.</summary>
    public Func<IEnumerable<WriteStep>, IEnumerable<WriteStep>> Extend { get; init; } = steps => steps;

    public IPutGuard? Guard { get; init; }

    /// <summary>Replaces the time to live of the resources that have one, which are the Events. With zero, they do not expire.</summary>
    public TimeSpan? TimeToLive { get; init; }

    /// <summary>The object as the store has it now, or null.</summary>
    public async Task<ApiObject?> GetAsync(ResourceDescriptor resource, string ns, string name, CancellationToken cancellationToken) =>
        await ReadAsync(resource, ns, name, cancellationToken) is var (plain, revision)
            ? await resource.ToServedAsync(ObjectCodec.Read(resource, plain.Value.Span, revision), cancellationToken)
            : null;

    /// <summary>Reads an object, and counts it toward the user's memory limit before converting it.</summary>
    private async Task<ApiObject?> GetForWriteAsync(RequestContext c, KindCache cache, string ns, string name,
        CancellationToken cancellationToken)
    {
        ResourceDescriptor resource = c.Resource;
        if (await ReadAsync(resource, ns, name, cancellationToken) is not var (plain, revision))
            return null;
        DocumentRules.Hold(c, plain.Value.Span);
        StoredObject? cached = resource.IsCustom ? cache.Peek(ns, name) : null;
        ApiObject obj = cached?.ResourceVersion == revision
            ? (await resource.ToServedAfreshAsync(cached, sharesGrown: false, cancellationToken)).ToObject()
            : await resource.ToServedAsync(ObjectCodec.Read(resource, plain.Value.Span, revision), cancellationToken);
        obj.NeedsRewrite = (caches.Encryption.Covers(resource) && plain.Key != caches.Encryption.CurrentKey(resource))
            || (resource.StoredAs?.Version is { } version && JsonMember.Text(plain.Value.Span, "apiVersion"u8) != version);
        return obj;
    }

    private async ValueTask<(Plaintext Plain, long Revision)?> ReadAsync(ResourceDescriptor resource, string ns, string name,
        CancellationToken cancellationToken)
    {
        try
        {
            (KeyValue? value, _) = await client.GetAsync(keys.Key(resource, ns, name), 0, cancellationToken);
            return value is null ? null : (await DecryptAsync(resource, value), value.ModRevision);
        }
        catch (RpcException e)
        {
            throw StoreErrors.ToStatus(e, write: false);
        }
    }

    private async ValueTask<Plaintext> DecryptAsync(ResourceDescriptor resource, KeyValue value)
    {
        try
        {
            await caches.Encryption.FetchKeysAsync(resource, [value]);
            Plaintext plain = caches.Encryption.Decrypt(resource, value);
            return plain with { Value = ForeignValues.ToOwnForm(resource, plain.Value) };
        }
        catch (CryptographicException)
        {
            throw UnreadableObjects.Error(value);
        }
    }

    /// <summary>
    /// Writes the object if the store has it at the expected revision (0: not at all). A written object has its new resourceVersion. Once
    /// the write has been sent, it is completed even if the request is cancelled: what is released depends on its result. A dry run
    /// only converts the object to its stored version and back, and returns true.
    /// </summary>
    private async Task<bool> PutAsync(RequestContext c, ApiObject obj, long expected, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        ResourceDescriptor resource = c.Resource;
        var (ns, name, uid) = (obj.Metadata.Namespace, obj.Metadata.Name, obj.Metadata.Uid);
        string key = keys.Key(resource, ns, name);
        byte[] bytes = ObjectCodec.Encode(resource, await resource.ToStoredAsync(obj.Document, time, cancellationToken, c.Memory));
        if (c.DryRun)
        {
            await FinishDryRunAsync(c, obj, bytes, cancellationToken);
            return true;
        }
        CreationParent? parent = expected == 0 ? await resource.Strategy.ConfirmCreateAsync(c, cancellationToken) : null;
        Guard?.BeforePut(c, bytes.Length);
        if (resource.StoredAs is null)
            obj.Set(bytes); // frees the document while the store is writing; the result brings the resourceVersion
        byte[] value = await caches.Encryption.EncryptAsync(resource, key, expected == 0 ? bytes : ObjectCodec.WithNonce(bytes),
            cancellationToken);
        using TraceStep? step = TraceStep.Current?.Begin("storage", $"Sends {key} to the store in one transaction.", StepKind.Part)
            .About(StepRecord.KindOf(resource.Group, resource.Kind), ns, name);
        try
        {
            long lease = resource.TimeToLive is { } usual && (TimeToLive ?? usual) is { Ticks: > 0 } ttl
                ? await leases.TakeAsync(ttl, value.Length, cancellationToken)
                : 0;
            CancellationToken deadline = WriteDeadline(c, cancellationToken);
            WriteResult result = expected == 0
                ? await PutNewAsync(c, key, value, lease, parent, CreationFinder(resource, StoredObject.KeyOf(ns, name), uid), deadline)
                : await client.PutAsync(key, expected, value, lease, deadline);
            if (!result.Written)
                return false;
            await ConvertBackAsync(c, obj, bytes, result.Revision, cancellationToken);
            step?.Stored(resource, obj, result.Revision);
            return true;
        }
        catch (RpcException e) when (StoreErrors.IsTooLarge(e) && !c.IsApply && FieldTracking.MayResetOwners(c)
            && obj.Document["metadata"]?["managedFields"] is not null)
        {
            // As in Kubernetes, the server's own bookkeeping must not make an object too large.
            DocumentRules.SetManagedFields(c, obj, []);
            return await PutAsync(c, obj, expected, cancellationToken);
        }
        catch (RpcException e)
        {
            step?.Fail(StoreErrors.Reason(e));
            throw StoreErrors.ToStatus(e, write: true);
        }
    }

    /// <summary>Makes the object what would have been stored, but keeps its resourceVersion.</summary>
    private static async Task FinishDryRunAsync(RequestContext c, ApiObject obj, byte[] stored, CancellationToken cancellationToken)
    {
        if (c.Resource.StoredAs is null)
            return;
        string version = obj.Metadata.ResourceVersion;
        await ConvertBackAsync(c, obj, stored, obj.Metadata.Revision, cancellationToken);
        if (version.Length == 0)
            obj.Metadata.Remove("resourceVersion");
        else
            obj.Metadata.ResourceVersion = version;
    }

    /// <summary>A conversion can add or drop fields, and the response must show what was stored. The write has succeeded even if this
    /// conversion fails; the object then stays as it was sent.</summary>
    private static async Task ConvertBackAsync(RequestContext c, ApiObject obj, byte[] stored, long revision,
        CancellationToken cancellationToken)
    {
        if (c.Resource.StoredAs?.Converter is null)
        {
            obj.Set(ObjectCodec.ReadEncoded(c.Resource, stored, revision));
            return;
        }
        try
        {
            ApiObject written = ObjectCodec.Read(c.Resource, stored, revision);
            obj.Set((await VersionConversion.ConvertAsync(written, c.Resource, c.Resource, cancellationToken, c.Memory)).Json);
        }
        catch (Exception e) when (e is StatusException or OperationCanceledException)
        {
            obj.Metadata.ResourceVersion = revision.ToString(CultureInfo.InvariantCulture);
        }
    }

    /// <summary>A write that has been sent is awaited even if its client disconnects, because its outcome decides what is released. A
    /// write that cannot be cancelled is such a release, and outlives the deadline too.</summary>
    private static CancellationToken WriteDeadline(RequestContext c, CancellationToken cancellationToken) =>
        cancellationToken.CanBeCanceled ? c.Deadline : CancellationToken.None;

    /// <summary>Repeats a write until it is decided. The first attempt starts from the cached object: it is nearly always current, and the
    /// transaction detects when it is not. An attempt that ends without a transaction (nothing to change, a refusal) is repeated
    /// on the store's own object if that is another one, or has to be rewritten.</summary>
    /// <param name="attempt">Gets the old object, or null if there is none.</param>
    private async Task<T> DecideAsync<T>(RequestContext c, string ns, string name, Func<ApiObject?, Task<Attempt<T>>> attempt,
        CancellationToken cancellationToken)
        where T : struct
    {
        KindCache cache = caches.For(c.Resource);
        bool isStores = c.DryRun || !cache.IsLoaded || !caches.Feed.IsConnected;
        ApiObject? old = isStores ? await GetForWriteAsync(c, cache, ns, name, cancellationToken) : await CachedAsync();
        for (long begun = c.Time.GetTimestamp(); c.Time.GetElapsedTime(begun) < RetryLimit;)
        {
            DocumentRules.Hold(c, old?.Json);
            T? unwritten = null;
            ExceptionDispatchInfo? refusal = null;
            try
            {
                Attempt<T> made = await attempt(old);
                if (made.Answer is { } answer && (made.IsWritten || isStores))
                    return answer;
                unwritten = made.Answer;
            }
            catch (StatusException e) when (!isStores && (e.Code is >= 400 and < 500 || e.IsUnclassified))
            {
                refusal = ExceptionDispatchInfo.Capture(e); // perhaps only because the cache was behind
            }
            cancellationToken.ThrowIfCancellationRequested();
            ApiObject? stored = await GetForWriteAsync(c, cache, ns, name, cancellationToken);
            if (!isStores && stored?.Metadata.Revision == old?.Metadata.Revision)
            {
                refusal?.Throw();
                if (unwritten is { } answer && stored?.NeedsRewrite != true)
                    return answer;
            }
            (old, isStores) = (stored, true);
        }
        throw ApiErrors.Timeout("request did not complete within requested timeout: the object keeps changing");

        async ValueTask<ApiObject?> CachedAsync() => cache.Snapshot().Find(ns, name) is { } found
            ? (await c.Resource.ToServedAfreshAsync(found, sharesGrown: false, cancellationToken)).ToObject()
            : null;
    }
}
