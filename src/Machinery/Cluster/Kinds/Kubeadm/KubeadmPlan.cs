using MiniKube.Machinery.Cluster.Kinds.Local;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Kinds.Kubeadm;

/// <summary>The n-th process of each kind is a static pod of the n-th node of the control plane.</summary>
internal sealed class KubeadmPlan(ClusterSpec spec) : LocalPlan(spec)
{
    public override IReadOnlyList<string> PackageConditions => ["kubeadm"];

    public override IEnumerable<string> KubeletFlags(int node, ClusterPaths paths) => [$"--pod-manifest-path={paths.Manifests(node)}"];

    protected override ProcessSpec Place(int n, ProcessSpec process) => process with
    {
        StaticPod = new StaticPod(ClusterNetwork.ControlPlaneNode(n), StaticPodManifest.NameOf(process.Kind)),
        NetworkNamespace = ClusterNetwork.NodeNamespace(ClusterNetwork.ControlPlaneNode(n)),
    };
}
