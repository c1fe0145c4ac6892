using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Client.Discovery;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster.Manifests;
using MiniKube.Testing.Host.Api;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Host.Manifests;

/// <summary><c>GET /testing/resources?name=deploy</c> and <c>?apiVersion=apps/v1&amp;kind=Deployment</c> find a resource as kubectl does.
/// <c>POST /testing/sync</c> returns when all earlier writes are in effect: definitions, webhooks, roles and their bindings.</summary>
internal static class ResourceRoutes
{
    /// <param name="settle">Waits for the certificates of webhooks.</param>
    public static void AddTo(TestingApi api, KubeClient admin, Func<CancellationToken, Task> settle)
    {
        var served = api.Server.Storage.Served;
        api.Map("POST", "sync", async (exchange, _) =>
        {
            // All caches follow one watch of the store, so this brings the others up to date as well.
            await served.CatchUpAsync(exchange.Http.RequestAborted);
            await settle(exchange.Http.RequestAborted);
            return new JsonObject();
        });
        api.Map("GET", "resources", async (exchange, _) =>
        {
            var (query, aborted) = (exchange.Http.Request.Query, exchange.Http.RequestAborted);
            var (name, apiVersion, kind) = ($"{query["name"]}", $"{query["apiVersion"]}", $"{query["kind"]}");
            // Discovery takes longer, but also has aggregated APIs and the definitions that were established a moment ago.
            var found = Find(PreferredFirst(served.Current.Types)) ?? Find(await DiscoverAsync()) ?? throw ApiErrors.BadRequest(
                kind.Length == 0
                    ? $"the server doesn't have a resource type \"{name}\""
                    : $"no matches for kind \"{kind}\" in version \"{apiVersion}\"; ensure CRDs are installed first");
            return new FoundResource(found.Root, found.Group, found.ApiVersion, found.Kind, found.Plural, found.Namespaced);

            ResourceType? Find(IReadOnlyList<ResourceType> all) =>
                kind.Length == 0 ? all.Find(name) : all.FirstOrDefault(type => type.Kind == kind && type.ApiVersion == apiVersion);

            async Task<IReadOnlyList<ResourceType>> DiscoverAsync()
            {
                await served.CatchUpAsync(aborted);
                return (await new ApiDiscovery(admin).ReadAsync(aborted)).All;
            }
        });
    }

    private static List<ResourceType> PreferredFirst(IEnumerable<ResourceType> types) =>
        [.. types.GroupBy(type => type.Group).SelectMany(group => group.OrderBy(type => type.Version, ApiVersionOrder.Comparer))];
}
