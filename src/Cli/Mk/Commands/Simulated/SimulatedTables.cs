using MiniKube.Cli.Mk.Printing;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Observation;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cli.Mk.Commands.Simulated;

/// <summary>What <c>mk status</c> adds for a simulated cluster.</summary>
internal static class SimulatedTables
{
    /// <summary>A summary names this many of the nodes that are not healthy.</summary>
    private const int MaxUnhealthy = 5;

    /// <param name="allNodes">Whether to list the nodes even if they do not fit on a screen.</param>
    public static string Text(ClusterPaths paths, IReadOnlyList<ProcessStatus> all, bool allNodes)
    {
        var parts = all.First(p => p.Process.Kind == ProcessKind.Host).Process.Components;
        var text = $"\nThis is the simulated cluster in {paths.Root}.\n"
            + $"The host contains the {string.Join(", the ", parts.SkipLast(1))} and the {parts[^1]}, and simulates the nodes.\n";
        var nodes = all.Where(NodeSummary.IsNode).ToList();
        if (nodes.Count == 0) return text;
        var total = $"{nodes.Count(n => n.IsHealthy)} of {nodes.Count} simulated nodes are healthy. No container runs.\n";
        if (allNodes || !NodeSummary.IsNeeded(nodes)) return $"{text}\n{List(nodes)}{total}";
        var hint = Installation.Hint($"To list them all, run `mk status{SimulatedHints.StateFlag(paths)} --all-nodes`.");
        return $"{text}\n{Counts(nodes)}{Unhealthy([.. nodes.Where(n => !n.IsHealthy)])}{total}{hint}\n";
    }

    private static string List(IEnumerable<ProcessStatus> nodes) => TextTable.Format(["NODE", "STATUS", "HEALTH"],
        nodes.Select(node => new[] { node.Process.Name, node.Role, node.IsHealthy ? "ok" : Installation.Hint(node.Reason) }));

    private static string Counts(List<ProcessStatus> nodes) => TextTable.Format(["NODES", "STATUS", "HEALTH"],
        nodes.CountBy(node => (Status: node.Role, Health: node.IsHealthy ? "ok" : node.State == "running" ? node.Reason : "dead"))
            .OrderByDescending(same => same.Value).Select(same => new[] { $"{same.Value}", same.Key.Status, same.Key.Health }));

    private static string Unhealthy(List<ProcessStatus> nodes) => nodes.Count == 0 ? ""
        : $"\n{List(nodes.Take(MaxUnhealthy))}{(nodes.Count > MaxUnhealthy ? $"and {nodes.Count - MaxUnhealthy} more\n" : "")}\n";
}
