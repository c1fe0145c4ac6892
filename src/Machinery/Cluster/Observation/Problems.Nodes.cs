using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Observation;

/// <summary>The problems that only the Nodes show.</summary>
public static partial class Problems
{
    private const int MaxNodesInTitle = 3;

    /// <summary>Leaves out the nodes whose kubelet is down: they have a problem of their own, and their conditions are old.</summary>
    internal static IEnumerable<Problem> OfNodes(ClusterView view)
    {
        var down = view.Processes.Where(p => p.Process.Kind == ProcessKind.Kubelet && IsDown(p)).Select(p => p.Process.Name).ToHashSet();
        var strained =
            from node in view.Nodes
            where !down.Contains($"kubelet-{node.Name}")
            from strain in NodeStrain.Of(node)
            orderby node.Name
            group node by strain into nodes
            select new Problem(Title([.. nodes.Select(n => n.Name)], nodes.Key), nodes.Key.Effect,
                "The control plane, and the other nodes.", "")
            {
                Id = "node " + nodes.Key.Text,
                IsOutage = true,
                RepairElsewhere = nodes.Key.Remedy,
                Since = nodes.Min(nodes.Key.SinceOn) ?? default,
            };
        return strained.Concat(view.Machines.Where(m => m is { LacksNode: true, IsDown: false }).Select(m =>
            new Problem($"{m.Name} has no Node", "It gets no pods, and no traffic of other machines.", "The other machines.", "")
            { Id = "no node " + m.Name, IsOutage = true, RepairElsewhere = $"on {m.Name}: sudo mk up" }));
    }

    private static string Title(List<string> nodes, NodeStrain strain) => nodes is [var only] ? $"{only} {strain.Text}"
        : $"Each of {nodes.Count} nodes {strain.Text}: {string.Join(", ", nodes.Take(MaxNodesInTitle))}"
            + (nodes.Count > MaxNodesInTitle ? ", …" : "");
}
