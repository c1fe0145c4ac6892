using MiniKube.ControlPlane.Scheduler.Framework;

namespace MiniKube.ControlPlane.Scheduler.Cycle;

/// <summary>The result of the search for a node: the node, the reason why there is none, or an error.</summary>
/// <param name="Evaluated">The number of nodes that were evaluated.</param>
public sealed record NodeChoice(string? Node, FilterDiagnosis? Diagnosis, PluginStatus? Fault, int Evaluated = 0, int Feasible = 0)
{
    /// <summary>The nodes that can run the pod.</summary>
    internal IReadOnlyList<NodeInfo> Candidates { get; init; } = [];

    /// <summary>The points of each candidate. Empty if there was only one.</summary>
    internal IReadOnlyList<long> Totals { get; init; } = [];
}
