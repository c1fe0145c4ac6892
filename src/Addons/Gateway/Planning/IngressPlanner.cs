using Microsoft.AspNetCore.Http;
using MiniKube.Addons.Gateway.Routing;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Networking;
using MiniKube.Machinery.Controllers.Gateways;
using IPAddress = System.Net.IPAddress;

namespace MiniKube.Addons.Gateway.Planning;

/// <summary>Adds the routes, certificates, addresses and warnings of Ingresses to a plan. Of two equal rules, the older one wins.</summary>
internal sealed class IngressPlanner(ClusterState state, GatewayPlan plan, IngressRoutes routes)
{
    public void AddAll()
    {
        List<(bool HasRules, Route Route)> defaults = [];
        foreach (var ingress in state.Demand.Ingresses)
        {
            var rules = ingress.Spec?.Rules ?? [];
            foreach (var rule in rules) AddRule(ingress, rule);
            if (ingress.Spec?.DefaultBackend is { } backend)
            {
                var route = Route.To(TargetOf(ingress, backend));
                foreach (var host in rules.Select(r => r.Host ?? "").Where(h => h.Length > 0).Distinct()) routes.Defaults.Add(host, route);
                defaults.Add((rules.Count > 0, route));
            }

            AddCertificates(ingress);
            WarnOfSettings(ingress);
            Publish(ingress);
        }

        // Other hosts go to an Ingress that has nothing but a default backend, if there is one.
        foreach (var (_, route) in defaults.OrderBy(d => d.HasRules).Take(1)) routes.Defaults.Add("", route);

        // As in Gateway API. An exact match is never shorter than a prefix that also matches, so the longest path wins.
        routes.Rules.SortDescending(route => route.Match.Precedence);
    }

    private void AddRule(Ingress ingress, IngressRule rule)
    {
        foreach (var path in rule.Http?.Paths ?? [])
        {
            var match = path.PathType == "Exact" ? TextMatch.ExactPath(path.Path ?? "") : TextMatch.PathPrefix(path.Path ?? "");
            routes.Rules.Add(rule.Host ?? "", new Route(new RequestMatch(match), [TargetOf(ingress, path.Backend)]));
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

    /// <summary>The annotations of other controllers can ask for authentication, so they must not be ignored silently.</summary>
    private void WarnOfSettings(Ingress ingress)
    {
        var foreign = ingress.Annotations.Keys.Where(key => key.Contains("ingress.kubernetes.io/", StringComparison.Ordinal))
            .Order(StringComparer.Ordinal).ToList();
        if (foreign.Count > 0)
            plan.Warnings.Add((ingress, new("UnsupportedValue", $"unsupported annotation: {string.Join(", ", foreign)}")));
        if (state.Demand.IngressClasses.FirstOrDefault(c => c.Name == GatewayDemand.ClassOf(ingress)) is { Spec.Parameters: not null } own)
            plan.Warnings.Add((ingress, new("InvalidParameters", $"IngressClass {own.Name}: unsupported field: parameters")));
    }

    private void Publish(Ingress ingress)
    {
        var addresses = new IngressLoadBalancerStatus
        {
            Ingress = state.Addresses.Count == 0 ? null : [.. state.Addresses.Select(address => IPAddress.TryParse(address, out _)
                ? new IngressLoadBalancerIngress { Ip = address } : new IngressLoadBalancerIngress { Hostname = address })],
        };
        var updated = ingress with { Status = new IngressStatus { LoadBalancer = addresses } };
        plan.Update(updated, ingress.Status?.LoadBalancer ?? new(), addresses);
    }
}
