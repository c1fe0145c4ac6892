using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Aggregation;
using MiniKube.ControlPlane.ApiServer.Http.Discovery;
using MiniKube.ControlPlane.ApiServer.OpenApi;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.ApiServer.Http.Pipeline;

/// <summary>GET of discovery and OpenAPI documents, which describe what is served now.</summary>
public sealed class PublishedDocuments(ServedResources served, AggregatedApis aggregated, string serverAddress,
    string version) : IPathHandler
{
    private readonly Lock _lock = new();
    private volatile Documents? _documents;

    public async ValueTask<bool> TryHandleAsync(HttpContext http)
    {
        var path = http.Request.Path.Value ?? "";
        // Controllers would conclude that the missing resources have no objects.
        if (!served.IsComplete() && path.Split('/') is [_, "apis" or "openapi", ..]) throw ServedResources.Incomplete();
        var documents = Current();
        var isDiscovery = documents.Discovery.Knows(path);
        if (!isDiscovery && !documents.OpenApi.Knows(path)) return false;
        if (!HttpMethods.IsGet(http.Request.Method) && !HttpMethods.IsHead(http.Request.Method)) throw ApiErrors.MethodNotAllowed();
        await (isDiscovery ? documents.Discovery.HandleAsync(http) : documents.OpenApi.HandleAsync(http));
        return true;
    }

    private Documents Current()
    {
        if (_documents is { } known && known.Describe(served.Current, aggregated.Current, aggregated.Embedded)) return known;
        lock (_lock) // so that older documents cannot replace newer ones
        {
            var (map, added, embedded, last) = (served.Current, aggregated.Current, aggregated.Embedded, _documents);
            if (last?.Describe(map, added, embedded) == true) return last;
            var unclaimed = embedded.Where(e => map.Types.All(type => type.ApiVersion != e.ApiVersion));
            var discovery = new DiscoveryDocuments([.. map.Types, .. unclaimed], added) { StorageVersionOf = map.StorageVersionOf };
            var openApi = new OpenApiEndpoints([.. map.Types, .. UndocumentedMetrics(map, added, embedded)], version, last?.OpenApi, added);
            return _documents = new Documents(map, added, embedded, new DiscoveryEndpoints(discovery, serverAddress), openApi);
        }
    }

    /// <summary>The resources of the metrics API, if it is served by a server that publishes no OpenAPI documents.</summary>
    private static IEnumerable<ResourceType> UndocumentedMetrics(ResourceMap map, IReadOnlyList<AggregatedApi> added,
        IReadOnlyList<ResourceType> embedded)
    {
        var undocumented = embedded.Where(e => added.All(api => (api.Group, api.Version) != (e.Group, e.Version)))
            .Concat(added.Where(api => api.OpenApi.IsEmpty).SelectMany(api => api.Resources));
        return MetricsResources.Among(undocumented).Where(metrics => map.Types.All(type => type.ApiVersion != metrics.ApiVersion));
    }

    private sealed record Documents(ResourceMap Map, IReadOnlyList<AggregatedApi> Aggregated, IReadOnlyList<ResourceType> Embedded,
        DiscoveryEndpoints Discovery, OpenApiEndpoints OpenApi)
    {
        public bool Describe(ResourceMap map, IReadOnlyList<AggregatedApi> added, IReadOnlyList<ResourceType> embedded) =>
            Map == map && Aggregated == added && Embedded == embedded;
    }
}
