using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Cluster.Observation;

namespace MiniKube.Cli.Mk.Doctor.Checks;

/// <summary>Whether every node has its Node, and takes pods.</summary>
internal static class NodeChecks
{
    /// <summary>A kubelet registers only when it starts, and <c>mk up</c> restarts one that has no Node.</summary>
    public static IEnumerable<Finding> AreRegistered(Facts facts) => facts.NodesWithoutObject.Select(node =>
        new Finding(Severity.Error, $"the Node {node} was deleted, or has not registered yet",
            "It gets no pods, and the other nodes have no route to it.",
            $"{facts.On(node)}sudo mk up" + (facts.Machines.Count > 1 ? "; to remove the machine, then run `sudo mk leave` there" : ""))
        { IsBlocking = true });

    public static IEnumerable<Finding> TakePods(Facts facts) =>
        from node in facts.Objects!.Nodes
        from strain in NodeStrain.Of(node)
        select new Finding(Severity.Error, $"the node {node.Name} {strain.Text}", strain.Effect, facts.On(node.Name) + strain.Remedy)
        { IsSymptom = facts.Machines.Any(m => m.Name == node.Name && m.IsDown) };
}
