using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster.Kinds.Local;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Observation;
using MiniKube.Machinery.Cluster.Simulated;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Kinds.Simulated;

/// <summary>Simulated nodes exist only as objects of the API. They are shown like processes, after the host and the console.</summary>
internal sealed class SimulatedMonitor(LocalCluster cluster) : LocalMonitor(cluster)
{
    public override async Task<IReadOnlyList<ProcessStatus>> ReadStatusAsync(TimeSpan sample, CancellationToken cancellationToken)
    {
        var processes = await base.ReadStatusAsync(sample, cancellationToken).ConfigureAwait(false);
        if (!processes[0].IsHealthy) return processes;
        await using var client = Cluster.Connect();
        var nodes = await new SimulatedNodes(client).ListAsync(cancellationToken).ConfigureAwait(false);
        return [.. processes, .. nodes.Select(node => SimulatedNodes.StatusOf(node, hostResponds: true))];
    }

    public override string? ConnectionTarget(string address, int port) => null;

    /// <summary>Unlike the default reader, this one keeps the managed fields, which say when a node was killed.</summary>
    public override IViewSource? Watch(KubeClient? admin, bool includesOtherMachines) =>
        new NodeWatch(new InformerFactory(admin!, NullLoggerFactory.Instance, Cluster.Time, new ObjectReader()));

    private sealed class NodeWatch(InformerFactory informers) : IViewSource
    {
        private readonly ILister<Node> _nodes = informers.For<Node, Node>(SimulatedNodes.Essentials).Lister;

        /// <summary>Views do not wait for the nodes, because the host may be down.</summary>
        public Task FirstReading => Task.CompletedTask;

        public Task RunAsync(CancellationToken cancellationToken) => informers.RunAsync(cancellationToken);

        public ClusterView Extend(ClusterView own)
        {
            var hostResponds = Problems.Responds(own.Processes[0]);
            var nodes = SimulatedNodes.InOrder(_nodes.List());
            var statuses = nodes.Select(node => SimulatedNodes.StatusOf(node, hostResponds));
            return own with { Processes = [.. own.Processes, .. statuses], Nodes = nodes };
        }
    }
}
