using System.Net;
using System.Text.Json;
using MiniKube.Node.Proxy.Commands;

namespace MiniKube.Node.Proxy.PodNetwork;

/// <summary>An IPv4 address of a link, and the network that its prefix length defines.</summary>
public sealed record LinkAddress(string Address, IPNetwork Network);

/// <summary>A network interface of this node.</summary>
/// <param name="HasNeighbors">Whether it is an Ethernet link with ARP, on which a packet for any address can be given to a chosen
/// neighbor. A VPN such as WireGuard is not.</param>
public sealed record NodeLink(string Name, int Index, string Mac, int Mtu, bool HasNeighbors, IReadOnlyList<LinkAddress> Addresses)
{
    public bool IsUp { get; init; }

    public IReadOnlyList<string> AddressesV6 { get; init; } = [];

    /// <summary>For a tunnel, the address that its packets are sent from.</summary>
    public string TunnelSource { get; init; } = "";

    /// <exception cref="CommandException">The links cannot be listed.</exception>
    public static async Task<IReadOnlyList<NodeLink>> ListAsync(ICommandRunner commands, CancellationToken cancellationToken) =>
        [.. (await commands.ListAsync("ip", ["-details", "address", "show"], cancellationToken)).Select(Parse)];

    private static NodeLink Parse(JsonElement link)
    {
        var flags = link.Items("flags").ConvertAll(flag => flag.GetString());
        var addresses =
            from entry in link.Items("addr_info")
            where entry.Text("family") == "inet"
            let address = entry.Text("local")
            select new LinkAddress(address, new IPNetwork(IPAddress.Parse(address), entry.GetProperty("prefixlen").GetInt32()));
        return new NodeLink(link.Text("ifname"), link.GetProperty("ifindex").GetInt32(), link.Text("address"),
            link.GetProperty("mtu").GetInt32(), link.Text("link_type") == "ether" && !flags.Contains("NOARP"), [.. addresses])
        {
            AddressesV6 = [.. link.Items("addr_info").Where(a => a.Text("family") == "inet6").Select(a => a.Text("local"))],
            IsUp = flags.Contains("UP"),
            TunnelSource = link.Text("linkinfo", "info_data", "local"),
        };
    }
}
