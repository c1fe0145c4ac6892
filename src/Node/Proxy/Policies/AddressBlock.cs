using System.Net;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Networking;
using IPAddress = System.Net.IPAddress;

namespace MiniKube.Node.Proxy.Policies;

/// <summary>A network, except for parts of it.</summary>
public sealed record AddressBlock(IPNetwork Network, IReadOnlyList<IPNetwork> Except)
{
    /// <returns>Null for a network of the other family.</returns>
    public static AddressBlock? Of(IPBlock block, IpFamily family) => Parse(block.Cidr, family) is { } network
        ? new AddressBlock(network, [.. (block.Except ?? []).Select(e => Parse(e, family)).OfType<IPNetwork>()])
        : null;

    public bool Contains(IPAddress address) => Network.Contains(address) && !Except.Any(e => e.Contains(address));

    /// <summary>The network in the format of iptables-save, or null if it contains all addresses.</summary>
    public static string? ToRule(IPNetwork network) => network.PrefixLength == 0 ? null : network.ToString();

    private static IPNetwork? Parse(string cidr, IpFamily family) =>
        IPNetwork.TryParse(cidr, out var network) && IpFamily.Of(network) == family ? network : null;
}
