using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Observation;

/// <summary>The problems of a simulated cluster.</summary>
public static partial class Problems
{
    private static Problem? Host(IReadOnlyList<ProcessStatus> processes) =>
        Of(processes, ProcessKind.Host).FindAll(IsDown) is [_, ..] down
            ? new Problem("The host does not respond", "Everything: it contains the control plane, and simulates the nodes.",
                "The data is on disk.", Repair(down))
            { Id = "host", Since = CausedAt(down), IsOutage = true }
            : null;

    private static IEnumerable<Problem> DeadNodes(IReadOnlyList<ProcessStatus> processes) =>
        Of(processes, ProcessKind.SimulatedNode).Where(IsEnded).Select(node => new Problem($"{node.Process.Name} is dead",
            "No pod of it starts, changes or ends. It is NotReady after 50 seconds, and after 5 more minutes its pods are evicted.",
            "The control plane, and the other nodes.", Repair([node]))
        { Id = $"node/{node.Process.Name}", IsOutage = true });
}
