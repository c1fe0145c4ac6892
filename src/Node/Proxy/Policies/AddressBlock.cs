using System.Net;
using System.Net.Sockets;
using MiniKube.Machinery.Api.Types.Networking;
using IPAddress = System.Net.IPAddress;

namespace MiniKube.Node.Proxy.Policies;

/// <summary>An IPv4 network, except for parts of it.</summary>
public sealed record AddressBlock(IPNetwork Network, IReadOnlyList<IPNetwork> Except)
{
    /// <returns>Null for an IPv6 network: pods have no such addresses.</returns>
    public static AddressBlock? Of(IPBlock block) => Parse(block.Cidr) is { } network
        ? new AddressBlock(network, [.. (block.Except ?? []).Select(Parse).OfType<IPNetwork>()])
        : null;

    public bool Contains(IPAddress address) => Network.Contains(address) && !Except.Any(e => e.Contains(address));

    /// <summary>The network in the format of iptables-save, or null if it contains all addresses.</summary>
    public static string? ToRule(IPNetwork network) => network.PrefixLength == 0 ? null : network.ToString();

    private static IPNetwork? Parse(string cidr) =>
        IPNetwork.TryParse(cidr, out var network) && network.BaseAddress.AddressFamily == AddressFamily.InterNetwork ? network : null;
}
