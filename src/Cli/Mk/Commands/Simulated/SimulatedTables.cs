using MiniKube.Cli.Mk.Printing;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cli.Mk.Commands.Simulated;

/// <summary>What <c>mk status</c> adds for a simulated cluster.</summary>
internal static class SimulatedTables
{
    /// <summary>Beyond this number, only the nodes that are not healthy are listed.</summary>
    private const int MaxHealthyNodes = 10;

    public static string Text(ClusterPaths paths, IReadOnlyList<ProcessStatus> all)
    {
        var parts = all.First(p => p.Process.Kind == ProcessKind.Host).Process.Components;
        var text = $"\nThis is the simulated cluster in {paths.Root}.\n"
            + $"The host contains the {string.Join(", the ", parts.SkipLast(1))} and the {parts[^1]}, and simulates the nodes.\n";
        var nodes = all.Where(p => p.Process.Kind == ProcessKind.SimulatedNode).ToList();
        if (nodes.Count == 0) return text;
        var shown = nodes.Where((node, i) => i < MaxHealthyNodes || !node.IsHealthy)
            .Select(node => new[] { node.Process.Name, node.Role, node.IsHealthy ? "ok" : Installation.Hint(node.Reason) });
        return $"{text}\n{TextTable.Format(["NODE", "STATUS", "HEALTH"], shown)}"
            + $"{nodes.Count(n => n.IsHealthy)} of {nodes.Count} simulated nodes are healthy. No container runs.\n";
    }
}
