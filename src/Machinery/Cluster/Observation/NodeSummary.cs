using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Observation;

/// <summary>Shortens what is said about the simulated nodes of a cluster that has too many to list them.</summary>
public static class NodeSummary
{
    /// <summary>As many nodes as fit on a screen. The console has the same limit.</summary>
    public const int MaxListed = 20;

    private const int MaxNames = 3;

    public static bool IsNode(ProcessStatus status) => status.Process.Kind == ProcessKind.SimulatedNode;

    public static bool IsNeeded(IEnumerable<ProcessStatus> processes) => processes.Where(IsNode).Skip(MaxListed).Any();

    /// <summary>The first names, as in <c>node-1, node-2, node-3 and 7 more</c>.</summary>
    public static string Names(IReadOnlyList<ProcessStatus> nodes) =>
        string.Join(", ", nodes.Take(MaxNames).Select(n => n.Process.Name))
        + (nodes.Count > MaxNames ? $" and {nodes.Count - MaxNames} more" : "");

    /// <summary>One entry for all nodes to which the same has happened.</summary>
    /// <param name="changes">Each begins with the name of its node.</param>
    internal static IEnumerable<Change> Combine(IEnumerable<Change> changes) => changes
        .GroupBy(c => (c.Kind, What: c.Text[c.Process.Length..]), (_, same) => (First: same.First(), Others: same.Count() - 1))
        .Select(g => g.Others == 0
            ? g.First
            : g.First with { Process = "", Text = $"{g.First.Text} (and {g.Others} more node{(g.Others == 1 ? "" : "s")})" });
}
