using MiniKube.Machinery.Cluster.Faults;
using MiniKube.Machinery.Cluster.Kinds.Local;
using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Observation;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Kinds.Compose;

/// <summary>The processes of a local cluster, in containers that Docker owns.</summary>
internal sealed class ComposeKind : IClusterKind
{
    public string Name => "compose";

    public string StartCommand => "docker compose up";

    public ClusterFeatures Features => ClusterFeatures.RealNodes | ClusterFeatures.Faults | ClusterFeatures.StoreMembers
        | ClusterFeatures.Backups | ClusterFeatures.Traces | ClusterFeatures.Drills;

    public bool NeedsRoot => true;

    public IClusterLifecycle Lifecycle { get; } = new ComposeLifecycle();

    public bool Matches(ClusterSpec spec) => spec.HasContainers;

    public IClusterTopology TopologyOf(ClusterSpec spec) => new ComposeTopology(spec);

    public IClusterPlan PlanOf(ClusterSpec spec) => new ComposePlan(spec);

    public INodeProvider NodesOf(LocalCluster cluster) => new ComposeNodes(cluster);

    public IFaultProvider FaultsOf(LocalCluster cluster) => new ComposeFaults(cluster);

    public IClusterMonitor MonitorOf(LocalCluster cluster) => new LocalMonitor(cluster);
}
