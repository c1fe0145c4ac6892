using System.Net;
using System.Net.Sockets;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Node.Proxy.Nftables;
using MiniKube.Node.Proxy.Policies;

namespace MiniKube.Node.Proxy.Protections;

/// <summary>Keeps pods from interfering with the traffic of others. These rules need nftables in both modes, because
/// iptables sees fragments only after they have been reassembled. Pure.</summary>
public static class PodPacketRules
{
    public const string Table = "inet mk-pod-packets";

    private const string FromPod = "iifname \"veth*\"";

    /// <param name="dnsRate">Null for no limit.</param>
    /// <param name="hasTenants">Whether to add the other rates. The rules against forged packets are always added.</param>
    public static NftTable Build(IReadOnlyList<IPNetwork> podNetworks, IReadOnlyList<LocalPod> pods,
        int? dnsRate = ProxyOptions.DefaultDnsRate, bool hasTenants = true)
    {
        var table = new NftTable(Table);
        if (hasTenants) NamespaceLimits.AddTo(table, pods);
        if (dnsRate is { } rate) NamespaceLimits.AddDnsLimit(table, podNetworks, pods, rate);
        AddFragmentRules(table, hasTenants);
        AddErrorRules(table);
        if (hasTenants) AddThrottling(table);
        // A pod can make up any number of link-local addresses, and so avoid all limits that count by sender.
        table.AddHook("link-local", "type filter hook prerouting priority -460",
            "icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert, mld-listener-report, mld2-listener-report } accept",
            $"{FromPod} ip6 saddr {{ fe80::/10, :: }} drop");
        return table;
    }

    /// <summary>The input of <c>nft</c> that limits the new connections of a pod for a minute.</summary>
    public static string Throttle(IPAddress pod) => $"add element {Table} throttled-{HeaderOf(pod)} {{ {IpFamily.Text(pod)} }}\n";

    /// <summary>The input of <c>nft</c> that counts the new connections of a pod against its namespace's limit for a minute.</summary>
    public static string ThrottleWithNamespace(LocalPod pod) => $"add element {Table} throttled-links {{ \"{pod.Link}\" }}\n";

    internal static string HeaderOf(IPAddress address) => address.AddressFamily == AddressFamily.InterNetwork ? "ip" : "ip6";

    private static void AddThrottling(NftTable table)
    {
        const string TooFast = "limit rate over 100/second burst 100 packets";
        List<string> rules = ["ct state != new accept"];
        foreach (var (ip, type) in ((string, string)[])[("ip", "ipv4_addr"), ("ip6", "ipv6_addr")])
        {
            table.Declare("set", $"throttled-{ip}", $"type {type}; timeout 1m");
            table.Declare("set", $"connection-rates-{ip}", $"type {type}; flags dynamic,timeout; timeout 1m");
            rules.Add($"{ip} saddr @throttled-{ip} update @connection-rates-{ip} {{ {ip} saddr {TooFast} }} drop");
        }
        table.Declare("set", "throttled-links", "type ifname; timeout 1m");
        rules.Add($"iifname @throttled-links {NamespaceLimits.Enforce("connections")}");
        table.AddHook("new-connections", "type filter hook prerouting priority -190", rules);
    }

    /// <summary>A fragment with a forged sender could become part of another pod's datagram. Incomplete datagrams could fill the memory
    /// that the node has for reassembly.</summary>
    private static void AddFragmentRules(NftTable table, bool hasTenants)
    {
        string[] rate = hasTenants ? [NamespaceLimits.Enforce("fragments")] : [];
        var check = table.AddChain("fragments", ["fib saddr . iif oif missing drop", .. rate]);
        table.AddHook("before-reassembly", "type filter hook prerouting priority -450",
            $"{FromPod} ip frag-off & 0x3fff != 0 {check}",
            $"{FromPod} exthdr frag exists {check}");
    }

    /// <summary>An ICMP error passes all policies if it quotes a packet of an existing connection. It can end that connection or lower
    /// its MTU, so a pod may quote only packets that were sent to it.</summary>
    private static void AddErrorRules(NftTable table)
    {
        table.Declare("set", "equal-bytes", "typeof @nh,0,8 . @th,0,8");
        for (var value = 0; value <= byte.MaxValue; value++) table.AddElement("equal-bytes", $"{value} . {value}");
        var v4 = table.AddChain("icmp-errors", DropUnlessEqual(sender: 12, quotedReceiver: 24, length: 4));
        var v6 = table.AddChain("icmpv6-errors", DropUnlessEqual(sender: 8, quotedReceiver: 32, length: 16));
        table.AddHook("after-reassembly", "type filter hook prerouting priority -350",
            $"{FromPod} icmp type {{ destination-unreachable, source-quench, redirect, time-exceeded, parameter-problem }} {v4}",
            $"{FromPod} icmpv6 type < echo-request {v6}");
        // Connection tracking looks behind an IPv6 authentication header, but the rule above does not.
        table.AddHook("hidden-errors", "type filter hook prerouting priority -195", $"meta l4proto ah {FromPod} ct state related drop");
    }

    /// <summary>nftables cannot compare two fields of a packet, so each pair of bytes is looked up in a set.</summary>
    /// <param name="sender">A byte offset in the IP header.</param>
    /// <param name="quotedReceiver">A byte offset in the ICMP message.</param>
    private static IEnumerable<string> DropUnlessEqual(int sender, int quotedReceiver, int length) =>
        Enumerable.Range(0, length).Select(i => $"@nh,{8 * (sender + i)},8 . @th,{8 * (quotedReceiver + i)},8 != @equal-bytes drop");
}
