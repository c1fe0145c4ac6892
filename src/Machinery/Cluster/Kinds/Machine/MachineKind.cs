using MiniKube.Machinery.Cluster.Faults;
using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Observation;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Kinds.Machine;

/// <summary>One of several machines. It is one node, and perhaps a part of the control plane.</summary>
internal sealed class MachineKind : IClusterKind
{
    public string Name => "machine";

    public string StartCommand => "mk init";

    public ClusterFeatures Features => ClusterFeatures.RealNodes | ClusterFeatures.Faults | ClusterFeatures.StoreMembers
        | ClusterFeatures.Backups | ClusterFeatures.NodeShell | ClusterFeatures.Machines | ClusterFeatures.Teardown
        | ClusterFeatures.KubeconfigExport;

    public bool NeedsRoot => true;

    public string SettingsCommand => StartCommand;

    public IClusterLifecycle Lifecycle { get; } = new MachineLifecycle();

    public bool Matches(ClusterSpec spec) => spec.Machine is not null;

    public IClusterTopology TopologyOf(ClusterSpec spec) => new MachineTopology(spec, spec.Machine!);

    public IClusterPlan PlanOf(ClusterSpec spec) => new MachinePlan(spec, spec.Machine!);

    public INodeProvider NodesOf(LocalCluster cluster) => new MachineNodes(cluster);

    public IFaultProvider FaultsOf(LocalCluster cluster) => new MachineFaults(cluster);

    public IClusterMonitor MonitorOf(LocalCluster cluster) => new MachineMonitor(cluster);
}
