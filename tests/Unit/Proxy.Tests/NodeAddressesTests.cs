using MiniKube.Machinery.Api.Rules;
using MiniKube.Node.Proxy;
using MiniKube.Node.Proxy.PodNetwork;
using MiniKube.Node.Proxy.Services;
using static MiniKube.Proxy.Tests.ServiceScenario;

namespace MiniKube.Proxy.Tests;

public sealed class NodeAddressesTests
{
    [Theory]
    [InlineData("all", null)]
    [InlineData("0.0.0.0/0", null)]
    [InlineData("primary", "192.0.2.1/32")]
    [InlineData("localhost 10.0.0.0/8 2001:db8::/32", "127.0.0.0/8 10.0.0.0/8")]
    [InlineData("2001:db8::/32", "")]
    public void The_flag_chooses_the_networks_that_have_node_ports(string flag, string? networks) => Assert.Equal(
        networks?.Split(' ', StringSplitOptions.RemoveEmptyEntries), NodePortAddresses.Of(flag.Split(' '), IpFamily.V4, "192.0.2.1"));

    [Fact]
    public void Only_packets_to_those_networks_reach_the_node_ports()
    {
        var service = Service("web", new() { Type = "NodePort", Ports = [Port(nodePort: 30080)] });
        var ports = Ports([service], Slice("web", Ready("10.244.0.2")));
        var rules = ServiceRules.Build(ports, ClusterCidr, 40000, [], ["192.0.2.1/32"]).Table("nat")["KUBE-SERVICES"]!;
        var jump = Assert.Single(rules, rule => rule.EndsWith("-j KUBE-NODEPORTS", StringComparison.Ordinal));
        Assert.Contains("-d 192.0.2.1/32", jump, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, 500_000, "auto", 500_000L)]
    [InlineData(2_000_000, 500_000, "auto", 1_048_576L)]
    [InlineData(0, 500_000, "auto", null)]
    [InlineData(1, 500_000, "direct", null)]
    public void A_machine_tracks_as_many_connections_as_with_kube_proxy(int perCore, int least, string network, long? connections)
    {
        var options = new ProxyOptions { ConntrackMaxPerCore = perCore, ConntrackMin = least, PodNetwork = network };
        Assert.Equal(connections, KernelSettings.TableSizes(options).Select(size => (long?)size.Least).FirstOrDefault());
    }
}
