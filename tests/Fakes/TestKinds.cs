using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Kinds.Compose;
using MiniKube.Machinery.Cluster.Kinds.Kubeadm;
using MiniKube.Machinery.Cluster.Kinds.Local;
using MiniKube.Machinery.Cluster.Kinds.Machine;
using MiniKube.Machinery.Cluster.Kinds.Simulated;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Planning;

namespace MiniKube.Fakes;

/// <summary>The kinds of cluster, without the parts that <c>mk</c> adds.</summary>
public static class TestKinds
{
    public static KindTable Table { get; } =
        new(LocalKind.Definition, KubeadmKind.Definition, ComposeKind.Definition, MachineKind.Definition, SimulatedKind.Definition);

    public static LocalCluster Cluster(ClusterSpec spec, ClusterPaths paths, TimeProvider time) => new(Table.Of(spec), spec, paths, time);

    extension(ClusterSpec spec)
    {
        public ClusterPlan Plan => Table.PlanOf(spec);
    }
}
