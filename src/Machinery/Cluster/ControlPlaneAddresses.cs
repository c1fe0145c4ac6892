namespace MiniKube.Machinery.Cluster;

/// <summary>Where the processes of the control plane listen. On one machine they differ by port. In the layout of kubeadm, process
/// <c>n</c> of each kind is on control-plane node <c>n</c>, and has the usual port.</summary>
public sealed class ControlPlaneAddresses(ClusterSpec spec)
{
    public string Host(int n) => spec.HasStaticPods ? spec.Network.NodeIp(ClusterNetwork.ControlPlaneNode(n)) : "127.0.0.1";

    /// <param name="usual">The port of the first process of the kind.</param>
    public int Port(int usual, int n) => spec.HasStaticPods ? usual : usual + (10 * (n - 1));

    public string Store(int n) => $"https://{Host(n)}:{Port(2379, n)}";

    public string StorePeer(int n) => $"https://{Host(n)}:{Port(2380, n)}";

    public string StoreMetrics(int n) => $"http://{Host(n)}:{Port(2381, n)}";

    /// <summary>All members, separated by commas.</summary>
    public string Stores => string.Join(',', Enumerable.Range(1, spec.Stores).Select(Store));

    public (string Host, int Port) ApiServer(int n) =>
        spec.HasStaticPods ? (Host(n), ClusterNetwork.LoadBalancerPort) : (spec.Network.ControlPlane, ClusterNetwork.ApiServerPort(n));
}
