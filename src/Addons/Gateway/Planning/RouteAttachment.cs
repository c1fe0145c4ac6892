using MiniKube.Addons.Gateway.Routing;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Controllers.Gateways;

namespace MiniKube.Addons.Gateway.Planning;

/// <summary>Attaches a route to the listeners that it names and that allow it.</summary>
internal static class RouteAttachment
{
    /// <returns>The status of the route. The entries of other controllers stay as they are, and all keep their order.</returns>
    public static RouteStatus Attach(RouteObject route, IReadOnlyList<GatewayListeners> gateways, TlsPolicies policies, ClusterState state)
    {
        var before = route.Status?.Parents ?? [];
        Dictionary<ParentRef, ParentStatus> own = [];
        foreach (var parent in (route.Spec?.ParentRefs ?? []).Where(p => p.Group is null or GatewayApi.Group))
        {
            var (gateway, listeners) = Find(parent.Kind ?? "Gateway", $"{parent.Namespace ?? route.Namespace}/{parent.Name}", gateways);
            if (gateway is null) continue;

            var rules = new RouteRules(route, backend => policies.Apply(backend, gateway.ClientCertificate), state);
            var problem = Attach(route, rules, parent, listeners) ?? rules.Refusal;
            foreach (var backend in problem is null ? rules.Backends : []) policies.Use(backend, gateway.Gateway);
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

    /// <summary>The Gateway is null if the parent is not one of ours.</summary>
    private static (GatewayListeners? Gateway, IReadOnlyList<ListenerPlan> Listeners) Find(string kind, string key,
        IReadOnlyList<GatewayListeners> gateways) => kind switch
        {
            "Gateway" => gateways.Where(g => g.Gateway.Key == key).Select(g => (g, g.Listeners)).FirstOrDefault(),
            "ListenerSet" => gateways.SelectMany(g => g.Sets.Where(s => s.Set.Key == key), (g, s) => (g, s.Listeners)).FirstOrDefault(),
            _ => default,
        };

    private static Problem? Attach(RouteObject route, RouteRules rules, ParentRef parent, IReadOnlyList<ListenerPlan> listeners)
    {
        var named = listeners
            .Where(l => (parent.SectionName ?? l.Listener.Name) == l.Listener.Name && (parent.Port ?? l.Listener.Port) == l.Listener.Port)
            .ToList();
        if (named.Count == 0) return new("NoMatchingParent", "the parent has no listener with this sectionName and port");
        var allowing = named.FindAll(l => l.Allows(route));
        if (allowing.Count == 0) return new("NotAllowedByListeners", $"no listener allows {route.Kind}s of namespace {route.Namespace}");
        Problem? problem = new("NoMatchingListenerHostname", "no hostname of the route matches that of a listener");
        foreach (var listener in allowing)
        {
            var hosts = route.Spec!.Hostnames.DefaultIfEmpty("").Select(host => HostPattern.Intersection(listener.Hostname, host));
            foreach (var host in hosts.OfType<string>().Distinct())
            {
                problem = null;
                if (rules.Refusal is null) listener.Attached.Add(route.Uid);
                foreach (var each in rules.Routes) listener.Routes.Add(host, each);
            }
        }

        return problem;
    }
}
