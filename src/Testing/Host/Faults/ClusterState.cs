using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Testing.Host.Faults;

/// <summary>What faults need from the storage of the API server.</summary>
internal sealed class ClusterState(StorageParts storage)
{
    /// <summary>May lack the latest writes.</summary>
    public long KnownRevision => storage.Caches.Feed.Revision;

    private KindCache Namespaces => storage.Caches.For(storage.Caches.Find("", "namespaces")!);

    /// <summary>Includes every write that has been answered.</summary>
    /// <exception cref="StatusException">503.</exception>
    public async Task<long> RevisionAsync(CancellationToken cancellationToken)
    {
        await CatchUpAsync(Namespaces, cancellationToken);
        return KnownRevision;
    }

    /// <summary>Whether the request is about an object that exists.</summary>
    public async Task<bool> ExistsAsync(ClientRequest request)
    {
        if (request.Exchange.Context is not { Resource.Virtual: null, Name.Length: > 0 } context) return false;
        var cache = storage.Caches.For(context.Resource);
        await CatchUpAsync(cache, context.Cancellation);
        return cache.Peek(context.Namespace, context.Name) is not null;
    }

    /// <summary>Gives the object of a request a new resourceVersion, unless somebody else does so first.</summary>
    public async Task TouchAsync(RequestContext request)
    {
        var key = storage.Keys.Key(request.Resource, request.Namespace, request.Name);
        if ((await storage.Client.GetAsync(key, 0, request.Cancellation)).Value is { } stored)
            await storage.Client.PutAsync(key, stored.ModRevision, stored.Value.ToByteArray(), stored.Lease, request.Cancellation);
    }

    /// <exception cref="StatusException">410: the revision has been compacted.</exception>
    public async Task RequireReadableAsync(long revision, GroupResource? resource, CancellationToken cancellationToken)
    {
        var stored = resource is { } name ? storage.Caches.Find(name.Group, name.Resource) : null;
        await (stored is null ? Namespaces : storage.Caches.For(stored)).AtAsync(revision, "", "", limit: 1, cancellationToken);
    }

    /// <summary>Lets a watch begin at a revision from before its cache was filled.</summary>
    public ValueTask BackfillAsync(KindCache cache, long since, CancellationToken cancellationToken) =>
        storage.Caches.BackfillAsync(cache, since, cancellationToken);

    private async Task CatchUpAsync(KindCache cache, CancellationToken cancellationToken)
    {
        if (await storage.Caches.CatchUpAsync(cache, cancellationToken) is { } reason) throw CacheSet.Unconfirmed(reason);
    }
}
