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
        if (_documents is { } known && known.Sources == ReadSources()) return known;
        lock (_lock) // so that older documents cannot replace newer ones
        {
            var (sources, last) = (ReadSources(), _documents);
            if (last?.Sources == sources) return last;
            var (unreadableGroups, unreadableServices, map, added, embedded) = sources;
            var unclaimed = embedded.Where(e => map.Types.All(type => type.ApiVersion != e.ApiVersion));
            var unreadable = PublishedVersion.Unreadable(unreadableGroups, unreadableServices);
            var versions = PublishedVersion.All([.. map.Types, .. unclaimed], added, unreadable);
            var discovery = new DiscoveryDocuments(versions) { StorageVersionOf = map.StorageVersionOf };
            var openApi = new OpenApiEndpoints([.. map.Types, .. UndocumentedMetrics(map, added, embedded)], version, last?.OpenApi, added);
            return _documents = new Documents(sources, new DiscoveryEndpoints(discovery, serverAddress), openApi);
        }
    }

    /// <summary>Reads what is unreadable first, so that an API that is becoming readable is in at least one of the lists.</summary>
    private Sources ReadSources() =>
        new(served.UnreadableGroups, aggregated.Unreadable, served.Current, aggregated.Current, aggregated.Embedded);

    /// <summary>The resources of the metrics API, if it is served by a server that publishes no OpenAPI documents.</summary>
    private static IEnumerable<ResourceType> UndocumentedMetrics(ResourceMap map, IReadOnlyList<AggregatedApi> added,
        IReadOnlyList<ResourceType> embedded)
    {
        var undocumented = embedded.Where(e => added.All(api => (api.Group, api.Version) != (e.Group, e.Version)))
            .Concat(added.Where(api => api.OpenApi.IsEmpty).SelectMany(api => api.Resources));
        return MetricsResources.Among(undocumented).Where(metrics => map.Types.All(type => type.ApiVersion != metrics.ApiVersion));
    }

    /// <summary>What the documents describe. Each part is replaced when it changes, so they are compared by reference.</summary>
    private readonly record struct Sources(IReadOnlyList<string> UnreadableGroups, IReadOnlyList<string> UnreadableServices,
        ResourceMap Map, IReadOnlyList<AggregatedApi> Aggregated, IReadOnlyList<ResourceType> Embedded);

    private sealed record Documents(Sources Sources, DiscoveryEndpoints Discovery, OpenApiEndpoints OpenApi);
}
