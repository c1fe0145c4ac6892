using System.Net;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Limits;
using MiniKube.Node.Proxy.Services;

namespace MiniKube.Node.Proxy.PodNetwork;

/// <summary>Lets pods reach what lies outside the pod network: such packets leave with the node's address. Pod to pod stays
/// untranslated, so that receivers see their real peer.</summary>
public static class PodNetworkRules
{
    internal const string Chain = "MK-POD-MASQ";
    private const string LimitChain = "MK-POD-LIMIT";
    private const string FirewallChain = "KUBE-FIREWALL";
    private const int ApiConnections = 400;

    /// <summary>Each pod is always allowed this many, so that one pod cannot lock out the others.</summary>
    private const int OwnApiConnections = 4;

    /// <summary>Below the ports that Linux gives to the node's own connections.</summary>
    private const string ApiSourcePorts = "1024-32767";

    public static readonly Limit ApiServerConnections = new("api-connections-of-pods", ApiConnections, "connections")
    {
        Amount = "4 connections for each pod, and 400 more for all pods of a node",
        Rule = "The connections of pods to an API server or its load balancer. The kernel resets further ones, which is not counted "
            + "in the metric. A pod that keeps deceiving its node's connection tracking can use up those of all pods of that node, "
            + "but not the kubelet's.",
        InKubernetes = "No limit.",
    };

    /// <summary>Adds the chain for this node's pod CIDRs; without one yet, the chain is empty.</summary>
    public static void AddTo(RuleSet rules, IReadOnlyList<string> podCidrs, string clusterCidr)
    {
        rules.Nat.Declare(Chain);
        foreach (var cidr in podCidrs)
            rules.Nat.Add(Chain,
                new Rule
                {
                    Source = cidr,
                    Destination = "!" + clusterCidr,
                    Comment = "pod traffic leaving the pod network",
                    Target = "MASQUERADE --random-fully",
                });
        rules.Jumps.Add(
            new Jump("nat", "POSTROUTING", new Rule { Comment = "pod network masquerade", Target = Chain }.ToString(), Append: true));
        AddLoopbackFirewall(rules);
    }

    /// <summary>Only the node may reach its loopback addresses (CVE-2020-8558). <c>route_localnet</c> opens them to others: it is set for
    /// node ports with iptables, and in both modes by the CNI plugin <c>portmap</c> on the link of a pod with a host port.</summary>
    public static void AddLoopbackFirewall(RuleSet rules)
    {
        if (rules.Family != IpFamily.V4) return;
        rules.Filter.Add(FirewallChain, new Rule
        {
            Source = "!127.0.0.0/8",
            Destination = "127.0.0.0/8",
            Comment = "block incoming localnet connections",
            Match = "-m conntrack ! --ctstate RELATED,ESTABLISHED,DNAT",
            Target = "DROP",
        });
        foreach (var chain in (string[])["INPUT", "OUTPUT"])
            rules.Jumps.Add(new Jump("filter", chain, new Rule { Target = FirewallChain }.ToString()));
    }

    /// <summary>Limits the connections that the pods of this node have to API servers. They come from the node's address there: pods could
    /// use up what a load balancer allows one address, and the kubelet could no longer connect. A pod can get past the limit with
    /// resets that only the node sees, so its connections also get source ports by which the load balancer counts them separately. To be
    /// called before <see cref="AddTo"/>.</summary>
    /// <param name="servers">The addresses of the API servers and their load balancer.</param>
    /// <param name="canCount">Whether the kernel has the match <c>connlimit</c>. Without it, only the source ports are set.</param>
    /// <param name="includesOwnNode">Whether connections to an API server on this node are limited, too.</param>
    public static void AddLimits(RuleSet rules, IReadOnlyList<string> podCidrs, IEnumerable<IPEndPoint> servers, bool canCount = true,
        bool includesOwnNode = false)
    {
        const string Comment = "connections of pods to API servers";
        rules.Filter.Declare(LimitChain);
        foreach (var (server, cidr) in servers.SelectMany(s => podCidrs.Select(c => (s, c))))
        {
            var connection = new Rule { Source = cidr, Destination = server.Address.ToString(), Protocol = "tcp", Comment = Comment };
            rules.Nat.Add(Chain,
                connection with { DestinationPort = server.Port, Target = $"MASQUERADE --to-ports {ApiSourcePorts} --random-fully" });
            if (!canCount) continue;
            rules.Filter.Add(LimitChain, connection with
            {
                Match = $"-m tcp --dport {server.Port} "
                    + $"-m connlimit --connlimit-above {OwnApiConnections} --connlimit-mask 32 --connlimit-saddr "
                    + $"-m connlimit --connlimit-above {ApiConnections} --connlimit-mask 0 --connlimit-saddr",
                Target = "REJECT --reject-with tcp-reset",
            });
        }
        var jump = new Rule { Comment = Comment, Match = "-m conntrack --ctstate NEW", Target = LimitChain }.ToString();
        rules.Jumps.Add(new Jump("filter", "FORWARD", jump));
        if (includesOwnNode) rules.Jumps.Add(new Jump("filter", "INPUT", jump));
    }
}
