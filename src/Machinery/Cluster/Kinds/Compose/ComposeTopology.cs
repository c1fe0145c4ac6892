using MiniKube.Machinery.Cluster.Kinds.Local;

namespace MiniKube.Machinery.Cluster.Kinds.Compose;

/// <summary>The addresses of a local cluster, in the network of <c>docker-compose.yml</c>.</summary>
internal sealed class ComposeTopology(ClusterSpec spec) : LocalTopology(spec)
{
    public override NodeNetwork Network => new(Spec.ContainerNetwork!);
}
