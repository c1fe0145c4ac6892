namespace MiniKube.Machinery.Cluster.Kinds;

/// <summary>A local cluster whose control plane consists of static pods on nodes of its own.</summary>
internal sealed class KubeadmKind : IClusterKind
{
    public string Name => "kubeadm";

    public string StartCommand => "mk up --layout kubeadm";

    public ClusterFeatures Features => ClusterKinds.Local.Features;

    public bool NeedsRoot => true;
}
