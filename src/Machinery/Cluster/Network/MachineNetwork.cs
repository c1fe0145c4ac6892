using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Machinery.Cluster.Network;

/// <summary>What the links of a machine of <c>mk init</c> mean for its pods and load balancers.</summary>
public static partial class MachineNetwork
{
    /// <summary>The headers of IPv4, UDP, VXLAN and Ethernet.</summary>
    private const int TunnelOverhead = 50;

    /// <summary>The MTU of this machine's pods. It leaves room for VXLAN even if all machines share a link, because one from another subnet
    /// can join while pods run. Machines need not agree on it: TCP uses the smaller one of two pods, and routers fragment the tunnel's
    /// packets.</summary>
    /// <exception cref="ClusterException">No link has the address.</exception>
    public static int PodMtu(string address)
    {
        var own = IPAddress.Parse(address);
        var link = Links().FirstOrDefault(l => l.UnicastAddresses.Any(a => a.Address.Equals(own)))
            ?? throw new ClusterException($"no network interface of this machine has the address {address}");
        return link.GetIPv4Properties().Mtu - TunnelOverhead;
    }

    /// <summary>The machine keeps its IPv6 address for as long as it has it. A provider may change the prefix.</summary>
    public static string? CurrentAddressV6(MachineSpec machine)
    {
        var own = NetworkLinks.All().SelectMany(link => link.GetIPProperties().UnicastAddresses);
        var isKept = IPAddress.TryParse(machine.AddressV6, out var saved) && own.Any(each => each.Address.Equals(saved));
        return isKept ? machine.AddressV6 : AddressV6Beside(machine.Address) ?? machine.AddressV6;
    }

    /// <summary>The IPv6 address of the link that has this IPv4 address; null if there is none. Temporary addresses are left out.</summary>
    public static string? AddressV6Beside(string address)
    {
        const int Temporary = 0x01, Deprecated = 0x20;
        const string Table = "/proc/net/if_inet6", GlobalScope = "00";
        var link = NetworkLinks.All().FirstOrDefault(l => l.GetIPProperties().UnicastAddresses.Any(a => a.Address.ToString() == address));
        var lines = File.Exists(Table) ? File.ReadLines(Table) : [];
        var lasting =
            from fields in lines.Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            where fields[5] == link?.Name && fields[3] == GlobalScope && (Convert.ToInt32(fields[4], 16) & (Temporary | Deprecated)) == 0
            select new IPAddress(Convert.FromHexString(fields[0]));
        return lasting.OrderBy(own => own.IsIPv6UniqueLocal).Select(IpFamily.Text).FirstOrDefault();
    }

    /// <summary>The MTU in a CNI configuration; that for Ethernet if the file has none.</summary>
    internal static int SavedPodMtu(string cniFile) =>
        int.TryParse(MtuMember().Match(RegularFiles.ReadEnd(cniFile) ?? "").Value.Split(' ')[^1], null, out var mtu) ? mtu
        : 1500 - TunnelOverhead;

    /// <summary>Changes the MTU in the CNI configuration, which containerd generates only once. Running pods keep theirs.</summary>
    internal static void UpdatePodMtu(string cniFile, int mtu)
    {
        if (RegularFiles.ReadEnd(cniFile) is not { } before) return;
        var text = MtuMember().Replace(before, $"\"mtu\": {mtu}");
        if (text != before) RegularFiles.Replace(cniFile, text);
    }

    /// <param name="pool">The networks from which load balancers get their addresses.</param>
    /// <exception cref="ClusterException">The pool has an address that this machine knows to be taken.</exception>
    public static void CheckPool(IReadOnlyList<string> pool) => CheckPool(pool, TakenAddresses());

    /// <summary>The subnet of one of this machine's addresses. Null unless its link has MAC addresses, which a VPN does not.</summary>
    internal static IPNetwork? EthernetSubnet(string address) => NetworkLinks.All()
        .Where(link => link.NetworkInterfaceType is NetworkInterfaceType.Ethernet or NetworkInterfaceType.Wireless80211)
        .SelectMany(link => link.GetIPProperties().UnicastAddresses).FirstOrDefault(own => own.Address.ToString() == address) is { } found
        ? new IPNetwork(found.Address, found.PrefixLength)
        : null;

    internal static IEnumerable<(IPAddress Address, string Use)> TakenAddresses() => Links(withLoopback: false).SelectMany(TakenAddresses);

    internal static void CheckPool(IReadOnlyList<string> pool, IEnumerable<(IPAddress Address, string Use)> taken)
    {
        foreach (var (address, use) in taken.Where(t => pool.Any(cidr => IPNetwork.Parse(cidr).Contains(t.Address))))
        {
            throw new ClusterException(
                $"{AddressPools.Flag} must not contain {address}, which is {use}; name unused addresses, as a range FIRST-LAST if need be");
        }
    }

    /// <summary>A /31 or /32 has no addresses of its own.</summary>
    internal static IEnumerable<(IPAddress Address, string Use)> TakenAddresses(IPAddress own, int prefixLength)
    {
        yield return (own, "an address of this machine");
        if (prefixLength > 30) yield break;
        var subnet = new IPNetwork(own, prefixLength);
        yield return (subnet.BaseAddress, $"the address of the network {subnet}");
        yield return (IpFamily.V4.Address(IpFamily.Number(own) | (uint.MaxValue >> prefixLength)), $"the broadcast address of {subnet}");
    }

    private static IEnumerable<(IPAddress Address, string Use)> TakenAddresses(IPInterfaceProperties link) => link.UnicastAddresses
        .Where(own => own.Address.AddressFamily == AddressFamily.InterNetwork)
        .SelectMany(own => TakenAddresses(own.Address, own.PrefixLength))
        .Concat(link.GatewayAddresses.Select(gateway => (gateway.Address, "a router or a node that this machine sends packets to")));

    /// <param name="withLoopback">The loopback device has the load balancer addresses that this machine answers for.</param>
    private static IEnumerable<IPInterfaceProperties> Links(bool withLoopback = true) => NetworkLinks.All()
        .Where(link => withLoopback || link.NetworkInterfaceType != NetworkInterfaceType.Loopback).Select(link => link.GetIPProperties());

    [GeneratedRegex("\"mtu\": [0-9]+")]
    private static partial Regex MtuMember();
}
