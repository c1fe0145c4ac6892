using MiniKube.Machinery.Cluster.Faults;
using MiniKube.Machinery.Cluster.Kinds.Local;
using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Observation;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Kinds.Kubeadm;

/// <summary>A local cluster whose control plane consists of static pods on nodes of its own.</summary>
internal sealed class KubeadmKind : IClusterKind
{
    public string Name => "kubeadm";

    public string StartCommand => "mk up --layout kubeadm";

    public ClusterFeatures Features => ClusterKinds.Local.Features;

    public bool NeedsRoot => true;

    public IClusterLifecycle Lifecycle { get; } = new LocalLifecycle();

    public bool Matches(ClusterSpec spec) => spec.HasStaticPods;

    public IClusterTopology TopologyOf(ClusterSpec spec) => new KubeadmTopology(spec);

    public IClusterPlan PlanOf(ClusterSpec spec) => new KubeadmPlan(spec);

    public INodeProvider NodesOf(LocalCluster cluster) => new KubeadmNodes(cluster);

    public IFaultProvider FaultsOf(LocalCluster cluster) => new LocalFaults(cluster);

    public IClusterMonitor MonitorOf(LocalCluster cluster) => new LocalMonitor(cluster);
}
