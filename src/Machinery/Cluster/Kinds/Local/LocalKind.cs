using MiniKube.Machinery.Cluster.Faults;
using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Observation;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Kinds.Local;

/// <summary>Every component is a process of this machine, and every node is a set of namespaces.</summary>
internal sealed class LocalKind : IClusterKind
{
    public string Name => "local";

    public string StartCommand => "mk up";

    public ClusterFeatures Features => ClusterFeatures.RealNodes | ClusterFeatures.Faults | ClusterFeatures.StoreMembers
        | ClusterFeatures.Backups | ClusterFeatures.NodeShell | ClusterFeatures.Traces | ClusterFeatures.Drills
        | ClusterFeatures.Mysteries | ClusterFeatures.Teardown;

    public bool NeedsRoot => true;

    public IClusterLifecycle Lifecycle { get; } = new LocalLifecycle();

    public bool Matches(ClusterSpec spec) => true;

    public IClusterTopology TopologyOf(ClusterSpec spec) => new LocalTopology(spec);

    public IClusterPlan PlanOf(ClusterSpec spec) => new LocalPlan(spec);

    public INodeProvider NodesOf(LocalCluster cluster) => new LocalNodes(cluster);

    public IFaultProvider FaultsOf(LocalCluster cluster) => new LocalFaults(cluster);

    public IClusterMonitor MonitorOf(LocalCluster cluster) => new LocalMonitor(cluster);
}
