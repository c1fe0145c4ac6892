using MiniKube.Machinery.Api.Rules;
using MiniKube.Node.Proxy.Services;

namespace MiniKube.Node.Proxy.PodNetwork;

/// <summary>Lets pods reach what lies outside the pod network: such packets leave with the node's address. Pod to pod stays
/// untranslated, so that receivers see their real peer.</summary>
public static class PodNetworkRules
{
    internal const string Chain = "MK-POD-MASQ";
    private const string FirewallChain = "KUBE-FIREWALL";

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
}
