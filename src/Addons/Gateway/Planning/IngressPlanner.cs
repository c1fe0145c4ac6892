using MiniKube.Addons.Gateway.Routing;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Networking;
using MiniKube.Machinery.Controllers.Gateways;
using IPAddress = System.Net.IPAddress;

namespace MiniKube.Addons.Gateway.Planning;

/// <summary>Adds the routes, certificates, addresses and warnings of Ingresses to a plan. Of two equal rules, the older one wins.</summary>
internal sealed class IngressPlanner(ClusterState state, GatewayPlan plan, IngressRoutes routes)
{
    private readonly IReadOnlyDictionary<string, string> _refusals =
        IngressAccessControl.Refusals(state.Demand.Ingresses, key => state.Services.Get(key));

    private readonly List<(bool HasRules, Route Route)> _defaults = [];

    /// <summary>The last rules of hosts. A restricted default is one, because the rules of broader hosts precede defaults.</summary>
    private readonly List<(string Host, Route Route)> _lastRules = [];

    public void AddAll()
    {
        // A refused canary must not take the requests of an Ingress that is served.
        foreach (var ingress in state.Demand.Ingresses.OrderBy(i => IsRefused(i) && IngressAccessControl.IsCanary(i)))
        {
            if (IsRefused(ingress)) Refuse(ingress);
            else Serve(ingress);
            AddCertificates(ingress);
            Publish(ingress);
        }

        foreach (var (host, route) in _lastRules) routes.Rules.Add(host, route);

        // Other hosts go to an Ingress that has nothing but a default backend, if there is one.
        foreach (var (_, route) in _defaults.OrderBy(d => d.HasRules).Take(1)) routes.Defaults.Add("", route);

        // As in Gateway API. An exact match is never shorter than a prefix that also matches, so the longest path wins.
        routes.Rules.SortDescending(route => route.Match.Precedence);
    }

    private bool IsRefused(Ingress ingress) => _refusals.ContainsKey(ingress.Key);

    private void Serve(Ingress ingress)
    {
        var own = new NginxRoutes(ingress, state);
        foreach (var rule in ingress.Spec?.Rules ?? [])
        {
            var host = rule.Host ?? "";
            foreach (var path in rule.Http?.Paths ?? []) routes.Rules.Add(host, own.To(host, path.PathType, path.Path ?? "", path.Backend));
            if (own.RootRedirect is { } redirect) routes.Rules.Add(host, redirect);
        }

        if (ingress.Spec?.DefaultBackend is { } backend) AddDefault(ingress, host => own.To(host, backend));
        else if (own.IsRestricted) RefuseHostsWithoutPaths(ingress);
        foreach (var problem in own.Problems.Distinct()) plan.Warnings.Add((ingress, problem));
        if (state.Demand.IngressClasses.FirstOrDefault(c => c.Name == GatewayDemand.ClassOf(ingress)) is { Spec.Parameters: not null } of)
            plan.Warnings.Add((ingress, new("InvalidParameters", $"IngressClass {of.Name}: unsupported field: parameters")));
    }

    private void Refuse(Ingress ingress)
    {
        foreach (var rule in ingress.Spec?.Rules ?? [])
        {
            foreach (var path in rule.Http?.Paths ?? [])
                routes.Rules.Add(rule.Host ?? "", Forbidden(ingress, RefusedPaths.MatchOf(path.PathType, path.Path ?? "")));
        }

        if (ingress.Spec?.DefaultBackend is not null) AddDefault(ingress, _ => Forbidden(ingress, TextMatch.PathPrefix("/")));
        else RefuseHostsWithoutPaths(ingress);
        var message = $"not served: {_refusals[ingress.Key]}. {IngressAccessControl.Remedy}";
        plan.Warnings.Add((ingress, new(IngressAccessControl.Reason, message)));
    }

    private static Route Forbidden(Ingress ingress, TextMatch path) =>
        Route.Forbidden(new RequestMatch(path)) with { Source = new RouteSource("Ingress", ingress.Namespace, ingress.Name) };

    private void RefuseHostsWithoutPaths(Ingress ingress) => _lastRules.AddRange((ingress.Spec?.Rules ?? [])
        .Where(rule => rule is { Http: null, Host.Length: > 0 }).Select(r => (r.Host!, Forbidden(ingress, TextMatch.PathPrefix("/")))));

    private void AddDefault(Ingress ingress, Func<string, Route> routeOf)
    {
        var rules = ingress.Spec!.Rules ?? [];
        foreach (var host in rules.Select(r => r.Host ?? "").Where(h => h.Length > 0).Distinct())
        {
            var route = routeOf(host);
            if (route.IsRestricted) _lastRules.Add((host, route));
            else routes.Defaults.Add(host, route);
        }

        _defaults.Add((rules.Count > 0, routeOf("")));
    }

    private void AddCertificates(Ingress ingress)
    {
        foreach (var tls in (ingress.Spec?.Tls ?? []).Where(t => !string.IsNullOrEmpty(t.SecretName)))
        {
            var certificate = state.Certificates[(ingress.Namespace, tls.SecretName!)];
            if (certificate.Context is null)
            {
                plan.Warnings.Add((ingress, new Problem("InvalidCertificateRef", certificate.Error!)));
                continue;
            }

            foreach (var host in (tls.Hosts ?? []).DefaultIfEmpty(""))
                plan.Ports[GatewayDemand.HttpsPort].Certificates.Add(host, certificate.Context);
        }
    }

    private void Publish(Ingress ingress)
    {
        var published = IsRefused(ingress) ? [] : state.Addresses;
        var addresses = new IngressLoadBalancerStatus
        {
            Ingress = published.Count == 0 ? null : [.. published.Select(address => IPAddress.TryParse(address, out _)
                ? new IngressLoadBalancerIngress { Ip = address } : new IngressLoadBalancerIngress { Hostname = address })],
        };
        var updated = ingress with { Status = new IngressStatus { LoadBalancer = addresses } };
        plan.Update(updated, ingress.Status?.LoadBalancer ?? new(), addresses);
    }
}
