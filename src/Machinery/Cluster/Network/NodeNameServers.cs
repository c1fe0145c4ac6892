using MiniKube.Machinery.Cluster.Machine;

namespace MiniKube.Machinery.Cluster.Network;

/// <summary>Nodes share the machine's <c>/etc/resolv.conf</c>, but not its loopback device. Their queries to a server there are redirected
/// to the cluster's resolver. A file of their own would not last: a mount on it ends when the machine replaces its file.</summary>
internal static class NodeNameServers
{
    /// <summary>A script for <c>sh -e</c> in the network namespace of a node. The proxy's firewall keeps others from using
    /// <c>route_localnet</c>.</summary>
    public static string Script(ClusterSpec spec, NameServers servers) => $$"""
        add() { iptables -w -t nat -C "$@" 2>/dev/null || iptables -w -t nat -A "$@"; }
        echo 1 >/proc/sys/net/ipv4/conf/{{BridgeNetwork.NodeDevice}}/route_localnet
        for protocol in udp tcp; do
          for server in {{string.Join(' ', servers.OnLoopback)}}; do
            add OUTPUT -d $server -p $protocol --dport 53 -j DNAT --to-destination {{spec.Network.ControlPlane}}
          done
          add POSTROUTING -s 127.0.0.0/8 -d {{spec.Network.ControlPlane}} -p $protocol --dport 53 -j MASQUERADE
        done
        """;
}
