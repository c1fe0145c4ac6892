using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Node.Proxy;
using MiniKube.Node.Proxy.Composition;
using MiniKube.Node.Proxy.LoadBalancers;
using MiniKube.Node.Proxy.PodNetwork;
using static MiniKube.Proxy.Tests.PodNetwork.TwoSubnets;

namespace MiniKube.Proxy.Tests.PodNetwork;

public sealed class PodRoutesTests : IAsyncLifetime
{
    private const string State = "ip -br link | cut -d' ' -f1; ip route; iptables-save | grep -E 'KUBE|MK-' || true";
    private readonly TwoSubnets _network = new();

    public async ValueTask InitializeAsync() => await _network.CreateAsync();

    public async ValueTask DisposeAsync() => await _network.RemoveAsync();

    [Fact]
    public async Task The_tunnel_follows_the_nodes_is_repaired_and_is_cleaned_up()
    {
        var (near, far) = (await _network.AddMachineAsync(1, "192.0.2.11"), await _network.AddMachineAsync(3, "198.51.100.13"));
        var before = await RunAsync(near.Host, State);
        using var server = await far.ListenAsync();
        await AssertConnectedAsync();
        Assert.True(ChecksumOffload.IsDisabled(Tunnel.Device, TestMachine.SocketsOf(near.Host)));
        Assert.Contains(" mtu 1350 ", await RunAsync(far.Host, "ip link show mk-vxlan"), StringComparison.Ordinal);
        var restarted = new TestMachine(1, near.Address, near.Host, near.Pod, new ProxyOptions { PodNetwork = "auto" });
        Assert.Equal(0, await restarted.SyncAsync([near, far]));

        await RunAsync(far.Host, "ip address flush eth0; ip address add 198.51.100.23/24 dev eth0; ip route add default via 198.51.100.1");
        await far.SyncAsync([near, far]);
        Assert.EndsWith("no network interface has the node's address 198.51.100.13", far.Routes.Problem, StringComparison.Ordinal);
        far.Address = "198.51.100.23";
        await AssertConnectedAsync();

        await RunAsync(near.Host, "ip link set mk-vxlan down; ip address flush mk-vxlan; bridge fdb del 02:89:0a:f4:03:00 dev mk-vxlan");
        await RunAsync(far.Host, "ip link del mk-vxlan");
        await AssertConnectedAsync();

        await near.SyncAsync([near]);
        Assert.Empty(await RunAsync(near.Host,
            "ip route show dev mk-vxlan; ip -4 neighbor show dev mk-vxlan; bridge fdb show dev mk-vxlan | grep permanent || true"));
        await ProxyProcess.CleanUpAsync(near.Host, NullLogger.Instance, default);
        Assert.Equal(before, await RunAsync(near.Host, State));

        async Task AssertConnectedAsync()
        {
            await Task.WhenAll(near.SyncAsync([near, far]), far.SyncAsync([near, far]));
            Assert.Null(near.Routes.Problem ?? far.Routes.Problem);
            Assert.Equal("10.244.1.0", await TalkAsync(near.Host, far.PodIP + ":8080", server));
        }
    }

    [Theory]
    [InlineData("auto", 32)]
    [InlineData("vxlan", 24)]
    public async Task A_node_uses_the_tunnel_to_a_neighbor_that_does(string podNetwork, int prefixLength)
    {
        var one = await _network.AddMachineAsync(1, "192.0.2.11");
        var two = await _network.AddMachineAsync(2, "192.0.2.12", new ProxyOptions { PodNetwork = podNetwork }, prefixLength);
        using var server = await two.ListenAsync();
        await one.SyncAsync([one, two]);
        Assert.Equal("eth0", await one.DeviceToAsync(two));

        await UntilAsync(async () =>
        {
            await two.SyncAsync([one, two]);
            await one.SyncAsync([one, two]);
            return await one.DeviceToAsync(two) == Tunnel.Device;
        });

        Assert.Equal(one.PodIP, await TalkAsync(one.Pod, two.PodIP + ":8080", server));
    }

    [Fact]
    public async Task A_direct_route_that_cannot_be_made_is_a_problem_until_its_node_is_gone()
    {
        var near = await _network.AddMachineAsync(1, "192.0.2.11", new ProxyOptions());
        TestMachine far = new(3, "198.51.100.13", near.Host, near.Pod, new()), neighbor = new(4, "192.0.2.14", near.Host, near.Pod, new());

        await near.Routes.SyncAsync([near.Node, far.Node, neighbor.Node], default);
        Assert.Matches("^cannot write the route to pods 10.244.3.0/24 via 198.51.100.13: .*(gateway|unreachable)", near.Routes.Problem);
        Assert.Equal("eth0", await near.DeviceToAsync(neighbor));

        await near.Routes.SyncAsync([near.Node, neighbor.Node], default);
        Assert.Null(near.Routes.Problem);
    }

    [Fact]
    public async Task Without_a_pod_network_only_the_rules_of_Services_are_left()
    {
        var near = await _network.AddMachineAsync(1, "192.0.2.11");
        TestMachine[] all = [near, new(3, "198.51.100.13", near.Host, near.Pod, new()), new(4, "192.0.2.14", near.Host, near.Pod, new())];
        await near.SyncAsync(all);
        var (options, time, log) = (new ProxyOptions { PodNetwork = "none" }, TimeProvider.System, NullLogger.Instance);
        await using var client = KubeClient.FromConfig(new ClientConfig { Server = new Uri("http://127.0.0.1:1") });
        await using var healthChecks = new HealthCheckPorts(time);
        using var loop = new ProxyLoop(options, "node-1", client.Server, new InformerFactory(client, NullLoggerFactory.Instance, time),
            near.Host, healthChecks, new(new MetricRegistry()), new EventRecorder(client, "proxy", "n1", time, log), time, log);

        await loop.SyncRulesAsync(default);
        await new TestMachine(1, near.Address, near.Host, near.Pod, options).Routes.SyncAsync([.. all.Select(m => m.Node)], default);

        var state = await RunAsync(near.Host, State);
        Assert.Contains("-j KUBE-SERVICES", state, StringComparison.Ordinal);
        Assert.DoesNotMatch("MK-|mk-vxlan|proto 89", state);
    }

    [Theory]
    [InlineData("flannel", "10.244.0.0/16", "--pod-network: \"flannel\" is not supported; use direct, auto, vxlan or none")]
    [InlineData("auto", "10.244.0.0/16,fd00::/56", null)]
    [InlineData("none", "10.244.0.0/16,fd00::/56", null)]
    public void The_flag_is_validated(string podNetwork, string cidr, string? problem) =>
        Assert.Equal(problem, new ProxyOptions { Kubeconfig = "file", PodNetwork = podNetwork, ClusterCidr = cidr }.Validate());
}
