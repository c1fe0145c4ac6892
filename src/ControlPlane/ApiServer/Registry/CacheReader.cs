using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;

namespace MiniKube.ControlPlane.ApiServer.Registry;

/// <summary>Reads by the server itself from the watch caches.</summary>
public sealed class CacheReader(CacheSet caches, ObjectRegistry registry) : IObjectReader
{
    public async ValueTask<StoredObject?> FindAsync(ResourceDescriptor resource, string ns, string name,
        CancellationToken cancellationToken) =>
            (await SnapshotAsync(resource, cancellationToken)).Find(ns, name) is { } found
                ? await resource.ToServedAsync(found, cancellationToken)
                : null;

    public async ValueTask<ApiObject?> GetFreshAsync(ResourceDescriptor resource, string ns, string name,
        CancellationToken cancellationToken) =>
            await registry.GetAsync(resource, ns, name, cancellationToken);

    public async ValueTask<ObjectSnapshot> SnapshotAsync(ResourceDescriptor resource, CancellationToken cancellationToken)
    {
        KindCache cache = caches.For(resource);
        if (!cache.IsLoaded)
            await caches.LoadAsync(cache, cancellationToken);
        return cache.Snapshot();
    }

    public async ValueTask<ObjectSnapshot> FreshSnapshotAsync(ResourceDescriptor resource, CancellationToken cancellationToken)
    {
        KindCache cache = caches.For(resource);
        if (await caches.CatchUpAsync(cache, cancellationToken) is { } reason)
            throw CacheSet.Unconfirmed(reason);
        return cache.Snapshot();
    }

    public ResourceDescriptor Resource(string group, string resource) =>
        caches.Find(group, resource) ?? throw new ArgumentException($"no stored resource {resource} in group '{group}'", nameof(resource));
}
