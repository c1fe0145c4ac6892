using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Observation;

/// <summary>Follows the conditions of the Nodes, for a cluster whose processes are all in the state folder.</summary>
internal sealed class NodeWatch(InformerFactory informers) : IViewSource
{
    private readonly ILister<Node> _nodes = informers.For<Node, Node>(NodeStrain.Essentials).Lister;

    /// <summary>Views do not wait for the nodes, because the API may be down.</summary>
    public Task FirstReading => Task.CompletedTask;

    public Task RunAsync(CancellationToken cancellationToken) => informers.RunAsync(cancellationToken);

    public ClusterView Extend(ClusterView own) => own with { Nodes = [.. _nodes.List()] };
}
