using System.Security.Cryptography.X509Certificates;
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

    private readonly CanaryPaths _canaries = new();
    private readonly List<(bool HasRules, Route Route)> _defaults = [];

    /// <summary>The last rules of hosts. A restricted default is one, because the rules of broader hosts precede defaults.</summary>
    private readonly List<(string Host, Route Route)> _lastRules = [];

    /// <summary>What Ingresses that are meant for one port do on the other. An equal rule that is meant for that port comes first.
    /// </summary>
    private readonly List<(string Host, Route Route)> _otherPortRules = [];

    public void AddAll()
    {
        foreach (var ingress in state.Demand.Ingresses.Where(i => IngressAccessControl.IsCanary(i) && !IsRefused(i))) AddCanary(ingress);
        foreach (var ingress in state.Demand.Ingresses)
        {
            Publish(ingress);

            // A canary has no requests of its own: it only takes a share of its main Ingress's.
            if (IngressAccessControl.IsCanary(ingress))
            {
                continue;
            }

            var settings = IngressSettings.Of(ingress);
            if (IsRefused(ingress)) Refuse(ingress, settings);
            else Serve(ingress, settings);
            AddCertificates(ingress);
        }

        plan.Warnings.AddRange(_canaries.Unused);
        foreach (var (host, route) in _otherPortRules.Concat(_lastRules)) routes.Rules.Add(host, route);

        // Other hosts go to an Ingress that has nothing but a default backend, if there is one.
        foreach (var (_, route) in _defaults.OrderBy(d => d.HasRules).Take(1)) routes.Defaults.Add("", route);

        // As in Gateway API. An exact match is never shorter than a prefix that also matches, so the longest path wins.
        routes.Rules.SortDescending(route => route.Match.Precedence);
    }

    private bool IsRefused(Ingress ingress) => _refusals.ContainsKey(ingress.Key);

    private void AddCanary(Ingress ingress)
    {
        var settings = IngressSettings.Of(ingress);
        if (settings.Canary is null) return;

        _canaries.Add(ingress, settings.Canary);
        var invalid = IngressAccessControl.Ignored(ingress).Where(key => key.Contains("/canary-", StringComparison.Ordinal)).ToList();
        if (invalid.Count > 0) plan.Warnings.Add((ingress, NginxRoutes.IgnoredAnnotations(invalid, settings)));
    }

    private void Serve(Ingress ingress, IngressSettings settings)
    {
        var own = new NginxRoutes(ingress, settings, state);
        foreach (var rule in ingress.Spec?.Rules ?? [])
        {
            var host = rule.Host ?? "";
            foreach (var path in rule.Http?.Paths ?? [])
                AddRule(host, own.To(path.PathType, path.Path ?? "", path.Backend, _canaries.Take(host, path.Path ?? "")), settings);
            if (own.RootRedirect is { } redirect) AddRule(host, redirect, settings);
        }

        if (ingress.Spec?.DefaultBackend is { } backend) AddDefault(ingress, own.To(backend, _canaries.TakeDefaultOf(ingress)));
        else if (own.IsRestricted) RefuseHostsWithoutPaths(ingress);
        foreach (var problem in own.Problems.Distinct()) plan.Warnings.Add((ingress, problem));
        if (state.Demand.IngressClasses.FirstOrDefault(c => c.Name == GatewayDemand.ClassOf(ingress)) is { Spec.Parameters: not null } of)
            plan.Warnings.Add((ingress, new("InvalidParameters", $"IngressClass {of.Name}: unsupported field: parameters")));
    }

    private void Refuse(Ingress ingress, IngressSettings settings)
    {
        foreach (var rule in ingress.Spec?.Rules ?? [])
        {
            foreach (var path in rule.Http?.Paths ?? [])
            {
                var pathType = settings.UsesRegex && path.PathType != "Exact" ? "ImplementationSpecific" : path.PathType;
                AddRule(rule.Host ?? "", Forbidden(ingress, RefusedPaths.MatchOf(pathType, path.Path ?? "")), settings);
            }
        }

        if (ingress.Spec?.DefaultBackend is not null) AddDefault(ingress, Forbidden(ingress, TextMatch.PathPrefix("/")));
        else RefuseHostsWithoutPaths(ingress);
    }

    /// <summary>On port 80, a route that is meant for port 443 redirects. On port 443, a route that is meant for port 80 only keeps
    /// restricted requests from broader rules.</summary>
    private void AddRule(string host, Route route, IngressSettings settings)
    {
        routes.Rules.Add(host, route with { OnlyTls = settings.OnlyTls });
        if (settings.OnlyTls == true)
        {
            _otherPortRules.Add((host, route));
        }
        else if (settings.OnlyTls == false && route.IsRestricted)
        {
            _otherPortRules.Add((host, Route.Forbidden(route.Match) with { Source = route.Source }));
        }
    }

    private static Route Forbidden(Ingress ingress, TextMatch path) =>
        Route.Forbidden(new RequestMatch(path)) with { Source = new RouteSource("Ingress", ingress.Namespace, ingress.Name) };

    private void RefuseHostsWithoutPaths(Ingress ingress) => _lastRules.AddRange((ingress.Spec?.Rules ?? [])
        .Where(rule => rule is { Http: null, Host.Length: > 0 }).Select(r => (r.Host!, Forbidden(ingress, TextMatch.PathPrefix("/")))));

    private void AddDefault(Ingress ingress, Route route)
    {
        var rules = ingress.Spec!.Rules ?? [];
        foreach (var host in rules.Select(r => r.Host ?? "").Where(h => h.Length > 0).Distinct())
        {
            if (route.IsRestricted) _lastRules.Add((host, route));
            else routes.Defaults.Add(host, route);
        }

        _defaults.Add((rules.Count > 0, route));
    }

    private void AddCertificates(Ingress ingress)
    {
        var ownHosts = (ingress.Spec?.Rules ?? []).Select(rule => rule.Host ?? "").Where(host => host.Length > 0).ToList();
        foreach (var tls in ingress.Spec?.Tls ?? [])
        {
            var certificate = string.IsNullOrEmpty(tls.SecretName) ? null : state.Certificates[(ingress.Namespace, tls.SecretName)];
            var named = tls.Hosts is [_, ..] ? tls.Hosts : ownHosts;
            foreach (var host in named.Union(ownHosts.Where(own => PortRoutes.IsValidFor(certificate?.Context, own))))
            {
                routes.TlsHosts.Add(host, ingress.Key);
            }

            if (certificate is null)
            {
                continue;
            }

            if (certificate.Context is null)
            {
                plan.Warnings.Add((ingress, new Problem("InvalidCertificateRef", certificate.Error!)));
                continue;
            }

            var https = plan.Ports[GatewayDemand.HttpsPort];
            foreach (var host in (tls.Hosts ?? []).DefaultIfEmpty("")) https.Certificates.Add(host, certificate.Context);
            var ownNames = certificate.Context.TargetCertificate.Extensions.OfType<X509SubjectAlternativeNameExtension>();
            foreach (var name in ownNames.SelectMany(names => names.EnumerateDnsNames()).Where(name => name.Length > 0))
                https.CertificatesByOwnNames.Add(name.ToLowerInvariant(), certificate.Context);
        }
    }

    private void Publish(Ingress ingress)
    {
        List<IngressLoadBalancerIngress> entries = [.. state.Addresses.Select(address => IPAddress.TryParse(address, out _)
            ? new IngressLoadBalancerIngress { Ip = address } : new IngressLoadBalancerIngress { Hostname = address })];
        if (_refusals.TryGetValue(ingress.Key, out var refusal))
        {
            plan.Warnings.Add((ingress, new(IngressAccessControl.Reason, $"not served: {refusal}. {IngressAccessControl.Remedy}")));

            // An Ingress has no conditions. The error of a port is the only place for a reason in its status.
            entries = [new() { Ports = [RefusedPort(GatewayDemand.HttpPort), RefusedPort(GatewayDemand.HttpsPort)] }];
        }

        var addresses = new IngressLoadBalancerStatus { Ingress = entries.Count == 0 ? null : entries };
        var updated = ingress with { Status = new IngressStatus { LoadBalancer = addresses } };
        plan.Update(updated, ingress.Status?.LoadBalancer ?? new(), addresses);

        static IngressPortStatus RefusedPort(int port) =>
            new() { Port = port, Protocol = "TCP", Error = "mk.dev/" + IngressAccessControl.Reason };
    }
}
