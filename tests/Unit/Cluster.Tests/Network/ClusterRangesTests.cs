using System.Net;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Kinds.Machine;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Cluster.Planning;

namespace MiniKube.Cluster.Tests.Network;

public sealed class ClusterRangesTests
{
    private const string Routes = """
        [{"dst":"default","gateway":"192.168.1.1","dev":"eth0"}, {"dst":"0.0.0.0/1","dev":"tun0"}, {"dst":"10.89.0.0/24","dev":"podman1"},
         {"dst":"10.244.1.0/24","dev":"mk-host"}, {"type":"blackhole","dst":"10.96.7.0/24"}, {"dst":"100.64.0.9","dev":"tailscale0","table":"52"}]
        """;

    [Theory]
    [InlineData("192.168.1.0/24 172.17.0.0/16", "10.89.0.0/24 10.244.0.0/16 10.96.0.0/16")]
    [InlineData("10.89.0.0/24 10.244.3.0/24 10.96.0.2/32", "10.189.0.0/24 10.245.0.0/16 10.97.0.0/16")]
    [InlineData("10.0.0.0/8", "192.168.189.0/24 172.29.0.0/16 172.31.0.0/16")]
    [InlineData("10.0.0.0/8 172.16.0.0/12 192.168.0.0/16", "198.18.189.0/24 198.19.0.0/17 198.19.128.0/17")]
    public void A_new_cluster_avoids_the_networks_in_use(string used, string chosen)
    {
        var spec = ClusterRanges.Choose(new ClusterSpec().Plan, [], used.Split(' ').Select(IPNetwork.Parse));
        spec.Plan.Validate();
        Assert.Equal(chosen, $"{spec.NodeCidr} {spec.PodCidr} {spec.ServiceCidr}");
    }

    [Fact]
    public void The_other_networks_make_room_for_a_given_one()
    {
        var spec = ClusterRanges.Choose(new ClusterSpec { PodCidr = "10.64.0.0/10" }.Plan, ["--pod-cidr"], []);
        Assert.Equal("10.189.0.0/24 10.64.0.0/10 172.31.0.0/16", $"{spec.NodeCidr} {spec.PodCidr} {spec.ServiceCidr}");
    }

    [Fact]
    public void Default_routes_and_our_own_are_not_networks_in_use() => Assert.Equal(
        ["10.89.0.0/24 the device podman1", "10.96.7.0/24 a route", "100.64.0.9/32 the device tailscale0"],
        NetworksInUse.OfRoutes(Routes).Select(u => $"{u.Network} {u.User}"));

    [Fact]
    public void A_network_of_Podman_is_found_without_its_device() => Assert.Equal(IPNetwork.Parse("10.89.0.0/24"), Assert.Single(
        NetworksInUse.OfSubnets("""{"subnets": [{"subnet": "10.89.0.0/24", "gateway": "10.89.0.1"}, {"subnet": "fd00::/64"}]}""", "f")).Network);

    [Theory]
    [InlineData("10.5.0.0/16", null, null, "--node-cidr must be a /24, not 10.5.0.0/16")]
    [InlineData("10.5.0.7/24", null, null, "--node-cidr must be an IPv4 network such as 10.89.0.0/24, not \"10.5.0.7/24\"")]
    [InlineData("", null, null, "--node-cidr must be an IPv4 network")]
    [InlineData("127.0.1.0/24", null, null, "--node-cidr 127.0.1.0/24 has reserved addresses")]
    [InlineData(null, "010.1.0.0/16", null, "--pod-cidr must be an IPv4 network")]
    [InlineData(null, "fd00::/16", null, "--pod-cidr must be an IPv4 network")]
    [InlineData(null, "10.5.0.0/23", null, "--pod-cidr 10.5.0.0/23 is too small for 3 nodes")]
    [InlineData(null, null, "10.5.0.0/28", "--service-cidr must be between a /12 and a /27")]
    [InlineData(null, "10.96.0.0/12", null, "--pod-cidr 10.96.0.0/12 overlaps --service-cidr 10.96.0.0/16")]
    public void A_bad_network_is_refused_by_its_flag(string? nodes, string? pods, string? services, string message) =>
        Assert.StartsWith(message,
        Assert.Throws<ClusterException>(new ClusterSpec { NodeCidr = nodes!, PodCidr = pods!, ServiceCidr = services! }.Plan.Validate)
            .Message,
        StringComparison.Ordinal);

    [Theory]
    [InlineData("processes")]
    [InlineData("kubeadm")]
    public void Nothing_of_a_cluster_with_other_networks_names_the_default_ones(string layout)
    {
        var spec =
            new ClusterSpec { NodeCidr = "172.20.9.0/24", PodCidr = "172.21.0.0/16", ServiceCidr = "172.22.0.32/27", Layout = layout };
        var (processes, pki) = (spec.Plan.Processes(new ClusterPaths("/state")), spec.Plan.Certificates);
        var text = string.Join('\n', [.. processes.SelectMany(p => p.Arguments.Append(p.Address)), LoadBalancerProcess.Config(spec.Plan),
            BridgeScripts.SourceFilter(spec.Plan, []), BridgeScripts.Node(spec.Plan, 1), pki.ServerUrl, .. pki.ApiServerNames]);

        Assert.DoesNotMatch(@"\b10\.(89|244|96)\.", text);
        Assert.Contains("--cluster-dns=172.22.0.42", text, StringComparison.Ordinal);
        Assert.Equal("172.22.0.33", pki.KubernetesService);
    }
}
