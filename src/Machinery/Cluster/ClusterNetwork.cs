using System.Buffers.Binary;
using System.Net;

namespace MiniKube.Machinery.Cluster;

/// <summary>The addresses and ports that are the same in every cluster, and the default IPv4 networks of pods and Services. Those of a
/// cluster are in its <see cref="ClusterSpec"/>.</summary>
public static class ClusterNetwork
{
    public const string PodCidr = "10.244.0.0/16";

    public const string ServiceCidr = "10.96.0.0/16";

    public const string PodCidrV6 = "fd00:10:244::/56";

    public const string ServiceCidrV6 = "fd00:10:96::/112";

    public const string KubernetesService = "10.96.0.1";

    public const string ClusterDns = "10.96.0.10";

    public const string ClusterDomain = "cluster.local";

    public const int LoadBalancerPort = 6443;

    /// <summary>Workers are numbered from 1, and the nodes of the control plane from one more than this.</summary>
    private const int ControlPlaneNodes = 200;

    /// <summary>The number of the n-th node of the control plane.</summary>
    public static int ControlPlaneNode(int n) => ControlPlaneNodes + n;

    public static bool IsControlPlaneNode(int node) => node > ControlPlaneNodes;

    public static string NodeName(int node) => IsControlPlaneNode(node) ? $"control-plane-{node - ControlPlaneNodes}" : $"node-{node}";

    public static string NodeNamespace(int node) => $"mk-node-{node}";

    public static int ApiServerPort(int n) => LoadBalancerPort + n;

    /// <summary>The n-th address of a network.</summary>
    public static string Address(string cidr, uint n)
    {
        var bytes = IPNetwork.Parse(cidr).BaseAddress.GetAddressBytes();
        BinaryPrimitives.WriteUInt32BigEndian(bytes, BinaryPrimitives.ReadUInt32BigEndian(bytes) + n);
        return new IPAddress(bytes).ToString();
    }
}
