using System.Net;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using KubeNode = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Node.Proxy.PodNetwork;

/// <summary>One way to another node's pods.</summary>
public sealed record Route(string Destination, string Gateway, bool UsesTunnel = false);

/// <summary>The difference between the routes a node should have and those it has. Pure.</summary>
public sealed record RoutePlan(IReadOnlyList<Route> Replace, IReadOnlyList<Route> Delete)
{
    /// <summary>Every other node's pod CIDRs lead to its InternalIP of the same family; a node without either is passed over.</summary>
    public static IReadOnlyList<Route> Wanted(IEnumerable<KubeNode> nodes, string self, IpFamily family) =>
        [.. from node in nodes
            where node.Name != self && !node.IsBeingDeleted
            let gateway = family.First(node.InternalIPs)
            where gateway is not null
            from cidr in PodCidrs(node, family)
            orderby cidr
            select new Route(cidr, gateway)];

    public static RoutePlan Between(IReadOnlyList<Route> wanted, IReadOnlyList<Route> present) => new(
        [.. wanted.Except(present)],
        [.. present.Where(p => wanted.All(w => w.Destination != p.Destination))]);

    /// <summary>The networks that a node gives its pods, as the kernel's tools print them.</summary>
    public static IReadOnlyList<string> PodCidrs(KubeNode? node, IpFamily family) => [.. (node?.PodCidrs ?? [])
        .Select(cidr => IPNetwork.TryParse(cidr, out var network) && IpFamily.Of(network) == family ? network.ToString() : null)
        .OfType<string>()];
}
