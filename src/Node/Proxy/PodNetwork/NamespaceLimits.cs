using System.Net;
using MiniKube.Node.Proxy.Nftables;
using MiniKube.Node.Proxy.Policies;

namespace MiniKube.Node.Proxy.PodNetwork;

/// <summary>Rate limits that the pods of a namespace share on a node. For each kind of traffic, a map leads from a pod's link to the
/// chain of its namespace. Dropped packets are counted under the name <c>kind/namespace</c>. Pure.</summary>
public static class NamespaceLimits
{
    public const int DefaultDnsRate = 5000;

    private const int BytesPerQuery = 200;

    public static void AddTo(NftTable table, IReadOnlyList<IPNetwork> podNetworks, IReadOnlyList<LocalPod> pods, int dnsRate)
    {
        AddLimit(table, pods, "fragments", "limit rate over 30000/second burst 3000 packets");
        AddLimit(table, pods, "connections", "limit rate over 1000/second burst 1000 packets");
        // One TCP packet can hold hundreds of queries, so bytes are limited, too.
        AddLimit(table, pods, "dns", $"tcp flags syn limit rate over {dnsRate / 10}/second burst 500 packets",
            $"limit rate over {dnsRate}/second burst 1000 packets", $"limit rate over {dnsRate * BytesPerQuery} bytes/second");
        // Service addresses are already translated in this hook. Replies do not count, because a client can choose 53 as its port.
        table.AddHook("dns-queries", "type filter hook forward priority -10", podNetworks.Select(network =>
            $"th dport 53 {PodPacketRules.HeaderOf(network.BaseAddress)} daddr {network} ct direction original {Enforce("dns")}"));
    }

    /// <summary>The statement that applies the limit of the sender's namespace.</summary>
    public static string Enforce(string kind) => $"iifname vmap @{kind}-limits";

    private static void AddLimit(NftTable table, IReadOnlyList<LocalPod> pods, string kind, params string[] limits)
    {
        table.Declare("map", $"{kind}-limits", "type ifname : verdict");
        foreach (var tenant in pods.GroupBy(p => p.Namespace, StringComparer.Ordinal))
        {
            var name = $"{kind}/{tenant.Key}";
            table.Declare("counter", name, "packets 0 bytes 0");
            var verdict = table.AddChain(name, limits.Select(limit => $"{limit} counter name \"{name}\" drop"));
            foreach (var pod in tenant) table.AddElement($"{kind}-limits", $"\"{pod.Link}\"", verdict);
        }
    }
}
