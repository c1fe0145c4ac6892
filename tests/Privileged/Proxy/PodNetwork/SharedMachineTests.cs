using System.Net;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Node.Proxy;
using MiniKube.Node.Proxy.PodNetwork;
using MiniKube.Node.Proxy.Protections;
using MiniKube.Node.Proxy.Services;

namespace MiniKube.Proxy.Tests.PodNetwork;

/// <summary>What differs if the proxy runs in the network namespace of a machine.</summary>
public sealed class SharedMachineTests : IAsyncLifetime
{
    private readonly TestNode _node = new();

    public async ValueTask InitializeAsync() => await _node.CreateAsync();

    public async ValueTask DisposeAsync() => await _node.RemoveAsync();

    [Theory]
    [InlineData("direct", "1 1 1")]
    [InlineData("auto", "1 2 1")]
    [InlineData("none", "1 2 30")]
    public async Task Only_the_kernel_settings_that_the_pod_network_needs_are_changed(string podNetwork, string values)
    {
        await TwoSubnets.RunAsync(_node, "cd /proc/sys/net/ipv4; echo 0 >ip_forward; echo 2 >conf/default/rp_filter; echo 30 >ipfrag_time");

        await _node.CallAsync(() => KernelSettings.Apply(new ProxyOptions { PodNetwork = podNetwork, MultiTenant = true }));

        var actual = await TwoSubnets.RunAsync(_node, "cd /proc/sys/net/ipv4; cat ip_forward conf/default/rp_filter ipfrag_time");
        Assert.Equal(values, actual.ReplaceLineEndings(" ").Trim());
    }

    [Theory]
    [InlineData(false, "FORWARD")]
    [InlineData(true, "FORWARD INPUT")]
    public void The_connections_of_pods_to_an_API_server_on_their_own_machine_are_limited(bool includesOwnNode, string chains)
    {
        var rules = new RuleSet(IpFamily.V4);
        new ApiConnections("n1", null!, null!).AddTo(rules, ["10.244.1.0/24"], [IPEndPoint.Parse("192.0.2.11:6443")], includesOwnNode);
        Assert.Equal(chains, string.Join(' ', rules.Jumps.Select(jump => jump.Chain)));
    }
}
