using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.Machinery.Hosting.Health;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ControlPlane.ApiServer.Composition;

/// <summary>
/// The server's own state for health endpoints and metrics. <c>/readyz</c> and <c>/healthz</c> name the failing check: <c>etcd</c> when the
/// store does not answer, <c>informer-sync</c> while caches are not filled, <c>watch-cache</c> when the store answers but this server's
/// watch on it has failed. While no server reaches the store, a load balancer should check <c>/readyz?exclude=etcd</c>, so that all stay
/// in service. Otherwise it should check <c>/readyz</c>.
/// </summary>
public static class ServerHealth
{
    public static void AddChecks(HealthChecks health, CacheSet caches, ServerLifetime lifetime)
    {
        health.Add("etcd", HealthEndpoints.Healthz | HealthEndpoints.Readyz, caches.Freshness.StoreTroubleAsync);
        // There can be thousands of custom resources. Their caches are filled in the background, or by the first request.
        health.Add("informer-sync", HealthEndpoints.Readyz,
            () => caches.All.Count(c => !c.IsLoaded && !c.Resource.IsCustom) is > 0 and var n ? $"{n} caches are not filled yet" : null);
        health.Add("watch-cache", HealthEndpoints.Healthz | HealthEndpoints.Readyz, caches.Freshness.FeedTroubleAsync);
        if (caches.Encryption.IsConfigured)
            health.Add("kms-providers", HealthEndpoints.Healthz | HealthEndpoints.Readyz, caches.Encryption.CheckAsync);
        health.Add("shutdown", HealthEndpoints.Readyz, () => lifetime.IsEnding ? "process is shutting down" : null);
    }

    public static void AddMetrics(MetricRegistry metrics, CacheSet caches)
    {
        metrics.Observe("apiserver_watch_cache_revision", "The store's revision that the caches have seen.", () => caches.Feed.Revision);
        metrics.Observe("apiserver_storage_objects_total_cached", "Objects in the caches.", () => caches.All.Sum(c => c.Count));
        metrics.Observe("apiserver_storage_decode_errors_total", "Stored values that could not be read and were left out.",
            () => caches.All.Sum(c => c.DecodeErrors));
        metrics.Observe("apiserver_registered_watchers", "Watches that are open.", () => caches.All.Sum(c => c.WatcherCount));
        metrics.Observe("apiserver_storage_reachable", "1 while the store answers with a quorum.",
            () => caches.Health.Down is null ? 1 : 0);
        BuildInfo.AddTo(metrics);
        AddObjectCounts(metrics, caches);
        AddEncryptionMetrics(metrics, caches);
    }

    private static void AddObjectCounts(MetricRegistry metrics, CacheSet caches)
    {
        const string Help = "Stored objects of a resource.";
        metrics.Collect("apiserver_storage_objects", Help, ["resource"], () => Counts(r => [r.QualifiedResource]));
        metrics.Collect("apiserver_resource_objects", Help, ["group", "resource"], () => Counts(r => [r.Group, r.Resource]));

        IEnumerable<(string[], double)> Counts(Func<ResourceDescriptor, string[]> labels) => caches.All
            .Where(c => c.IsLoaded).OrderBy(c => c.Resource.Group, StringComparer.Ordinal).DistinctBy(c => c.Folder, StringComparer.Ordinal)
            .Select(c => (labels(c.Resource), (double)c.Count + c.UnreadableCount));
    }

    private static void AddEncryptionMetrics(MetricRegistry metrics, CacheSet caches)
    {
        // Several versions of a resource have caches of the same objects.
        IEnumerable<KindCache> Stored() => caches.All.DistinctBy(c => c.Folder, StringComparer.Ordinal);
        // Operators remove a key when this is 0, so what is not known must not count as 0.
        double WithOldKey(KindCache cache)
        {
            if (!caches.Encryption.Covers(cache.Resource)) return 0;
            string current = caches.Encryption.CurrentKey(cache.Resource);
            return cache.IsLoaded ? cache.CountByKey(key => key != current) + cache.UnreadableCount : double.NaN;
        }

        metrics.Observe("mk_apiserver_unencrypted_secrets", "Secrets that are stored without encryption.",
            () => caches.For(caches.Find("", "secrets")!).CountByKey(key => key.Length == 0));
        metrics.Observe("mk_apiserver_old_key_objects", "Objects of encrypted resources that are not stored with the current key.",
            () => Stored().Sum(WithOldKey));
        metrics.Observe("mk_apiserver_undecryptable_objects", "Objects that are stored but cannot be decrypted.",
            () => Stored().Sum(c => c.UnreadableCount));
    }
}
