using System.Net;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Node.Proxy.Services;

namespace MiniKube.Node.Proxy.LoadBalancers;

/// <summary>The load balancer addresses for which this node answers on its own network, as if they were its own. Pure.</summary>
public static class AnsweredAddresses
{
    /// <param name="networks">The networks of addresses that no other device answers for.</param>
    public static IReadOnlyList<string> Of(IEnumerable<ServicePortState> ports, IReadOnlyList<IPNetwork> networks) =>
    [
        .. ports.Where(p => p.LoadBalancerIPs.Count > 0 && TakesTraffic(p))
            .SelectMany(p => p.LoadBalancerIPs)
            .Where(ip => networks.Any(n => n.Contains(IPAddress.Parse(ip))))
            .Distinct(StringComparer.Ordinal)
            .Order(StringComparer.Ordinal),
    ];

    /// <summary>The addresses of <see cref="Of"/> that this node offers to take where only one node answers. With <c>Local</c>, a node
    /// whose pods are terminating leaves an address to those with ready pods, and serves the clients until one has taken it.</summary>
    public static IReadOnlyList<string> Offered(IEnumerable<ServicePortState> ports, IReadOnlyList<IPNetwork> networks) =>
        Of(ports.Where(p => !p.ExternalLocal || p.Endpoints.Any(e => e.Ready && e.IsLocal) || !p.Endpoints.Any(e => e.Ready)), networks);

    /// <summary>Refuses what is not for a port of a Service. Otherwise it would reach the node's own servers and the node ports of other
    /// Services. Pings are answered. The rules name networks, so they do not change when an address is added or removed.</summary>
    public static void AddRules(RuleSet rules, IEnumerable<IPNetwork> networks)
    {
        foreach (var network in networks.Select(IpFamily.Text))
        {
            // ACCEPT ends the table, so the rules of host ports are not reached either.
            rules.Nat.Prepend("KUBE-NODEPORTS", new Rule { Destination = network, Comment = "not a node address", Target = "ACCEPT" });
            foreach (var protocol in (string[])["tcp", "udp", "sctp"])
                rules.Filter.Add("KUBE-EXTERNAL-SERVICES", new Rule
                {
                    Destination = network,
                    Protocol = protocol,
                    Comment = "not a port of the load balancer",
                    Match = "-m addrtype --dst-type LOCAL",
                    Target = rules.Reject,
                });
        }
    }

    /// <summary>With <c>externalTrafficPolicy: Local</c>, clients should find a node that has pods of the Service. If there are none, every
    /// node refuses them, which is better than no answer.</summary>
    private static bool TakesTraffic(ServicePortState port)
    {
        var selection = EndpointSelection.For(port);
        return !port.ExternalLocal || selection.Local.Count > 0 || !selection.HasAny;
    }
}
