using System.Net;
using System.Net.Sockets;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Networking;
using MiniKube.Node.Proxy;
using MiniKube.Node.Proxy.Composition;
using MiniKube.Node.Proxy.Iptables;
using MiniKube.Node.Proxy.PodNetwork;
using MiniKube.Node.Proxy.Policies;
using static MiniKube.Proxy.Tests.PodNetwork.TwoSubnets;
using static MiniKube.Proxy.Tests.ServiceScenario;

namespace MiniKube.Proxy.Tests.PodNetwork;

/// <summary>Real packets between machines on two subnets.</summary>
public sealed class SubnetTrafficTests : IAsyncLifetime
{
    private readonly TwoSubnets _network = new();

    public async ValueTask InitializeAsync() => await _network.CreateAsync();

    public async ValueTask DisposeAsync() => await _network.RemoveAsync();

    [Theory]
    [InlineData("auto", "iptables", "eth0")]
    [InlineData("vxlan", "nftables", Tunnel.Device)]
    public async Task Pods_nodes_and_clients_reach_pods_on_both_subnets(string podNetwork, string mode, string deviceToNeighbor)
    {
        var options = new ProxyOptions { PodNetwork = podNetwork, ProxyMode = mode };
        var (one, two, far) = (await _network.AddMachineAsync(1, "192.0.2.11", options),
            await _network.AddMachineAsync(2, "192.0.2.12", options), await _network.AddMachineAsync(3, "198.51.100.13", options));
        TestMachine[] all = [one, two, far];
        var web = Balancer("web", "192.0.2.64", new ServiceSpec { Ports = [Port(80, 30080)] });
        foreach (var machine in all) await machine.SyncAsync(all, [web], [Slice("web", Ready(far.PodIP, "node-3"))]);
        using Socket neighbor = await two.ListenAsync(), server = await far.ListenAsync();

        Assert.All(all, machine => Assert.Null(machine.Routes.Problem));
        Assert.Equal((deviceToNeighbor, Tunnel.Device), (await one.DeviceToAsync(two), await one.DeviceToAsync(far)));
        Assert.Equal(one.PodIP, await TalkAsync(one.Pod, two.PodIP + ":8080", neighbor));
        Assert.Equal(far.PodIP, await TalkAsync(far.Pod, two.PodIP + ":8080", neighbor));
        Assert.Equal(one.PodIP, await TalkAsync(one.Pod, "10.96.0.10:80", server));
        Assert.Equal("10.244.1.0", await TalkAsync(one.Host, far.PodIP + ":8080", server));
        Assert.Equal("10.244.1.0", await TalkAsync(one.Host, far.PodIP + ":8080", server, source: one.Address));
        Assert.Equal("10.244.1.0", await TalkAsync(one.Host, "10.96.0.10:80", server));
        Assert.Equal("10.244.2.0", await TalkAsync(_network.Router, two.Address + ":30080", server));
        Assert.Equal("10.244.2.0", await TalkAsync(far.Pod, two.Address + ":30080", server));
        Assert.Equal("10.244.1.0", await TalkAsync(one.Pod, "192.0.2.64:80", server));
        Assert.Equal("10.244.3.1", await TalkAsync(far.Host, "192.0.2.64:80", server));
    }

    [Fact]
    public async Task A_large_datagram_passes_to_a_link_with_a_smaller_MTU_and_back()
    {
        var (near, far) = await AddPairAsync();
        using Socket one = await near.ListenAsync(SocketType.Dgram), other = await far.ListenAsync(SocketType.Dgram);

        foreach (var (sender, receiver, address) in ((Socket, Socket, string)[])[(one, other, far.PodIP), (other, one, near.PodIP)])
        {
            await UntilAsync(async () => // the first one may only discover the path's MTU
            {
                await sender.SendToAsync(new byte[5000], IPEndPoint.Parse(address + ":8080"));
                return receiver.Available > 0;
            });
            Assert.Equal(5000, receiver.Receive(new byte[9000]));
        }
    }

    [Fact]
    public async Task Policies_see_the_pod_on_the_other_subnet()
    {
        var (near, far) = await AddPairAsync();
        NetworkPolicyIngressRule rule = new() { From = [new() { IpBlock = new() { Cidr = near.PodIP + "/32" } }] };
        var objects = new PolicyObjects(IpFamily.V4, [PolicyRulesTests.Pod("web", far.PodIP)],
            new Dictionary<string, IReadOnlyDictionary<string, string>>());
        var rules = PolicyRules.Build([PolicyRulesTests.Policy(new() { Ingress = [rule] })], objects, "node-1", [far.PodCidr]);
        await new IptablesSync(new ProcessIptables(far.Host), PolicyLoop.Tables).ApplyAsync(rules, default);
        using var server = await far.ListenAsync(SocketType.Dgram);

        await SendAsync(near.Host, far.PodIP + ":8080", [1]);

        Assert.Equal(0, await FirstArrivalAsync(near, far, server));
    }

    [Theory]
    [InlineData("the other node", false)]
    [InlineData("the other node's tunnel address", false)]
    [InlineData("its own node", false)]
    [InlineData("a stranger", false)]
    [InlineData("a node", true)]
    public async Task Only_nodes_can_send_packets_into_the_tunnel(string attempt, bool arrives)
    {
        var (near, far) = await AddPairAsync();
        using var server = await far.ListenAsync(SocketType.Dgram);
        Assert.Equal(0, await FirstArrivalAsync(near, far, server));
        byte[] packet = [8, 0, 0, 0, 0, 0, 89, 0, 2, 0x89, 10, 244, 3, 0, 2, 0, 0, 0, 0, 9, 8, 0, .. ForgedDatagram()];
        var (sender, receiver) = attempt switch
        {
            "the other node" => (near.Pod, far.Address),
            "the other node's tunnel address" => (near.Pod, "10.244.3.0"),
            "its own node" => (far.Pod, far.Address),
            "a stranger" => (_network.Router, far.Address),
            _ => (near.Host, far.Address),
        };

        await SendAsync(sender, $"{receiver}:{Tunnel.Port}", packet);

        if (arrives) await UntilAsync(() => Task.FromResult(server.Available > 0));
        Assert.Equal(arrives ? 1 : 0, await FirstArrivalAsync(near, far, server));
    }

    /// <summary>A datagram from 10.244.1.77 to port 8080 of 10.244.3.2 that contains the byte 1.</summary>
    private static byte[] ForgedDatagram() =>
        [0x45, 0, 0, 29, 0, 0, 0, 0, 64, 17, 0x60, 0x9a, 10, 244, 1, 77, 10, 244, 3, 2, 0, 1, 0x1f, 0x90, 0, 9, 0, 0, 1];

    private static async Task SendAsync(TestNode from, string to, byte[] data)
    {
        using var socket = await from.OpenSocketAsync(AddressFamily.InterNetwork, SocketType.Dgram);
        await socket.SendToAsync(data, IPEndPoint.Parse(to));
    }

    /// <summary>Sends the byte 0 from pod to pod, and returns the first byte that the server has got.</summary>
    private static async Task<int> FirstArrivalAsync(TestMachine from, TestMachine to, Socket server)
    {
        await SendAsync(from.Pod, to.PodIP + ":8080", [0]);
        var data = new byte[1];
        await server.ReceiveAsync(data).WaitAsync(Patience);
        return data[0];
    }

    private async Task<(TestMachine Near, TestMachine Far)> AddPairAsync()
    {
        TestMachine[] all = [await _network.AddMachineAsync(1, "192.0.2.11"), await _network.AddMachineAsync(3, "198.51.100.13")];
        foreach (var machine in all) await machine.SyncAsync(all);
        return (all[0], all[1]);
    }
}
