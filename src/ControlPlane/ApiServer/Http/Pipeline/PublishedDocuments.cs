using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Aggregation;
using MiniKube.ControlPlane.ApiServer.Http.Discovery;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage;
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
        if (_documents is { } known && known.Map == served.Current && known.Aggregated == aggregated.Current) return known;
        lock (_lock) // so that older documents cannot replace newer ones
        {
            var (map, added, last) = (served.Current, aggregated.Current, _documents);
            if (last?.Map == map && last.Aggregated == added) return last;
            var discovery = new DiscoveryDocuments(map.Types, added) { StorageVersionOf = map.StorageVersionOf };
            var openApi = new OpenApiEndpoints(map.Types, version, last?.OpenApi, added);
            return _documents = new Documents(map, added, new DiscoveryEndpoints(discovery, serverAddress), openApi);
        }
    }

    private sealed record Documents(ResourceMap Map, IReadOnlyList<AggregatedApi> Aggregated, DiscoveryEndpoints Discovery,
        OpenApiEndpoints OpenApi);
}
