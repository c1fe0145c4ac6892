using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Tracing;

namespace MiniKube.ControlPlane.Scheduler.Cycle;

/// <summary>Explains the search for a node in a trace: which nodes lost, and why.</summary>
internal static class SearchSteps
{
    public static void Filtered(this TraceStep step, PodInfo pod, IReadOnlyList<NodeInfo> feasible, FilterDiagnosis diagnosis)
    {
        var nodes = diagnosis.Snapshot.Nodes;
        step.With(r => r with { Text = $"Filters the nodes: {feasible.Count} of {nodes.Count} can run Pod {pod.Name}." });
        step.Note(nodes.Except(feasible).Select(node => (node.Name, Status: diagnosis.For(node.Name)))
            .Where(n => n.Status.Reasons.Count > 0)
            .Select(n => $"{n.Name}: {n.Status.Message}{(n.Status.Plugin.Length > 0 ? $" ({n.Status.Plugin})" : "")}"));
        if (feasible.Count == 0) step.Fail(diagnosis.Describe());
        if (feasible.Count == 1) step.Note($"{feasible[0].Name} is the only candidate, so it needs no score");
    }

    /// <param name="points">For each plugin, its weighted score of each node.</param>
    public static void Scored(this TraceStep step, IReadOnlyList<NodeInfo> nodes, int best, long[] totals,
        List<(string Plugin, long[] Points)> points)
    {
        step.With(r => r with { Text = $"Scores {nodes.Count} nodes: {nodes[best].Name} wins with {totals[best]} points." });
        step.Note(Enumerable.Range(0, nodes.Count).Where(i => i != best).OrderByDescending(i => totals[i])
            .Select(i => $"{nodes[i].Name}: {totals[i]} points, {(totals[i] == totals[best] ? "lost the random draw" : Behind(i))}"));

        string Behind(int i) => "behind in " + string.Join(", ",
            points.Where(p => p.Points[i] < p.Points[best]).Select(p => $"{p.Plugin} ({p.Points[i]} against {p.Points[best]})"));
    }
}
