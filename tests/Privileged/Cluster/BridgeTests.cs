using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Cluster.Processes;
using ApiNode = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Cluster.Tests;

/// <summary>Builds the network in private namespaces, where it does not affect a running cluster. Node 3 is the attacker.</summary>
public sealed class BridgeTests
{
    private static readonly ClusterSpec Spec = new() { Nodes = 1, DualStack = true, Layout = "kubeadm", Stores = 1 };

    private static readonly ApiNode[] Nodes = [.. Enumerable.Range(1, 3).Select(n => new ApiNode
    {
        Metadata = new() { Name = $"node-{n}" },
        Spec = new() { PodCIDRs = [$"10.244.{n}.0/24", $"fd00:10:244:{n}::/64"] },
    })];

    private static readonly string Setup = $"""
        {BridgeScripts.Switch}
        {BridgeScripts.Machine(Spec.Plan)}
        {string.Join('\n', Enumerable.Range(1, 3).Select(n => BridgeScripts.Node(Spec.Plan, n)))}
        """;

    [Theory]
    [InlineData("on 2", "10.89.0.12", "10.89.0.11", "0b")]
    [InlineData("on 2", "10.89.0.12", "10.89.0.1", "01")]
    [InlineData("", "10.89.0.1", "10.89.0.215", "d7")]
    [InlineData("on 1", "fd00:10:89::11", "fd00:10:89::12", "0c")]
    public async Task A_node_cannot_claim_the_ip_address_of_another(string onVictim, string victim, string claimed, string mac) =>
        Assert.Contains($"lladdr 02:00:0a:59:00:{mac}", await RunAsync($"""
            on 3 $reach {victim}
            on 3 ip address add {claimed} dev eth0 nodad
            on 3 ip route add {victim} dev eth0 src {claimed}
            on 3 ip neighbor flush to {victim} nud all
            on 3 bash -c 'echo >/dev/udp/{victim}/1'
            {onVictim} ip neighbor show {claimed}
            """));

    [Fact]
    public async Task A_node_cannot_claim_the_mac_address_of_another() =>
        Assert.Contains("02:00:0a:59:00:0b dev mkv-1 ", await RunAsync("""
            on 3 $reach 10.89.0.12
            on 3 ip link set eth0 address 02:00:0a:59:00:0b
            on 3 bash -c 'echo >/dev/udp/10.89.0.12/1'
            bridge -n mk-switch fdb show
            """));

    [Fact]
    public async Task A_node_cannot_send_with_the_addresses_of_others()
    {
        string[] forged = ["10.89.0.1", "10.89.0.11", "10.89.0.215", "10.244.1.5", "fd00:10:89::11", "fd00:10:244:1::5"];
        string[] unowned = ["10.89.0.64", "10.96.0.10", "192.0.2.1", "127.0.0.2", "fd00:10:96::a"];
        string[] allowed = ["10.89.0.13", "10.244.3.5", "fd00:10:89::13", "fd00:10:244:3::5"];

        Assert.Equal(allowed, await ArrivingAsync(mac: "0c", [.. forged, .. unowned, .. allowed], s => $"{s},{Target(s)},80"));

        static string Target(string source) => source.Contains(':') ? "fd00:10:89::12" : source == "127.0.0.2" ? "127.0.0.1" : "10.89.0.12";
    }

    [Fact]
    public async Task Only_the_machine_can_send_to_a_load_balancer_across_the_bridge() =>
        Assert.Equal(["10.244.3.99"], await ArrivingAsync(mac: "0c", ["10.89.0.13", "10.244.3.5", "10.244.3.99"],
            s => s == "10.244.3.99" ? $"{s},10.89.0.12,80" : $"{s},10.89.0.64,80"));

    /// <summary>The machine may forward packets, and its load balancer limits connections by address.</summary>
    [Theory]
    [InlineData("10.96.0.10", "10.89.0.1", 40000, true)]
    [InlineData("10.89.0.64", "192.0.2.1", 40000, true)]
    [InlineData("10.244.3.5", "10.89.0.1", 40000, true)]
    [InlineData("10.89.0.13", "10.89.0.1", 6443, true)]
    [InlineData("10.96.0.10", "10.244.1.5", 40000, false)]
    [InlineData("10.96.0.10", "10.89.0.11", 40000, false)]
    [InlineData("10.244.3.5", "10.89.0.1", 6443, false)]
    [InlineData("10.89.0.150", "10.89.0.1", 6443, false)]
    [InlineData("10.244.3.5", "10.89.0.1", 6445, false)]
    [InlineData("10.244.3.5", "10.89.0.211", 6443, false)]
    [InlineData("10.89.0.13", "10.96.0.1", 443, false)]
    [InlineData("fd00:10:96::a", "fd00:10:89::1", 40000, true)]
    [InlineData("fd00:10:96::a", "fd00:10:244:1::5", 40000, false)]
    [InlineData("fd00:10:89::13", "fd00:10:96::1", 443, false)]
    public async Task The_machine_gets_replies_from_Services_but_no_disguised_requests(string source, string target, int port, bool arrives)
    {
        const string Last = "10.244.3.99";
        var arrived = await ArrivingAsync(mac: "01", [source, Last], s => s == Last ? $"{s},10.89.0.1,80" : $"{s},{target},{port}");
        Assert.Equal(arrives ? [source, Last] : [Last], arrived);
    }

    /// <summary>Masquerading chooses any source port.</summary>
    [Fact]
    public Task A_pod_can_reply_to_a_node_at_the_port_of_an_API_server() => RunAsync("""
        on 3 ip address add 10.244.3.5 dev lo
        on 2 ip route add 10.244.3.0/24 via 10.89.0.13
        cd /
        on 2 python3 -c 'import socket; socket.create_connection(("10.244.3.5", 1), 60, ("", 6444))' 2>&1 | grep -q ConnectionRefused
        """);

    [Fact]
    public void Pod_addresses_are_not_checked_if_the_network_plugin_ignores_the_ranges_of_nodes()
    {
        var labels = new Dictionary<string, string> { ["node-restriction.kubernetes.io/any-pod-address"] = "true" };
        var rules =
            BridgeScripts.SourceFilter(Spec.Plan, [Nodes[0], Nodes[1] with { Metadata = new() { Name = "node-2", Labels = labels } }]);
        Assert.Contains("10.89.0.11", rules, StringComparison.Ordinal);
        Assert.DoesNotContain("10.244.1.", rules, StringComparison.Ordinal);
    }

    [Fact]
    public void Routes_ignore_the_address_that_a_node_reports()
    {
        var forged = Nodes[0] with { Status = new() { Addresses = [new() { Type = "InternalIP", Address = "203.0.113.1" }] } };
        Assert.Equal(
            [
                "10.244.1.0/24 via 10.89.0.11", "fd00:10:244:1::/64 via fd00:10:89::11",
                "10.96.0.0/16 via 10.89.0.11", "fd00:10:96::/112 via fd00:10:89::11",
            ],
            BridgeScripts.Routes(Spec.Plan, [forged, Nodes[1]]));
    }

    [Fact]
    public async Task Redirects_and_router_advertisements_are_ignored() =>
        Assert.Equal("000000", (await RunAsync("""
            settings() { for s in 4/conf/$1/accept_redirects 6/conf/$1/accept_redirects 6/conf/$1/accept_ra
                do echo /proc/sys/net/ipv$s; done; }
            cat $(settings mk-host)
            on 1 cat $(settings eth0)
            """)).ReplaceLineEndings(""));

    [Fact]
    public Task Nodes_and_load_balancers_are_reachable_after_a_partition() => RunAsync("""
        on 2 ip address add 10.89.0.64 dev lo
        $reach 10.89.0.12
        ip -n mk-switch link set mkv-2 down
        ip -n mk-switch link set mkv-2 up
        for address in 10.89.0.12 fd00:10:89::12; do $reach $address; on 1 $reach $address; done
        $reach 10.89.0.64
        """);

    [Theory]
    [InlineData("true")]
    [InlineData("on 2 ip route flush table main; on 2 ip -6 route flush table main")]
    [InlineData("on 2 ip link set eth0 down")]
    [InlineData("ip route flush dev mk-host")]
    [InlineData("ip -n mk-switch link del mk-br0")]
    public Task Running_the_scripts_again_repairs_the_network(string damage) => RunAsync($"""
        routes=$(on 2 ip route)
        {damage}
        {Setup}
        [ "$(on 2 ip route)" = "$routes" ]
        on 2 ip -6 route get 2001:db8::1
        for address in 10.89.0.12 fd00:10:89::12; do $reach $address; on 1 $reach $address; done
        """);

    [Theory]
    [InlineData("ip -n mk-switch link set mkv-2 down")]
    [InlineData("ip -n mk-switch link del mkv-2")]
    public Task A_disconnected_node_is_not_reconnected(string disconnect) => RunAsync($"""
        {disconnect}
        (
        {BridgeScripts.Node(Spec.Plan, 2)}
        ) 2>&1 | grep disconnected
        [ -z "$(ip -n mk-switch link show mkv-2 up)" ]
        """);

    /// <summary>Node 3 sends a TCP packet from each source to node 2 or the machine. The last one must arrive.</summary>
    /// <param name="packet">Returns <c>source,destination,port</c>.</param>
    private static async Task<IEnumerable<string>> ArrivingAsync(string mac, string[] sources, Func<string, string> packet)
    {
        var receiver = mac == "01" ? "env" : "on 2";
        // Linux accepts frames with any number of tags for VLAN 0. Frames from one CPU arrive in order.
        var received = await RunAsync($$"""
            cd /
            cat >/run/send <<'END'
            import os, socket, sys
            link = socket.socket(socket.AF_PACKET, socket.SOCK_RAW)
            link.bind(("eth0", 0))
            os.sched_setaffinity(0, [min(os.sched_getaffinity(0))])
            for tags in 3, 2, 1, 0:
                for source, target, port in (text.split(",") for text in sys.argv[1:]):
                    if ":" in source:
                        addresses = socket.inet_pton(socket.AF_INET6, source) + socket.inet_pton(socket.AF_INET6, target)
                        header = bytes.fromhex("86dd 60000000 0014 0640") + addresses
                    else:
                        header = bytes.fromhex("4500 0028 00000000 4006 0000") + socket.inet_aton(source) + socket.inet_aton(target)
                        checksum = -int.from_bytes(header, "big") % 0xffff
                        header = b"\x08\0" + header[:10] + checksum.to_bytes(2, "big") + header[12:]
                    tcp = b"\0\x50" + int(port).to_bytes(2, "big") + bytes(16)
                    link.send(bytes.fromhex("02000a5900{{mac}} 02000a59000d" + "81000000" * tags) + header + tcp)
            END
            on 3 $reach 10.89.0.12
            on 3 $reach 10.89.0.1
            {{receiver}} nft -f - <<END
            table inet seen {
              set v4 { type ipv4_addr; flags dynamic; }
              set v6 { type ipv6_addr; flags dynamic; }
              chain input { type filter hook prerouting priority 0; tcp sport 80 add @v4 { ip saddr }; tcp sport 80 add @v6 { ip6 saddr }; }
            }
            END
            on 3 python3 /run/send {{string.Join(' ', sources.Select(packet))}}
            for try in $(seq 6000); do {{receiver}} nft list ruleset | grep -q {{sources[^1]}} && break; sleep 0.01; done
            {{receiver}} nft list ruleset
            """);
        return sources.Intersect(received.Split([' ', ',', '\n', '\t']));
    }

    /// <param name="script">Can use <c>on NODE COMMAND</c>, and <c>$reach ADDRESS</c>, which fails unless the address answers.</param>
    private static async Task<string> RunAsync(string script) => (await Tool.RunAsync("unshare", ["--net", "--mount", "sh", "-e"], $$"""
        mount -t tmpfs none /run
        on() { node=$1; shift; nsenter --net=/run/netns/mk-node-$node "$@"; }
        echo '(: </dev/tcp/$1/1) 2>&1 | grep -q refused' >/run/reach
        reach='env LC_ALL=C bash /run/reach'
        {{Setup}}
        {{BridgeScripts.SourceFilter(Spec.Plan, Nodes)}}
        {{script}}
        """)).Require();
}
