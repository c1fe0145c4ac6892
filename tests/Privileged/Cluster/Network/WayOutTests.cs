using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cluster.Tests.Network;

/// <summary>A machine in private namespaces, with one node and two other networks: <c>wan</c>, which has no route to the cluster, and
/// <c>lan</c>, which sends everything to the machine. A port that refuses a connection has been reached.</summary>
public sealed class WayOutTests
{
    private const string Docker = "echo 1 >/proc/sys/net/ipv4/ip_forward; iptables -P FORWARD DROP";
    private const string Podman = "echo 1 >/proc/sys/net/ipv4/ip_forward";
    private const string Denying = "for chain in INPUT FORWARD OUTPUT; do iptables -P $chain DROP; done";
    private const string Rejecting = "for chain in INPUT FORWARD; do iptables -A $chain -j REJECT --reject-with icmp-host-prohibited; done";

    private const string Native = """
        nft add table inet filter
        for hook in input forward output; do nft "add chain inet filter $hook { type filter hook $hook priority 0; policy drop; }"; done
        """;

    private static readonly ClusterSpec Spec = new() { Nodes = 1, NodeCidr = "10.200.3.0/24", HasResolver = true };

    [Theory]
    [InlineData("")]
    [InlineData(Docker)]
    [InlineData(Podman)]
    [InlineData(Denying)]
    [InlineData(Rejecting)]
    [InlineData(Native)]
    public async Task Nodes_get_out_and_nothing_gets_in_until_the_machine_is_as_before(string machine) =>
        Assert.Equal("reached reached reached - same", await RunAsync($"""
            {machine}
            before=$(state)
            way open; way open
            reach mk-node-1 198.51.100.1 80
            reach mk-node-1 10.200.3.1 6443
            reach "" 10.200.3.11 10250
            blocked lan 10.200.3.11 10250
            way check
            way close
            [ "$(state)" = "$before" ] && echo same || state
            """));

    [Theory]
    [InlineData("", "-")]
    [InlineData(Podman, "reached")]
    public async Task The_machine_forwards_for_others_only_if_it_did_before(string machine, string expected) =>
        Assert.Equal(expected, await RunAsync($"""
            {machine}
            on wan ip route add 192.0.2.0/24 via 198.51.100.2
            way open
            {(expected == "-" ? "blocked" : "reach")} lan 198.51.100.1 80
            """));

    [Fact]
    public async Task Forwarding_stays_on_for_an_engine_that_was_started_meanwhile() =>
        Assert.Equal("1 1",
            await RunAsync($"way open; {Docker}; way close; cat /proc/sys/net/ipv4/conf/wan/forwarding /proc/sys/net/ipv4/ip_forward"));

    [Fact]
    public async Task Other_ports_of_the_machine_stay_closed_to_nodes() =>
        Assert.Equal("-", await RunAsync($"{Denying}; way open; blocked mk-node-1 10.200.3.1 22"));

    [Theory]
    [InlineData("nft flush ruleset", "its rules in iptables have been removed")]
    [InlineData("echo 0 >/proc/sys/net/ipv4/conf/wan/forwarding", "forwarding is switched off for wan")]
    [InlineData(Podman, "it drops the traffic that another program has since switched forwarding on for")]
    public async Task Damage_is_named_and_repaired(string damage, string text) =>
        Assert.Equal(text + " reached",
            await RunAsync($"way open; {damage}; way check; way open; way check; reach mk-node-1 198.51.100.1 80"));

    [Fact]
    public async Task A_node_that_asks_a_loopback_name_server_gets_the_resolver_and_others_do_not() =>
        Assert.Equal("resolver -", await RunAsync($$"""
            way open
            on mk-node-1 sh -e <<'END'
            {{NodeNameServers.Script(Spec.Plan, new NameServers("nameserver 127.0.0.53"))}}
            END
            python3 -c 'import socket; s = socket.create_server(("10.200.3.1", 10053)); print(flush=True); s.accept()[0].send(b"resolver")' |
              { read -r _; on mk-node-1 bash -c 'cat </dev/tcp/127.0.0.53/53'; echo; }
            blocked lan 10.200.3.1 10053
            """));

    /// <returns>The lines of the output, joined by spaces.</returns>
    private static async Task<string> RunAsync(string script)
    {
        var result = await Tool.RunAsync("unshare", ["--net", "--mount", "sh", "-e"], $$"""
            mount -t tmpfs none /run
            ip link set lo up
            echo 0 >/proc/sys/net/ipv4/ip_forward
            on() { where=$1; shift; ${where:+nsenter --net=/run/netns/$where} "$@" ; }
            way() { sh -c "$SCRIPT" way-out "$1" </dev/null; }
            try() { on "$2" timeout $1 env LC_ALL=C bash -c ": </dev/tcp/$3/$4" 2>&1 </dev/null | grep -q refused && echo reached || echo -; }
            reach() { try 60 "$@"; }
            blocked() { try 1 "$@"; }
            state() { nft -s list ruleset 2>/dev/null; grep . /proc/sys/net/ipv4/conf/*/forwarding | grep -v mk-host; ls /run/mk 2>/dev/null || true; }
            connect() {
              ip netns add $1
              ip link add $1 type veth peer name eth0 netns $1
              ip address add $2.2/24 dev $1; ip link set $1 up
              ip -n $1 address add $2.1/24 dev eth0; ip -n $1 link set eth0 up
            }
            connect wan 198.51.100; ip route add default via 198.51.100.1
            connect lan 192.0.2; ip -n lan route add default via 192.0.2.2
            {{BridgeScripts.Switch}}
            {{BridgeScripts.Machine(Spec.Plan)}}
            {{BridgeScripts.Node(Spec.Plan, 1)}}
            cd /
            {{script}}
            """, [("SCRIPT", WayOut.Script), .. WayOut.Variables(Spec.Plan)]);
        return string.Join(' ', result.Require().Split('\n', StringSplitOptions.RemoveEmptyEntries));
    }
}
