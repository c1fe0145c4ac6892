using System.Net;
using MiniKube.ControlPlane.CloudControllerManager.Providers;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.CloudControllerManager.Controllers.Routes;

/// <summary>Which routes the cloud is missing, and which lead nowhere. Pure. Routes outside the cluster CIDR belong to others.</summary>
/// <param name="Create">Each with the node that it leads to.</param>
public sealed record RoutePlan(IReadOnlyList<(CloudRoute Route, Node Node)> Create, IReadOnlyList<CloudRoute> Delete)
{
    public static RoutePlan For(IEnumerable<Node> nodes, IReadOnlyCollection<CloudRoute> routes, params IReadOnlyList<IPNetwork> clusterCidrs)
    {
        // Pods still run on a node that is being deleted, until its finalizers are removed.
        var wanted = nodes.SelectMany(n => n.PodCidrs.Select(c => (Route: new CloudRoute(n.Name, c), Node: n))).ToList();
        var (existing, kept) = (routes.ToHashSet(), wanted.Select(w => w.Route).ToHashSet());
        return new RoutePlan(
            [.. wanted.Where(w => !existing.Contains(w.Route))],
            [.. routes.Where(r => !kept.Contains(r) && clusterCidrs.Any(c => IsWithin(r, c)))]);
    }

    private static bool IsWithin(CloudRoute route, IPNetwork clusterCidr) =>
        IPNetwork.TryParse(route.Cidr, out var network) && clusterCidr.Contains(network.BaseAddress);
}
