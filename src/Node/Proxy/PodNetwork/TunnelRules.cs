using MiniKube.Machinery.Api.Rules;
using MiniKube.Node.Proxy.Services;

namespace MiniKube.Node.Proxy.PodNetwork;

/// <summary>The rules that the VXLAN tunnel needs. Pure.</summary>
public static class TunnelRules
{
    private const string Input = "MK-VXLAN-INPUT";
    private const string Forward = "MK-VXLAN-FORWARD";

    /// <param name="nodeIP">This node's address, or null while it is unknown.</param>
    public static void AddTo(RuleSet rules, string? nodeIP, IReadOnlyList<TunnelEnd> peers, string clusterCidr)
    {
        // A reply to another address than the tunnel's would not return through the tunnel, and rp_filter would drop the request.
        rules.Nat.Add(PodNetworkRules.Chain,
            new Rule { Source = "!" + clusterCidr, Match = $"-o {Tunnel.Device}", Target = "MASQUERADE --random-fully" });
        if (rules.Family == IpFamily.V6) return;

        AdmitOnlyNodes(rules, nodeIP, [.. peers.Select(peer => peer.NodeIP).Distinct(StringComparer.Ordinal)]);
    }

    /// <summary>Whoever can send a packet to the tunnel's port can choose the sender of the packet in it, and so pass network policies.
    /// What a node forwards for a pod gets the node's address, so that is dropped before it leaves.</summary>
    private static void AdmitOnlyNodes(RuleSet rules, string? nodeIP, string[] others)
    {
        rules.Filter.Add(Input, new Rule { Match = "-m conntrack --ctstate DNAT", Target = "DROP" });
        rules.Filter.Declare(Forward);
        foreach (var other in others)
        {
            if (nodeIP is not null) rules.Filter.Add(Input, new Rule { Source = other, Destination = nodeIP, Target = "ACCEPT" });
            rules.Filter.Add(Forward, new Rule { Destination = other, Target = "DROP" });
        }
        rules.Filter.Add(Input, new Rule { Target = "DROP" });
        var packets = new Rule { Protocol = "udp", Comment = "only nodes may use the tunnel", DestinationPort = Tunnel.Port };
        rules.Jumps.Add(new Jump("filter", "INPUT", (packets with { Target = Input }).ToString()));
        rules.Jumps.Add(new Jump("filter", "FORWARD", (packets with { Target = Forward }).ToString()));
    }
}
