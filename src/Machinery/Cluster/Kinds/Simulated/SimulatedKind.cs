using MiniKube.Machinery.Cluster.Faults;
using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Observation;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Kinds.Simulated;

/// <summary>One unprivileged process contains the control plane and simulates the nodes.</summary>
internal sealed class SimulatedKind : IClusterKind
{
    public string Name => "simulated";

    public string StartCommand => "mk up --simulated";

    public ClusterFeatures Features => ClusterFeatures.Teardown | ClusterFeatures.ClientFaults | ClusterFeatures.KubeconfigExport;

    public bool NeedsRoot => false;

    public IClusterLifecycle Lifecycle { get; } = new SimulatedLifecycle();

    public bool Matches(ClusterSpec spec) => spec.Simulation is not null;

    public IClusterTopology TopologyOf(ClusterSpec spec) => new SimulatedTopology(spec, spec.Simulation!);

    public IClusterPlan PlanOf(ClusterSpec spec) => new SimulatedPlan(spec, spec.Simulation!);

    public INodeProvider NodesOf(LocalCluster cluster) => throw new ClusterException("a simulated cluster has no real nodes");

    public IFaultProvider FaultsOf(LocalCluster cluster) => new SimulatedFaults();

    public IClusterMonitor MonitorOf(LocalCluster cluster) => new SimulatedMonitor(cluster);
}
