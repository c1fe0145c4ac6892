using MiniKube.Machinery.Cluster.Planning;

namespace MiniKube.Machinery.Cluster.Model;

/// <summary>One way to run a cluster. All that differs between kinds is in one of these parts, so other code need not ask which kind it
/// has. The kinds are defined in the folder <c>Kinds</c>, and <c>mk</c> derives from this record to add its own parts.</summary>
public record ClusterKind
{
    /// <summary>One word in lower case, such as <c>compose</c>.</summary>
    public required string Name { get; init; }

    /// <summary>What a user types to create such a cluster.</summary>
    public required string StartCommand { get; init; }

    /// <summary>The command whose flags change the settings of such a cluster.</summary>
    public string SettingsCommand { get; init; } = "mk up";

    public required ClusterFeatures Features { get; init; }

    /// <summary>Whether only root can start, stop and signal its processes.</summary>
    public bool NeedsRoot { get; init; } = true;

    /// <summary>Whether a spec has the settings that mark this kind.</summary>
    public required Func<ClusterSpec, bool> Matches { get; init; }

    /// <summary>Does not validate the spec.</summary>
    public required Func<ClusterSpec, ClusterPlan> PlanOf { get; init; }

    public required IClusterLifecycle Lifecycle { get; init; }

    /// <summary>Throws <see cref="ClusterException"/> if the kind lacks <see cref="ClusterFeatures.RealNodes"/>.</summary>
    public required Func<LocalCluster, INodeProvider> NodesOf { get; init; }

    public required Func<LocalCluster, IFaultProvider> FaultsOf { get; init; }

    public required Func<LocalCluster, IClusterMonitor> MonitorOf { get; init; }

    /// <summary>Whether the kind has all of the features.</summary>
    public bool Has(ClusterFeatures features) => Features.HasFlag(features);
}
