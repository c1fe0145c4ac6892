using MiniKube.Machinery.Cluster.Faults;
using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Observation;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster;

/// <summary>One way to run a cluster. It has no state, and there is one instance of each: see <see cref="ClusterKinds"/>. All that
/// differs between kinds is in one of its six parts, so other code need not ask which kind it has.</summary>
public interface IClusterKind
{
    /// <summary>One word in lower case, such as <c>compose</c>.</summary>
    string Name { get; }

    /// <summary>What a user types to create such a cluster.</summary>
    string StartCommand { get; }

    ClusterFeatures Features { get; }

    /// <summary>Whether only root can start, stop and signal its processes.</summary>
    bool NeedsRoot { get; }

    /// <summary>The command whose flags change the settings of such a cluster.</summary>
    internal string SettingsCommand => "mk up";

    /// <summary>Whether a spec has the settings that mark this kind.</summary>
    internal bool Matches(ClusterSpec spec);

    internal IClusterTopology TopologyOf(ClusterSpec spec);

    internal IClusterPlan PlanOf(ClusterSpec spec);

    internal IClusterLifecycle Lifecycle { get; }

    /// <exception cref="ClusterException">The kind lacks <see cref="ClusterFeatures.RealNodes"/>.</exception>
    internal INodeProvider NodesOf(LocalCluster cluster);

    internal IFaultProvider FaultsOf(LocalCluster cluster);

    internal IClusterMonitor MonitorOf(LocalCluster cluster);
}
