using System.Net;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Networking;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers.Gateways;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Gateways;

/// <summary>Clears the statuses of objects that the add-on no longer serves. The add-on cannot do that itself, because it is removed
/// with the last of them. The objects are listed, because caches lack the managed fields, which tell who wrote a status.</summary>
internal sealed class StaleStatuses(KubeClient client, TimeProvider time)
{
    /// <param name="served">The uids of the Ingresses, GatewayClasses, Gateways and ListenerSets that the add-on serves.</param>
    /// <returns>For each stale status, a function that clears it.</returns>
    public async Task<List<Func<Task>>> FindAsync(IReadOnlySet<string> served, CancellationToken cancellationToken)
    {
        List<Func<Task>> writes = [];
        await AddAsync<Ingress>(BuiltInResources.Of<Ingress>(), ingress => IsStale(ingress)
            && ingress.Status?.LoadBalancer?.Ingress is [_, ..] ? ingress with { Status = new() { LoadBalancer = new() } } : null);
        await AddAsync<GatewayObject>(GatewayApi.Gateways, gateway => IsStale(gateway)
            ? gateway with { Status = new() { Conditions = [Pending("Accepted"), Pending("Programmed")] } } : null);
        await AddAsync<GatewayClass>(GatewayApi.Classes, of => IsStale(of)
            ? of with { Status = new() { Conditions = [Pending("Accepted")] } } : null);
        await AddAsync<ListenerSet>(GatewayApi.ListenerSets, set => IsStale(set)
            ? set with { Status = new() { Conditions = [Pending("Accepted"), Pending("Programmed")] } } : null);

        // While the add-on runs, it removes its entries from routes and policies itself.
        if (served.Count > 0) return writes;

        foreach (var routes in GatewayApi.Routes) await AddAsync<AnyRoute>(routes, WithoutOwnParents);
        await AddAsync<BackendTlsPolicy>(GatewayApi.BackendTlsPolicies, WithoutOwnAncestors);
        return writes;

        bool IsStale(IKubeObject o) => !served.Contains(o.Uid) && LastStatusWriter(o) == GatewayDemand.AddonName;

        async Task AddAsync<T>(ResourceType type, Func<T, T?> clear)
            where T : class, IKubeObject
        {
            foreach (var item in await ListAsync(type, cancellationToken))
            {
                if (clear(ApiJson.FromDocument<T>(item!)) is { } cleared)
                    writes.Add(() => client.Custom<T>(type).WriteStatusAsync(cleared, cancellationToken));
            }
        }
    }

    /// <summary>The times are in seconds. Within the same second, another writer counts as the later one.</summary>
    private static string? LastStatusWriter(IKubeObject o) => o.Metadata?.ManagedFields?.Where(entry => entry.Subresource == "status")
        .MaxBy(entry => (entry.Time?.Value, entry.Manager != GatewayDemand.AddonName))?.Manager;

    private static AnyRoute? WithoutOwnParents(AnyRoute route) =>
        route.Status?.Parents.Where(p => p.ControllerName != GatewayDemand.ControllerName).ToList() is { } others
        && others.Count < route.Status.Parents.Count ? route with { Status = route.Status with { Parents = others } } : null;

    private static BackendTlsPolicy? WithoutOwnAncestors(BackendTlsPolicy policy)
    {
        var all = policy.Status?.Ancestors ?? [];
        List<AncestorStatus> others = [.. all.Where(ancestor => ancestor.ControllerName != GatewayDemand.ControllerName)];
        return others.Count < all.Count ? policy with { Status = new() { Ancestors = others } } : null;
    }

    private async Task<JsonArray> ListAsync(ResourceType type, CancellationToken cancellationToken)
    {
        var response = await client.Raw.SendAsync(HttpMethod.Get, type.Path(null), default, null, "application/json", cancellationToken);
        return response.Status == HttpStatusCode.NotFound ? [] : JsonNode.Parse(response.EnsureSuccess().Body)?["items"] as JsonArray ?? [];
    }

    /// <summary>The condition that the definitions give a new object.</summary>
    private Condition Pending(string type) => new()
    {
        Type = type,
        Status = "Unknown",
        Reason = "Pending",
        Message = "Waiting for controller",
        LastTransitionTime = new Time(time.GetUtcNow()),
    };
}
