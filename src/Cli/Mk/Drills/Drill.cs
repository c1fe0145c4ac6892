using MiniKube.Machinery.Cluster.Faults;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.Drills;

/// <summary>A failure to learn from: what is broken, what should happen, and the steps. The cluster is healthy and under load when it
/// begins. What the steps leave broken is repaired afterwards.</summary>
/// <param name="Name">As in <c>mk drill run NAME</c>.</param>
/// <param name="Expected">What should happen, in two or three sentences.</param>
public sealed record Drill(string Name, string Title, string Expected, Func<DrillRun, Task> RunAsync)
{
    /// <summary>How many clients watch the objects that the load writes.</summary>
    public int Watches { get; init; } = 5;

    /// <summary>The kind of process of which the cluster must have several, because another one has to take over.</summary>
    public ProcessKind? NeedsSeveral { get; init; }

    /// <summary>Whether it needs a machine that can slow down a disk.</summary>
    public bool SlowsDisk { get; init; }

    /// <summary>Why the drill cannot run on this cluster and its machine; null if it can.</summary>
    public string? Obstacle(LocalCluster cluster) => Obstacle(cluster.Processes.Select(p => p.Spec))
        ?? (SlowsDisk && cluster.Faults.FindSlowDiskObstacle() is { } reason ? $"drill \"{Name}\" cannot run here: {reason}" : null);

    /// <summary>Why the drill cannot run on a cluster with these processes; null if it can.</summary>
    public string? Obstacle(IEnumerable<ProcessSpec> processes) =>
        NeedsSeveral is { } kind && processes.Where(p => p.Kind == kind).ToList() is [var only]
            ? $"drill \"{Name}\" needs a larger cluster: nothing can take over from {only.Name}"
            : null;
}
