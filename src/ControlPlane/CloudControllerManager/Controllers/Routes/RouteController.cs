using System.Net;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.CloudControllerManager.Logging;
using MiniKube.ControlPlane.CloudControllerManager.Providers;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers;

namespace MiniKube.ControlPlane.CloudControllerManager.Controllers.Routes;

/// <summary>Keeps a route of the cloud's network for the pods of each node, and reports in the node's condition NetworkUnavailable whether
/// it exists. Its only key stands for all routes.</summary>
public sealed class RouteController : KeyedController
{
    private const string All = "routes";
    private const string Condition = "NetworkUnavailable";

    private readonly IRoutes _routes;
    private readonly IReadOnlyList<IPNetwork> _clusterCidrs;
    private readonly TimeSpan _period;
    private readonly ILister<Node> _nodes;

    public RouteController(ControllerContext context, IRoutes routes, IReadOnlyList<IPNetwork> clusterCidrs, TimeSpan period)
        : base(context, "route-controller", workers: 1)
    {
        (_routes, _clusterCidrs, _period) = (routes, clusterCidrs, period);
        var nodes = Watch<Node>();
        _nodes = nodes.Lister;
        nodes.AddHandler(_ => Queue.Add(All), (before, now) => { if (IsChanged(before, now)) Queue.Add(All); }, _ => Queue.Add(All));
    }

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        try
        {
            // Report on the same list: a node that got its CIDR meanwhile has no route yet.
            var nodes = _nodes.List();
            var plan = RoutePlan.For(nodes, await _routes.ListAsync(cancellationToken), _clusterCidrs);
            foreach (var route in plan.Delete) await DeleteAsync(route, cancellationToken);
            var failed = new HashSet<string>(StringComparer.Ordinal);
            foreach (var (route, node) in plan.Create)
                if (!await CreateAsync(route, node, cancellationToken)) failed.Add(node.Name);
            await ForEachAsync(nodes.Where(n => n.PodCidrs.Count > 0),
                node => ReportAsync(node, hasRoutes: !failed.Contains(node.Name), cancellationToken));
        }
        catch (CloudException e)
        {
            Log.RoutesFailed(e.Message);
        }

        EnqueueAfter(All, _period);
    }

    private static bool IsChanged(Node before, Node now) =>
        CloudNode.Of(before) != CloudNode.Of(now) || !before.PodCidrs.SequenceEqual(now.PodCidrs);

    /// <summary>A route that cannot be deleted must not keep new nodes from getting theirs.</summary>
    private async Task DeleteAsync(CloudRoute route, CancellationToken cancellationToken)
    {
        try
        {
            await _routes.DeleteAsync(route, cancellationToken);
            Log.RouteChanged("Deleted", route.Cidr, route.Node);
        }
        catch (CloudException e)
        {
            Log.RoutesFailed($"could not delete route {route.Cidr} of node {route.Node}: {e.Message}");
        }
    }

    private async Task<bool> CreateAsync(CloudRoute route, Node node, CancellationToken cancellationToken)
    {
        try
        {
            await _routes.CreateAsync(route, CloudNode.Of(node), cancellationToken);
            Log.RouteChanged("Created", route.Cidr, route.Node);
            return true;
        }
        catch (CloudException e)
        {
            Events.Event(node, "Warning", "FailedToCreateRoute", $"Could not create route {route.Cidr} for node {node.Name}: {e.Message}");
            return false;
        }
    }

    private Task ReportAsync(Node node, bool hasRoutes, CancellationToken cancellationToken)
    {
        var condition = new NodeCondition
        {
            Type = Condition,
            Status = hasRoutes ? "False" : "True",
            Reason = hasRoutes ? "RouteCreated" : "NoRouteCreated",
            Message = hasRoutes ? "RouteController created a route" : "RouteController failed to create a route",
            LastHeartbeatTime = new Time(Now),
            LastTransitionTime = new Time(Now),
        };
        if (node.Status?.Conditions?.Any(c => c.Type == Condition && c.Status == condition.Status) == true) return Task.CompletedTask;
        var patch = new JsonObject
        {
            ["metadata"] = new JsonObject { ["uid"] = node.Uid },
            ["status"] = new JsonObject { ["conditions"] = new JsonArray(ApiJson.ToDocument(condition)) },
        };
        return Client.Resource<Node>().PatchAsync(null, node.Name, PatchKind.StrategicMerge, patch, "status", cancellationToken);
    }
}
