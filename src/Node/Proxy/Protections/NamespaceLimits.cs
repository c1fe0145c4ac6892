using System.Net;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Limits;
using MiniKube.Node.Proxy.Nftables;
using MiniKube.Node.Proxy.Policies;

namespace MiniKube.Node.Proxy.Protections;

/// <summary>Rate limits that the pods of a namespace share on a node. For each kind of traffic, a map leads from a pod's link to the
/// chain of its namespace. Dropped packets are counted under the name <c>kind/namespace</c>. Pure.</summary>
public static class NamespaceLimits
{
    private const int BytesPerQuery = 200;

    private static readonly Limit Fragments = new("fragments-per-namespace", 30_000, "fragments per second")
    {
        IsForTenants = true,
        Rule = "The IP fragments that the pods of a namespace send on one node. The rest is dropped, and the namespace "
            + "gets an event. Four namespaces together can still fill a node's memory for reassembly.",
        InKubernetes = "No limit.",
    };

    private static readonly Limit Connections = new("throttled-connections-per-namespace", 1000, "connections per second")
    {
        IsForTenants = true,
        Rule = "The new connections of a namespace on one node, for a minute after it has lost connections to "
            + "connection-tracking-entries or source-ports-per-server. The rest is dropped, and the namespace gets an event.",
        InKubernetes = "No limit.",
    };

    private static readonly Limit Dns = new("dns-traffic-per-namespace", ProxyOptions.DefaultDnsRate, "packets per second")
    {
        IsForTenants = true,
        Amount = "5,000 packets, 1 MB and 500 TCP connections per second, or as set by --namespace-dns-rate",
        Rule = "The DNS traffic of a namespace on one node, to port 53 of any pod. The rest is dropped, and the namespace "
            + "gets an event.",
        InKubernetes = "No limit.",
    };

    /// <summary>The subject of an event that <c>kubectl events</c> shows in this namespace.</summary>
    public static Namespace Subject(string ns) => new() { Metadata = new() { Name = ns, Namespace = ns } };

    public static void AddTo(NftTable table, IReadOnlyList<LocalPod> pods)
    {
        AddLimit(table, pods, "fragments", $"limit rate over {Fragments.Max}/second burst 3000 packets");
        AddLimit(table, pods, "connections", $"limit rate over {Connections.Max}/second burst 1000 packets");
    }

    public static void AddDnsLimit(NftTable table, IReadOnlyList<IPNetwork> podNetworks, IReadOnlyList<LocalPod> pods, int dnsRate)
    {
        // One TCP packet can hold hundreds of queries, so bytes are limited, too.
        AddLimit(table, pods, "dns", $"tcp flags syn limit rate over {dnsRate / 10}/second burst 500 packets",
            $"limit rate over {dnsRate}/second burst 1000 packets", $"limit rate over {dnsRate * BytesPerQuery} bytes/second");
        // Service addresses are already translated in this hook. Replies do not count, because a client can choose 53 as its port.
        table.AddHook("dns-queries", "type filter hook forward priority -10", podNetworks.Select(network =>
            $"th dport 53 {PodPacketRules.HeaderOf(network.BaseAddress)} daddr {network} ct direction original {Enforce("dns")}"));
    }

    /// <param name="kind">The first part of the name of a counter.</param>
    public static Limit Of(string kind) => kind switch { "fragments" => Fragments, "connections" => Connections, _ => Dns };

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
