using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cluster.Tests;

/// <summary>Builds the network in private namespaces, where it does not affect a running cluster. Node 3 is the attacker.</summary>
public sealed class BridgeTests
{
    private static readonly ClusterSpec Spec = new() { Nodes = 1, DualStack = true, Layout = "kubeadm", Stores = 1 };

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
        for address in 10.89.0.12 fd00:10:89::12 10.89.0.64; do $reach $address; on 1 $reach $address; done
        """);

    /// <param name="script">Can use <c>on NODE COMMAND</c>, and <c>$reach ADDRESS</c>, which fails unless the address answers.</param>
    private static async Task<string> RunAsync(string script) => (await Tool.RunAsync("unshare", ["--net", "--mount", "sh", "-e"], $$"""
        mount -t tmpfs none /run
        on() { node=$1; shift; nsenter --net=/run/netns/mk-node-$node "$@"; }
        echo '(: </dev/tcp/$1/1) 2>&1 | grep -q refused' >/run/reach
        reach='env LC_ALL=C bash /run/reach'
        {{BridgeScripts.Switch}}
        {{BridgeScripts.Machine(Spec)}}
        {{string.Join('\n', Enumerable.Range(1, 3).Select(n => BridgeScripts.Node(Spec, n)))}}
        {{script}}
        """)).Require();
}
