using System.Net;
using MiniKube.Machinery.Api.Rules;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.NodeIpam;

/// <summary>Creates an allocator for each network of <c>--cluster-cidr</c>.</summary>
public static class NodeCidrOptions
{
    /// <exception cref="FormatException">The cluster CIDR is invalid.</exception>
    /// <exception cref="ArgumentException">A mask size does not fit it.</exception>
    public static IReadOnlyList<CidrAllocator> NodeCidrAllocators(this ControllerManagerOptions options) =>
    [
        .. IpFamily.ParseNetworks(options.ClusterCidr).Zip(
            [options.NodeCidrMaskSizeIPv4 ?? options.NodeCidrMaskSize, options.NodeCidrMaskSizeIPv6],
            (network, maskSize) => NodeCidrAllocator(options, network, maskSize)),
    ];

    private static CidrAllocator NodeCidrAllocator(ControllerManagerOptions options, IPNetwork network, int maskSize)
    {
        var allocator = new CidrAllocator(network, maskSize);
        foreach (var services in options.ServiceClusterIpRange.Split(',')) allocator.Reserve(services);
        return allocator;
    }
}
