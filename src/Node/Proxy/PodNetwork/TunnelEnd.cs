using System.Net;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using KubeNode = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Node.Proxy.PodNetwork;

/// <summary>A node as an end of the VXLAN tunnel. Its addresses in the tunnel are derived from its pod CIDR, so nodes need not publish
/// them.</summary>
public sealed record TunnelEnd(IPNetwork PodCidr, string NodeIP)
{
    private const string PodNetworkKey = "mk.dev/pod-network", DirectRoutesKey = "mk.dev/direct-routes";

    /// <summary>The pod network that the agent of its machine has published: <c>auto</c> or <c>vxlan</c>. Null if there is none.</summary>
    public string? PodNetwork { get; init; }

    /// <summary>Whether its network is known to drop packets with the addresses of pods.</summary>
    public bool DropsDirectRoutes { get; init; }

    /// <summary>Null unless the cluster has dual stack. Packets of IPv6 always take the tunnel, which itself runs on IPv4.</summary>
    public IPNetwork? PodCidrV6 { get; init; }

    public bool NeedsTunnel => PodNetwork == "vxlan" || DropsDirectRoutes;

    /// <summary>The first address of the pod CIDR, which no pod gets.</summary>
    public string Address => PodCidr.BaseAddress.ToString();

    /// <summary>The same for IPv6.</summary>
    public string? AddressV6 => PodCidrV6 is { } network ? IpFamily.Text(network.BaseAddress) : null;

    public IEnumerable<string> Addresses => AddressV6 is null ? [Address] : [Address, AddressV6];

    public string Mac => MacWith("02:89");

    /// <summary>The sender of the frames with which this node asks another one to use the tunnel.</summary>
    public string RequestMac => MacWith("06:89");

    /// <summary>Null while the node has no IPv4 pod CIDR or no IPv4 address.</summary>
    public static TunnelEnd? Of(KubeNode? node) =>
        node is not null && RoutePlan.PodCidrs(node, IpFamily.V4) is [var cidr, ..] && IpFamily.V4.First(node.InternalIPs) is { } address
            ? new TunnelEnd(IPNetwork.Parse(cidr), address)
            {
                PodCidrV6 = RoutePlan.PodCidrs(node, IpFamily.V6) is [var second, ..] ? IPNetwork.Parse(second) : null,
                PodNetwork = node.Annotations.GetValueOrDefault(PodNetworkKey),
                DropsDirectRoutes = node.Annotations.GetValueOrDefault(DirectRoutesKey) == "dropped",
            }
            : null;

    public static IReadOnlyList<TunnelEnd> OfOthers(IEnumerable<KubeNode> nodes, string self) =>
    [
        .. nodes.Where(node => node.Name != self && !node.IsBeingDeleted).OrderBy(node => node.Name, StringComparer.Ordinal)
            .Select(Of).OfType<TunnelEnd>().DistinctBy(end => end.Address),
    ];

    private string MacWith(string prefix) =>
        $"{prefix}:{string.Join(':', PodCidr.BaseAddress.GetAddressBytes().Select(part => Convert.ToHexStringLower([part])))}";
}
