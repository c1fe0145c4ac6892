using System.Net;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Planning;
using static MiniKube.Machinery.Cluster.Network.BridgeNetwork;

namespace MiniKube.Machinery.Cluster.Network;

/// <summary>The scripts for <c>sh -e</c> that create or repair the parts of the <see cref="BridgeNetwork"/>. Routes, neighbors and the
/// ports of MAC addresses are fixed instead of learned from packets, so a node cannot attract the traffic of others. Only the addresses of
/// load balancers are resolved with ARP. Pure.</summary>
internal static class BridgeScripts
{
    private const string Bridge = "mk-br0", MachinePort = "up0";

    public static readonly string Switch = $"SWITCH={BridgeNamespace} BRIDGE={Bridge}; {ShellScripts.Inline("switch.sh")}";

    public static string Machine(ClusterPlan plan) => $"""
        {Device(plan, plan.Network.ControlPlane, MachineDevice, MachinePort)}
        {Port(plan.Network.ControlPlane, MachinePort)}
        """;

    /// <summary>Does not reconnect a disconnected node, because it may have been stolen. Disables duplicate address detection of IPv6,
    /// which would delay the connections of each new pod by a second or two.</summary>
    public static string Node(ClusterPlan plan, int n) => $"""
        if [ ! -e /run/netns/{ClusterNetwork.NodeNamespace(n)} ]; then
          ip netns add {ClusterNetwork.NodeNamespace(n)}
        elif [ -z "$(ip -n {BridgeNamespace} link show {NodePort(n)} up 2>/dev/null)" ]; then
          echo 'it is disconnected from the bridge; to reconnect it, run `mk down` first' >&2
          exit 1
        fi
        nsenter --net=/run/netns/{ClusterNetwork.NodeNamespace(n)} /bin/sh -e <<NODE
        ip link set lo up
        {Device(plan, plan.Network.NodeIp(n), NodeDevice, NodePort(n))}
        ip route replace default via {plan.Network.ControlPlane}
        {(plan.Spec.DualStack ? $"ip route replace ::/0 via {NodeNetwork.V6(plan.Network.ControlPlane)}" : "")}
        echo 1 >/proc/sys/net/ipv4/ip_forward
        echo 1 >/proc/sys/net/bridge/bridge-nf-call-iptables || true
        echo 0 >/proc/sys/net/ipv6/conf/default/accept_dad || true
        NODE
        {Port(plan.Network.NodeIp(n), NodePort(n))}
        """;

    /// <summary>The routes of the control plane: to the pods of each node, and to Services through the first node. The gateways come from
    /// the plan, because a node can report any address.</summary>
    public static IEnumerable<string> Routes(ClusterPlan plan, IReadOnlyCollection<Node> nodes) =>
        from n in plan.NodeNumbers
        from cidr in nodes.Where(node => node.Name == ClusterNetwork.NodeName(n)).SelectMany(node => node.PodCidrs)
            .Concat(n == 1 ? plan.Spec.ServiceCidrs.Split(',') : [])
        let gateway = IpFamily.Of(cidr)?.First(plan.NodeIps(n))
        where gateway is not null
        select $"{cidr} via {gateway}";

    /// <summary>Drops what a node sends with an address of the machine, of another node, or of another node's pods. Frames with VLAN tags
    /// are dropped, because they would avoid the check. Unless the network plugin chooses its own addresses, this also checks pod
    /// addresses, <see cref="ApiRules"/> and <see cref="UnownedSourceRules"/>. Replaces earlier rules.</summary>
    public static string SourceFilter(ClusterPlan plan, IReadOnlyCollection<Node> nodes)
    {
        var isStrict = !nodes.Any(node => node.AllowsAnyPodAddress);
        string[] machine = [plan.Network.ControlPlane, NodeNetwork.V6(plan.Network.ControlPlane)];
        var owners = AllNodes(plan).SelectMany(n => plan.NodeIps(n)
                .Concat(nodes.Where(node => isStrict && node.Name == ClusterNetwork.NodeName(n)).SelectMany(node => node.PodCidrs))
                .Select(address => (Address: address, Port: NodePort(n))))
            .Concat(machine.Select(address => (Address: address, Port: MachinePort)));
        var rules = owners.GroupBy(o => o.Address.Contains(':') ? "ip6" : "ip").Select(family => $$"""
            {{family.Key}} saddr . iifname { {{string.Join(", ", family.Select(o => $"{o.Address} . \"{o.Port}\""))}} } accept
            {{family.Key}} saddr { {{string.Join(", ", family.Select(o => o.Address))}} } drop
            """);
        return $$"""
            nsenter --net=/run/netns/{{BridgeNamespace}} nft -f - <<'RULES'
            flush ruleset
            table bridge mk {
              chain replies {
                tcp flags & ack == ack ip saddr {{plan.Spec.PodCidr}} return
                drop
              }
              chain sources {
                type filter hook prerouting priority filter
                iifname "{{MachinePort}}" accept
                ether type arp accept
                ether type != { ip, ip6 } drop
                {{(isStrict ? ApiRules(plan) : "")}}
                {{string.Join('\n', rules)}}
                {{(isStrict ? UnownedSourceRules(plan) : "")}}
              }
            }
            RULES
            """;
    }

    /// <summary>API servers and their load balancer divide connections among addresses, so a node must reach them with its own address.
    /// It must not use those of its pods, nor be masqueraded by another node. Each node translates cluster IPs and the addresses of
    /// load balancers itself; another node would see its pods with the masqueraded address.</summary>
    private static string ApiRules(ClusterPlan plan) => $$"""
        ip daddr { {{plan.Network.ControlPlane}}, {{NodeIps(plan)}} } ip saddr != { {{NodeIps(plan)}} } \
          tcp dport {{ClusterNetwork.LoadBalancerPort}}-{{ClusterNetwork.ApiServerPort(ClusterSpec.MaxReplicas)}} jump replies
        ip daddr { {{plan.Spec.ServiceCidr}}, {{plan.Network.LoadBalancerCidr}} } drop
        ip6 daddr {{ClusterNetwork.ServiceCidrV6}} drop
        """;

    /// <summary>Replies from Services may go only to the machine and to outside networks. On another node, such a packet would create a
    /// tracked connection, and a pod's next request to that Service would count as its reply. Unassigned pod addresses are accepted,
    /// because the pod networks of new nodes are not known yet.</summary>
    private static string UnownedSourceRules(ClusterPlan plan) => $$"""
        ip saddr {{plan.Spec.PodCidr}} accept
        ip6 saddr { {{ClusterNetwork.PodCidrV6}}, fe80::/10, :: } accept
        ether daddr != {{Mac(plan.Network.ControlPlane)}} drop
        ip daddr { {{plan.Spec.PodCidr}}, {{NodeIps(plan)}} } drop
        ip6 daddr { {{ClusterNetwork.PodCidrV6}}, {{NodeIps(plan, NodeNetwork.V6)}} } drop
        """;

    private static string NodeIps(ClusterPlan plan, Func<string, string>? convert = null) =>
        string.Join(", ", AllNodes(plan).Select(plan.Network.NodeIp).Select(address => convert?.Invoke(address) ?? address));

    /// <summary>A locally administered MAC address that ends in the IPv4 address.</summary>
    public static string Mac(string address) =>
        "02:00:" + string.Join(':', IPAddress.Parse(address).GetAddressBytes().Select(b => $"{b:x2}"));

    /// <summary>A machine that does not forward still accepts IPv4 redirects, until its administrator turns them off for <c>all</c>.
    /// Router advertisements would be accepted even in a cluster without IPv6.</summary>
    private static string Device(ClusterPlan plan, string address, string device, string port) => $"""
        ip link show {device} >/dev/null 2>&1 ||
          ip link add {device} address {Mac(address)} type veth peer name {port} netns {BridgeNamespace}
        echo 0 >/proc/sys/net/ipv4/conf/{device}/accept_redirects
        if cd /proc/sys/net/ipv6/conf/{device} 2>/dev/null; then echo 0 >accept_redirects; echo 0 >accept_ra; fi
        ip -batch - <<DEVICE
        address replace {address}/24 dev {device}
        {(plan.Spec.DualStack ? $"address replace {NodeNetwork.V6(address)}/64 dev {device} nodad" : "")}
        link set {device} up
        route replace {plan.Network.Prefix}.0/24 dev {device} proto kernel src {address}
        {(plan.Spec.DualStack ? $"route replace {NodeNetwork.V6(plan.Network.Prefix + ".0")}/64 dev {device} proto kernel metric 256" : "")}
        {string.Join('\n', Neighbors(plan, device))}
        DEVICE
        """;

    /// <summary>Includes the nodes that can be added later.</summary>
    private static IReadOnlyList<int> AllNodes(ClusterPlan plan) =>
    [
        .. Enumerable.Range(1, plan.Spec.HasStaticPods ? ClusterSpec.MaxReplicas : 0).Select(ClusterNetwork.ControlPlaneNode),
        .. Enumerable.Range(1, ClusterSpec.MaxNodes),
    ];

    /// <summary>Permanent entries do not count against <c>gc_thresh3</c>.</summary>
    private static IEnumerable<string> Neighbors(ClusterPlan plan, string device)
    {
        foreach (var address in AllNodes(plan).Select(plan.Network.NodeIp).Append(plan.Network.ControlPlane))
        {
            var entry = $"lladdr {Mac(address)} dev {device} nud permanent";
            yield return $"neighbor replace {address} {entry}";
            if (plan.Spec.DualStack) yield return $"neighbor replace {NodeNetwork.V6(address)} {entry}";
        }
    }

    private static string Port(string address, string port) => $"""
        ip -n {BridgeNamespace} link set {port} master {Bridge}
        bridge -n {BridgeNamespace} link set dev {port} learning off flood off
        bridge -n {BridgeNamespace} fdb replace {Mac(address)} dev {port} master static
        ip -n {BridgeNamespace} link set {port} up
        ip -n {BridgeNamespace} link show {port} >/dev/null # or the kernel may take a second to tell the bridge that the port is up
        """;
}
