using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Cli.Mk.Kinds;

/// <summary>Nodes are objects of the API, without processes.</summary>
internal sealed class SimulatedTargets : LocalTargets
{
    public override IEnumerable<string> NodeNames(ClusterSpec spec, string verb) =>
        Enumerable.Range(1, verb is "pause" or "resume" ? 0 : spec.Nodes).Select(n => $"node-{n}");

    public override string[] NodesWithoutProcesses(LocalCluster cluster, IEnumerable<string> names) =>
        [.. names.Except(cluster.Processes.Select(p => p.Name), StringComparer.Ordinal)];
}
