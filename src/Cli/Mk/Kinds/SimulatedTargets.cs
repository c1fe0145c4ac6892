using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Planning;

namespace MiniKube.Cli.Mk.Kinds;

/// <summary>Nodes are objects of the API, without processes.</summary>
internal sealed class SimulatedTargets : LocalTargets
{
    public override IEnumerable<string> NodeNames(ClusterPlan plan, string verb) =>
        Enumerable.Range(1, verb is "pause" or "resume" ? 0 : plan.Spec.Nodes).Select(n => $"node-{n}");

    public override string[] NodesWithoutProcesses(LocalCluster cluster, IEnumerable<string> names) =>
        [.. names.Except(cluster.Processes.Select(p => p.Name), StringComparer.Ordinal)];
}
