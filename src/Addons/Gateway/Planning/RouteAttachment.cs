using MiniKube.Addons.Gateway.Routing;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Controllers.Gateways;

namespace MiniKube.Addons.Gateway.Planning;

/// <summary>Attaches an HTTPRoute to the listeners that it names and that allow it.</summary>
internal static class RouteAttachment
{
    /// <returns>The status of the route. The entries of other controllers stay as they are, and all keep their order.</returns>
    public static RouteStatus Attach(HttpRoute route, IReadOnlyList<GatewayListeners> gateways, ClusterState state)
    {
        var before = route.Status?.Parents ?? [];
        Dictionary<ParentRef, ParentStatus> own = [];
        RouteRules? rules = null;
        foreach (var parent in (route.Spec?.ParentRefs ?? []).Where(p => p is { Group: null or GatewayApi.Group, Kind: null or "Gateway" }))
        {
            var key = $"{parent.Namespace ?? route.Namespace}/{parent.Name}";
            if (gateways.FirstOrDefault(g => g.Gateway.Key == key) is not { } gateway) continue;
            rules ??= new RouteRules(route, state);
            var problem = Attach(route, rules, parent, gateway) ?? rules.Refusal;
            var conditions = new ConditionList(route, before.FirstOrDefault(p => IsOurs(p) && p.ParentRef == parent)?.Conditions, state.Now)
                .Unless("Accepted", problem).Unless("ResolvedRefs", rules.Unresolved);
            if (problem is null && rules.Dropped is { } dropped) conditions.Add("PartiallyInvalid", isTrue: true, dropped);
            own[parent] = new() { ParentRef = parent, ControllerName = GatewayDemand.ControllerName, Conditions = conditions.ToList() };
        }

        List<ParentStatus> parents = [];
        foreach (var entry in before)
        {
            if (!IsOurs(entry)) parents.Add(entry);
            else if (entry.ParentRef is not null && own.Remove(entry.ParentRef, out var updated)) parents.Add(updated);
        }

        return (route.Status ?? new()) with { Parents = [.. parents, .. own.Values] };
    }

    private static bool IsOurs(ParentStatus status) => status.ControllerName == GatewayDemand.ControllerName;

    private static Problem? Attach(HttpRoute route, RouteRules rules, ParentRef parent, GatewayListeners gateway)
    {
        var named = gateway.Listeners
            .Where(l => (parent.SectionName ?? l.Listener.Name) == l.Listener.Name && (parent.Port ?? l.Listener.Port) == l.Listener.Port)
            .ToList();
        if (named.Count == 0) return new("NoMatchingParent", "the Gateway has no listener with this sectionName and port");
        var allowing = named.FindAll(l => l.Allows(route));
        if (allowing.Count == 0) return new("NotAllowedByListeners", $"no listener allows HTTPRoutes of namespace {route.Namespace}");
        Problem? problem = new("NoMatchingListenerHostname", "no hostname of the route matches that of a listener");
        foreach (var listener in allowing)
        {
            var hosts = route.Spec!.Hostnames.DefaultIfEmpty("").Select(host => HostPattern.Intersection(listener.Hostname, host));
            foreach (var host in hosts.OfType<string>().Distinct())
            {
                problem = null;
                if (rules.Refusal is null) listener.Attached.Add(route.Key);
                foreach (var each in rules.Routes) listener.Routes.Add(host, each);
            }
        }

        return problem;
    }
}
