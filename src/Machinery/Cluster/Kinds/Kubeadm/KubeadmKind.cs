using MiniKube.Machinery.Cluster.Kinds.Local;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Machinery.Cluster.Kinds.Kubeadm;

/// <summary>A local cluster whose control plane consists of static pods on nodes of its own.</summary>
public static class KubeadmKind
{
    public static ClusterKind Definition { get; } = LocalKind.Definition with
    {
        Name = "kubeadm",
        StartCommand = "mk up --layout kubeadm",
        Matches = spec => spec.HasStaticPods,
        PlanOf = spec => new KubeadmPlan(spec),
        NodesOf = cluster => new KubeadmNodes(cluster),
    };
}
