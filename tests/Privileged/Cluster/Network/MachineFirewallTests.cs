using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cluster.Tests.Network;

/// <summary>A machine in private namespaces, with a pod and two networks that send everything to it: <c>lan</c>, which has its address,
/// and <c>wan</c>. A port that refuses a connection has been reached.</summary>
public sealed class MachineFirewallTests
{
    private const string Router = "echo 1 >/proc/sys/net/ipv4/ip_forward";
    private const string Docker = Router + "; iptables -P FORWARD DROP";
    private const string Denying = "for chain in INPUT FORWARD OUTPUT; do iptables -P $chain DROP; done";
    private const string Rejecting = "for chain in INPUT FORWARD; do iptables -A $chain -j REJECT --reject-with icmp-host-prohibited; done";
    private const string Reboot = "nft flush ruleset; " + Router;

    private const string Native = """
        nft add table inet filter
        for hook in input forward output; do nft "add chain inet filter $hook { type filter hook $hook priority 0; policy drop; }"; done
        """;

    [Theory]
    [InlineData("", "")]
    [InlineData(Docker, "")]
    [InlineData(Denying, "iptables ")]
    [InlineData(Denying + "; iptables -N ufw-before-input; iptables -A INPUT -j ufw-before-input", "ufw ")]
    [InlineData(Rejecting, "iptables ")]
    [InlineData(Native, "nftables ")]
    public async Task Pods_get_through_and_others_do_not_until_the_machine_is_as_before(string machine, string firewall) =>
        Assert.Equal(firewall + "reached reached reached reached reached - - same", await RunAsync($"""
            {machine}
            before=$(state)
            wall identify; wall open; wall open
            reach pod 198.51.100.1 80
            reach pod 192.0.2.2 6443
            reach pod 192.0.2.2 10250
            reach "" 10.244.1.1 80
            reach lan 10.244.1.1 80
            blocked lan 198.51.100.1 80
            blocked wan 10.244.1.1 80
            wall check; wall close; wall close
            [ "$(state)" = "$before" ] && echo same || state
            """));

    [Theory]
    [InlineData(Router + "; wall open", true)]
    [InlineData("wall open; echo 'net.ipv4.ip_forward = 1' >/run/settings; wall open", true)]
    [InlineData("wall open; wall close; " + Router + "; wall open", true)]
    [InlineData("wall open; " + Reboot + "; wall open", false)]
    [InlineData("wall open; wall close; echo earlier >/run/firewall/closed; " + Reboot + "; wall open", false)]
    [InlineData(Docker + "; wall open; " + Reboot + "; wall open", false)]
    public async Task The_machine_forwards_for_others_only_if_it_would_without_the_cluster(string history, bool forwards) =>
        Assert.Equal(forwards ? "reached" : "-", await RunAsync($"{history}; {(forwards ? "reach" : "blocked")} lan 198.51.100.1 80"));

    [Theory]
    [InlineData(Docker)]
    [InlineData(Rejecting)]
    [InlineData(Native + "\nnft add rule inet filter output ct state established,related accept")]
    public async Task Clients_of_other_networks_reach_host_ports_and_node_ports(string machine) =>
        Assert.Equal("reached reached", await RunAsync($"""
            {machine}
            iptables -t nat -A PREROUTING -p tcp --dport 80 -j DNAT --to-destination 10.244.1.1
            iptables -t nat -A PREROUTING -p tcp --dport 30000 -j REDIRECT --to-ports 40000
            wall open
            reach wan 192.0.2.2 80
            reach wan 192.0.2.2 30000
            """));

    [Theory]
    [InlineData("", "0 0 30 0")]
    [InlineData("iptables -t nat -A CNI-HOSTPORT-DNAT -j RETURN", "0 0 30 5")]
    public async Task Closing_restores_the_settings_of_the_proxy_and_removes_unused_chains_of_host_ports(string use, string state) =>
        Assert.Equal(state, await RunAsync($"""
            cd /proc/sys/net/ipv4; echo 0 | tee conf/all/route_localnet >conf/all/accept_redirects; echo 30 >ipfrag_time
            wall open
            echo 1 | tee conf/all/route_localnet >ipfrag_time
            for chain in DNAT MASQ; do iptables -t nat -N CNI-HOSTPORT-$chain; done
            iptables -t nat -A OUTPUT -j CNI-HOSTPORT-DNAT
            iptables -t nat -A POSTROUTING -m comment --comment "CNI portfwd requiring masquerade" -j CNI-HOSTPORT-MASQ
            {use}
            wall close
            cat conf/all/route_localnet conf/all/accept_redirects ipfrag_time; iptables -t nat -S | grep CNI | wc -l
            """));

    [Theory]
    [InlineData("", "reached 1 0")]
    [InlineData("ip route add default via 192.0.2.1", "reached 0 0")]
    public async Task The_machine_reaches_cluster_IPs_with_or_without_a_default_route(string route, string expected) =>
        Assert.Equal(expected, await RunAsync($"""
            {route}
            iptables -t nat -A OUTPUT -d 10.96.0.10 -j DNAT --to-destination 10.244.1.1
            wall open; reach "" 10.96.0.10 80; ip route show 10.96.0.0/16 | wc -l
            wall close; ip route show 10.96.0.0/16 | wc -l
            """));

    [Theory]
    [InlineData("port 6443,2379,2380,10250,10260`")]
    [InlineData("--zone=trusted --add-source=MACHINES")]
    public void The_hint_of_a_failed_join_opens_all_that_machines_need(string part) =>
        Assert.Contains(part, MachinePorts.HowToOpen(2379), StringComparison.Ordinal);

    [Fact]
    public async Task Another_CNI_plugin_decides_about_its_pods() => Assert.Equal("reached - -", await RunAsync("""
        wall open
        reach pod 198.51.100.1 80
        blocked lan 198.51.100.1 80
        iptables -A FORWARD -j DROP
        blocked pod 198.51.100.1 80
        """, podNetwork: "none"));

    [Theory]
    [InlineData("", "1 0")]
    [InlineData("iptables -t mangle -N KUBE-IPTABLES-HINT", "1 1")]
    public async Task Plugins_find_the_hint_at_the_variant_of_iptables(string otherKubelet, string counts) =>
        Assert.Equal(counts, await RunAsync($"""
            {otherKubelet}
            for action in open close; do wall $action; iptables -t mangle -S | grep KUBE-IPTABLES-HINT | wc -l; done
            """));

    [Fact]
    public async Task The_rules_of_the_proxy_come_first_and_other_ports_stay_closed() => Assert.Equal("- -", await RunAsync($"""
        {Denying}
        iptables -N KUBE-SERVICES; iptables -A KUBE-SERVICES -j DROP; iptables -A FORWARD -j KUBE-SERVICES
        wall open
        blocked pod 198.51.100.1 80
        blocked pod 192.0.2.2 22
        """));

    [Theory]
    [InlineData("auto", "inet mk-pod-packets")]
    [InlineData("auto", "ip kube-proxy")]
    [InlineData("none", "ip plugin")]
    public async Task The_tables_of_the_proxy_and_of_plugins_are_left_alone(string podNetwork, string table) =>
        Assert.Equal("-", await RunAsync($$"""
            wall open
            nft add table {{table}}
            nft "add chain {{table}} screening { type filter hook forward priority 0; }; add rule {{table}} screening tcp dport 80 drop"
            wall check; wall open
            blocked pod 198.51.100.1 80
            """, podNetwork));

    [Fact]
    public async Task Forwarding_stays_on_for_an_engine_that_was_started_meanwhile() =>
        Assert.Equal("1", await RunAsync("wall open; ip link add docker0 type bridge; wall close; cat /proc/sys/net/ipv4/ip_forward"));

    [Theory]
    [InlineData("nft flush ruleset", "its rules in iptables have been removed")]
    [InlineData("echo 0 >/proc/sys/net/ipv4/ip_forward", "forwarding is switched off")]
    [InlineData("echo 0 >/proc/sys/net/ipv4/conf/lan/forwarding", "forwarding is switched off")]
    [InlineData("echo 0 >/proc/sys/net/ipv4/conf/veth1/forwarding", "forwarding is switched off")]
    [InlineData("iptables -F MK-MACHINE-INPUT", "its rules in iptables have been changed")]
    [InlineData("ip route del 10.96.0.0/16", "there is no route to cluster IPs")]
    [InlineData("ip link add vms type bridge", "the machine's bridges, address or forwarding settings have changed")]
    [InlineData(Native, "the nftables table filter lacks its rules")]
    public async Task Damage_is_named_and_repaired(string damage, string text) =>
        Assert.Equal(text + " reached",
            await RunAsync($"wall open; {damage}; wall check; wall open; wall check; reach pod 198.51.100.1 80"));

    [Theory]
    [InlineData("ufw", true, "sudo ufw allow proto tcp from MACHINES to any port 6443,2379,2380,10250,10260\n  sudo ufw allow 6443/tcp")]
    [InlineData("ufw", false, "sudo ufw allow proto tcp from MACHINES to any port 10250,10260")]
    [InlineData("firewalld", false, "--add-source=MACHINES --add-source=10.244.0.0/16\n  sudo firewall-cmd --reload")]
    [InlineData("", true, null)]
    public void The_advice_has_the_commands_for_the_ports_of_the_machine(string firewall, bool isControlPlane, string? end) =>
        Assert.Equal(end, MachineFirewall.Advice(firewall, Spec("auto", isControlPlane))?[^(end?.Length ?? 1)..]);

    private static ClusterSpec Spec(string podNetwork, bool isControlPlane = true) => new ClusterSpec().On(
        new MachineSpec { Name = "one", Address = "192.0.2.2", PodNetwork = podNetwork, IsControlPlane = isControlPlane });

    /// <returns>The lines of the output, joined by spaces.</returns>
    private static async Task<string> RunAsync(string script, string podNetwork = "auto")
    {
        var result = await Tool.RunAsync("unshare", ["--net", "--mount", "sh", "-e"], $$"""
            mount -t tmpfs none /run
            ip link set lo up
            echo 0 >/proc/sys/net/ipv4/ip_forward
            wall() { settings=/run/settings sh -c "$SCRIPT" machine-firewall "$1" </dev/null; }
            try() {
              ${2:+nsenter --net=/run/netns/$2} timeout $1 env LC_ALL=C bash -c ": </dev/tcp/$3/$4" 2>&1 </dev/null |
                grep -q refused && echo reached || echo -
            }
            reach() { try 60 "$@"; }
            blocked() { try 0.5 "$@"; }
            state() { iptables -S; nft -s list table inet filter 2>/dev/null || true; grep . /proc/sys/net/ipv4/conf/*/forwarding; }
            connect() {
              ip netns add $1
              ip link add $2 up type veth peer name eth0 netns $1; ip address add $3.2/24 dev $2
              printf '%s\n' "link set eth0 up" "address add $3.1/24 dev eth0" "route add default via $3.2" | ip -n $1 -batch -
            }
            connect wan wan 198.51.100; connect lan lan 192.0.2; connect pod veth1 10.244.1
            cd /
            {{script}}
            """, [("SCRIPT", MachineFirewall.Script), .. MachineFirewall.Variables(Spec(podNetwork), new ClusterPaths("/run"))]);
        return string.Join(' ', result.Require().Split('\n', StringSplitOptions.RemoveEmptyEntries));
    }
}
