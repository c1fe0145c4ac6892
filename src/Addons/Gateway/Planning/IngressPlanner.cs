using Microsoft.AspNetCore.Http;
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
    private static readonly Route AllForbidden = Route.Forbidden(new RequestMatch(TextMatch.PathPrefix("/")));

    private readonly IReadOnlyDictionary<string, string> _refusals =
        IngressAccessControl.Refusals(state.Demand.Ingresses, key => state.Services.Get(key));

    public void AddAll()
    {
        List<(bool HasRules, Route Route)> defaults = [];

        // A refused canary must not take the requests of an Ingress that is served.
        foreach (var ingress in state.Demand.Ingresses.OrderBy(i => IsRefused(i) && IngressAccessControl.IsCanary(i)))
        {
            var rules = ingress.Spec?.Rules ?? [];
            foreach (var rule in rules) AddRule(ingress, rule);
            if (ingress.Spec?.DefaultBackend is { } backend)
            {
                var route = IsRefused(ingress) ? AllForbidden : Route.To(TargetOf(ingress, backend));
                foreach (var host in rules.Select(r => r.Host ?? "").Where(h => h.Length > 0).Distinct()) routes.Defaults.Add(host, route);
                defaults.Add((rules.Count > 0, route));
            }

            AddCertificates(ingress);
            WarnOfSettings(ingress);
            Publish(ingress);
        }

        foreach (var ingress in state.Demand.Ingresses.Where(IsRefused)) RefuseRestOfHosts(ingress);

        // Other hosts go to an Ingress that has nothing but a default backend, if there is one.
        foreach (var (_, route) in defaults.OrderBy(d => d.HasRules).Take(1)) routes.Defaults.Add("", route);

        // As in Gateway API. An exact match is never shorter than a prefix that also matches, so the longest path wins.
        routes.Rules.SortDescending(route => route.Match.Precedence);
    }

    private bool IsRefused(Ingress ingress) => _refusals.ContainsKey(ingress.Key);

    /// <summary>Adds a last rule to the hosts that the Ingress claims whole, because the rules of broader hosts precede defaults.</summary>
    private void RefuseRestOfHosts(Ingress ingress)
    {
        foreach (var rule in (ingress.Spec?.Rules ?? []).Where(r => r.Http is null || ingress.Spec!.DefaultBackend is not null))
        {
            if (rule.Host is { Length: > 0 } host) routes.Rules.Add(host, AllForbidden);
        }
    }

    private void AddRule(Ingress ingress, IngressRule rule)
    {
        foreach (var path in rule.Http?.Paths ?? [])
        {
            var match = path.PathType == "Exact" ? TextMatch.ExactPath(path.Path ?? "") : TextMatch.PathPrefix(path.Path ?? "");
            routes.Rules.Add(rule.Host ?? "", IsRefused(ingress)
                ? Route.Forbidden(new RequestMatch(RefusedPaths.MatchOf(path.PathType, path.Path ?? "")))
                : new Route(new RequestMatch(match), [TargetOf(ingress, path.Backend)]));
        }
    }

    private Target TargetOf(Ingress ingress, IngressBackend? reference)
    {
        var (backend, problem) = reference?.Service is { } service
            ? state.FindBackend(ingress.Namespace, service.Name, service.Port?.Number, service.Port?.Name)
            : (null, new Problem("InvalidKind", "unsupported field: backend.resource"));
        if (problem is not null) plan.Warnings.Add((ingress, problem));
        return new Target(backend) { ErrorStatus = StatusCodes.Status503ServiceUnavailable };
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

    private void WarnOfSettings(Ingress ingress)
    {
        if (_refusals.TryGetValue(ingress.Key, out var refusal))
        {
            plan.Warnings.Add((ingress, new(IngressAccessControl.Reason, $"not served: {refusal}. {IngressAccessControl.Remedy}")));
            return;
        }

        var foreign = ingress.Annotations.Keys.Where(key => key.Contains("ingress.kubernetes.io/", StringComparison.Ordinal))
            .Order(StringComparer.Ordinal).ToList();
        if (foreign.Count > 0)
            plan.Warnings.Add((ingress, new("UnsupportedValue", $"unsupported annotation: {string.Join(", ", foreign)}")));
        if (state.Demand.IngressClasses.FirstOrDefault(c => c.Name == GatewayDemand.ClassOf(ingress)) is { Spec.Parameters: not null } own)
            plan.Warnings.Add((ingress, new("InvalidParameters", $"IngressClass {own.Name}: unsupported field: parameters")));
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
