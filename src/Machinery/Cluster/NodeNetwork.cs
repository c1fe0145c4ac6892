namespace MiniKube.Machinery.Cluster;

/// <summary>The network that connects the control plane and the nodes.</summary>
/// <param name="Prefix">The first three numbers of its addresses.</param>
public sealed record NodeNetwork(string Prefix)
{
    /// <summary>The default network of a cluster without containers. The control plane listens on the machine's end of a virtual Ethernet
    /// pair; the other end is connected to a bridge, and so is each node, which is a network namespace.</summary>
    public static NodeNetwork Local { get; } = new("10.89.0");

    /// <summary>The address of the API servers and their load balancer.</summary>
    public string ControlPlane => $"{Prefix}.1";

    public string ServerUrl => $"https://{ControlPlane}:{ClusterNetwork.LoadBalancerPort}";

    /// <summary>Addresses for Services of type LoadBalancer, after those of fifty nodes.</summary>
    public string LoadBalancerCidr => $"{Prefix}.64/26";

    public string NodeIp(int n) => $"{Prefix}.{10 + n}";

    /// <summary>The IPv6 address that goes with an address of this network in a dual-stack cluster. It ends in the same digits.</summary>
    public static string V6(string address) => "fd00:10:89::" + address.Split('.')[^1];
}
