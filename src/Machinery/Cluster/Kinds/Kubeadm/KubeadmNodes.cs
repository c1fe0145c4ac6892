using MiniKube.Machinery.Cluster.Kinds.Local;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Machinery.Cluster.Kinds.Kubeadm;

/// <summary>Local nodes, each with a folder for the manifests of static pods.</summary>
internal sealed class KubeadmNodes(LocalCluster cluster) : LocalNodes(cluster)
{
    public override Task ConfigureAsync(int node, Func<int?, Task> write, Progress progress)
    {
        Directory.CreateDirectory(Cluster.Paths.Manifests(node));
        return base.ConfigureAsync(node, write, progress);
    }
}
