using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Observation;

/// <summary>The problems of a simulated cluster.</summary>
public static partial class Problems
{
    private const int MaxNodesInCommand = 5;
    private const string WithoutDeadNodes = "The control plane, and the other nodes.";

    /// <summary>As <see cref="Find"/>, but all dead simulated nodes are one problem.</summary>
    internal static IReadOnlyList<Problem> Summarize(IReadOnlyList<ProcessStatus> processes) =>
        [.. Find([.. processes.Where(p => !NodeSummary.IsNode(p))]), .. AllDeadNodes(processes)];

    private static IEnumerable<Problem> AllDeadNodes(IReadOnlyList<ProcessStatus> processes)
    {
        var dead = Of(processes, ProcessKind.SimulatedNode).FindAll(IsEnded);
        if (dead.Count <= 1) return DeadNodes(dead).Select(one => one with { Id = "nodes" });
        var areFew = dead.Count <= MaxNodesInCommand;
        var problem = new Problem($"{dead.Count} nodes are dead: {NodeSummary.Names(dead)}",
            "No pod of them starts, changes or ends. They are NotReady after 50 seconds, and after 5 more minutes evictions begin.",
            WithoutDeadNodes, areFew ? Repair(dead) : "")
        { Id = "nodes", Since = dead.Min(node => node.StateSince) ?? default, IsOutage = true, RepairElsewhere = areFew ? "" : "mk up" };
        return [problem];
    }

    private static Problem? Host(IReadOnlyList<ProcessStatus> processes) =>
        Of(processes, ProcessKind.Host).FindAll(IsDown) is [_, ..] down
            ? new Problem("The host does not respond", "Everything: it contains the control plane, and simulates the nodes.",
                "The data is on disk.", Repair(down))
            { Id = "host", Since = CausedAt(down), IsOutage = true }
            : null;

    private static IEnumerable<Problem> DeadNodes(IReadOnlyList<ProcessStatus> processes) =>
        Of(processes, ProcessKind.SimulatedNode).Where(IsEnded).Select(node => new Problem($"{node.Process.Name} is dead",
            "No pod of it starts, changes or ends. It is NotReady after 50 seconds, and after 5 more minutes its pods are evicted.",
            WithoutDeadNodes, Repair([node]))
        { Id = $"node/{node.Process.Name}", Since = CausedAt([node]), IsOutage = true });
}
