using System.Net;
using System.Net.Sockets;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.Composition;
using MiniKube.Node.Proxy.PodNetwork;
using MiniKube.Node.Proxy.Services;
using static MiniKube.Proxy.Tests.ServiceScenario;

namespace MiniKube.Proxy.Tests;

/// <summary>Real connections in both modes, between a node that answers for a load balancer address, its pod, and a client.</summary>
public sealed class LoadBalancerTrafficTests : IAsyncLifetime
{
    private const string NodeIp = "10.89.0.11", BalancerIp = "10.89.0.64", PodIp = "10.244.1.2";
    private const int Refused = 0, Endpoint = 8080, HostPortServer = 9090, NodeServer = 22;
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);
    private readonly TestNode _node = new(), _pod = new(), _client = new();
    private readonly List<Socket> _servers = [];

    public async ValueTask InitializeAsync()
    {
        await Task.WhenAll(_node.CreateAsync(), _pod.CreateAsync(), _client.CreateAsync());
        await LinkAsync(_pod, "veth1", PodIp, "10.244.1.1");
        await LinkAsync(_client, "eth0", "10.89.0.1", NodeIp);
        await _node.RequireAsync("ip", ["address", "add", BalancerIp, "dev", "lo"], null, default);
        await _node.RequireAsync("tee", ["/proc/sys/net/ipv4/ip_forward"], "1", default);
        await ListenAsync(_pod, Endpoint);
        await ListenAsync(_node, NodeServer);
    }

    public ValueTask DisposeAsync()
    {
        _servers.ForEach(server => server.Dispose());
        return new ValueTask(Task.WhenAll(_node.RemoveAsync(), _pod.RemoveAsync(), _client.RemoveAsync()));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_address_whose_Service_is_gone_does_not_lead_to_the_node(bool usesNftables)
    {
        await ApplyAsync(usesNftables, Service("web", new() { Type = "NodePort", Ports = [Port(80, 30080)] }));
        Assert.Equal((NodeServer, Endpoint), (await ConnectAsync(_client, NodeIp, NodeServer), await ConnectAsync(_client, NodeIp, 30080)));
        Assert.Equal(Refused, await ConnectAsync(_client, BalancerIp, NodeServer));
        Assert.Equal(Refused, await ConnectAsync(_client, BalancerIp, 30080));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_host_port_gets_nothing_that_is_for_a_load_balancer_or_a_node_port(bool usesNftables)
    {
        await ApplyAsync(usesNftables, Balancer("web", BalancerIp, new() { Ports = [Port(80, 30080)] }),
            Balancer("empty", BalancerIp, new() { ClusterIP = "10.96.0.11", Ports = [Port(81)] }));
        await AddHostPortsAsync(80, 81, 82, 30080);
        foreach (var from in (TestNode[])[_client, _node])
        {
            Assert.Equal(HostPortServer, await ConnectAsync(from, NodeIp, 80));
            Assert.Equal((Endpoint, Endpoint), (await ConnectAsync(from, BalancerIp, 80), await ConnectAsync(from, NodeIp, 30080)));
            Assert.Equal((Refused, Refused), (await ConnectAsync(from, BalancerIp, 81), await ConnectAsync(from, BalancerIp, 82)));
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_pod_with_a_host_port_cannot_reach_the_loopback_address_of_the_node(bool usesNftables)
    {
        await ApplyAsync(usesNftables);
        await AddHostPortsAsync(80);
        await _pod.RequireAsync("ip", ["address", "flush", "dev", "lo"], null, default);
        await _pod.RequireAsync("tee", ["/proc/sys/net/ipv4/conf/all/route_localnet"], "1", default);
        using var server = await _node.OpenSocketAsync(AddressFamily.InterNetwork, SocketType.Dgram);
        using var sender = await _pod.OpenSocketAsync(AddressFamily.InterNetwork, SocketType.Dgram);
        server.Bind(new IPEndPoint(IPAddress.Any, 9));
        await sender.SendToAsync(new byte[1], new IPEndPoint(IPAddress.Loopback, 9));
        await sender.SendToAsync(new byte[2], new IPEndPoint(IPAddress.Parse(NodeIp), 9));
        Assert.Equal(2, await server.ReceiveAsync(new byte[2]).WaitAsync(Patience));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Source_ranges_that_contain_the_node_admit_it(bool usesNftables)
    {
        await ApplyAsync(usesNftables, Balancer("web", BalancerIp, new() { LoadBalancerSourceRanges = [NodeIp + "/32"] }));
        Assert.Equal(Endpoint, await ConnectAsync(_node, BalancerIp, 80));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_external_IP_does_not_take_over_a_cluster_IP_or_a_load_balancer(bool usesNftables)
    {
        await ApplyAsync(usesNftables, Service("web", new() { ExternalIPs = ["10.96.0.11", BalancerIp, "192.0.2.1"] }),
            Balancer("without-endpoints", BalancerIp, new() { ClusterIP = "10.96.0.11" }));
        await _node.RequireAsync("ip", ["route", "add", "default", "via", "10.89.0.1"], null, default);
        Assert.Equal(Endpoint, await ConnectAsync(_client, "192.0.2.1", 80));
        Assert.Equal((Refused, Refused), (await ConnectAsync(_pod, "10.96.0.11", 80), await ConnectAsync(_client, BalancerIp, 80)));
    }

    [Fact]
    public async Task With_nftables_a_cluster_IP_refuses_other_ports()
    {
        await ApplyAsync(usesNftables: true, Service("web", new()));
        Assert.Equal((Endpoint, Refused), (await ConnectAsync(_client, "10.96.0.10", 80), await ConnectAsync(_client, "10.96.0.10", 81)));
    }

    private Task<int> ApplyAsync(bool usesNftables, params Service[] services)
    {
        var ports = new ServiceTable(IpFamily.V4, "node-1") { NodeIP = NodeIp }.Build(services, [Slice("web", Ready(PodIp))]);
        return new FamilyRules(ClusterCidr, usesNftables, _node).ApplyAsync(ports, [IPNetwork.Parse(BalancerIp + "/26")], 40000,
            set => PodNetworkRules.AddTo(set, ["10.244.1.0/24"], ClusterCidr), default);
    }

    private async Task AddHostPortsAsync(params int[] ports)
    {
        await ListenAsync(_pod, HostPortServer);
        var mappings = ports.Select(port => $$"""{"hostPort": {{port}}, "containerPort": {{HostPortServer}}, "protocol": "tcp"}""");
        string[] plugin = ["CNI_COMMAND=ADD", "CNI_CONTAINERID=pod", $"CNI_NETNS=/run/netns/{_pod.Name}", "CNI_IFNAME=eth0",
            "CNI_PATH=/usr/lib/cni", "/usr/lib/cni/portmap"];
        await _node.RequireAsync("env", plugin, $$"""
            {
              "cniVersion": "1.0.0", "name": "pods", "type": "portmap",
              "runtimeConfig": {"portMappings": [{{string.Join(',', mappings)}}]},
              "prevResult": {"cniVersion": "1.0.0", "ips": [{"address": "{{PodIp}}/24"}]}
            }
            """, default);
    }

    private async Task LinkAsync(TestNode peer, string link, string address, string gateway)
    {
        await _node.RequireAsync("ip", ["-batch", "-"], $"""
            link add {link} up type veth peer name eth0 netns {peer.Name}
            address add {gateway}/24 dev {link}
            """, default);
        await peer.RequireAsync("ip", ["-batch", "-"], $"""
            link set eth0 up
            address add {address}/24 dev eth0
            route add default via {gateway}
            """, default);
    }

    private async Task ListenAsync(TestNode host, int port)
    {
        var server = await host.OpenSocketAsync(AddressFamily.InterNetwork, SocketType.Stream);
        _servers.Add(server);
        server.Bind(new IPEndPoint(IPAddress.Any, port));
        server.Listen();
    }

    /// <returns>The port of the server that got the connection, or <see cref="Refused"/>.</returns>
    private async Task<int> ConnectAsync(TestNode from, string address, int port)
    {
        using var socket = await from.OpenSocketAsync(AddressFamily.InterNetwork, SocketType.Stream);
        try
        {
            await socket.ConnectAsync(IPAddress.Parse(address), port).WaitAsync(Patience);
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.ConnectionRefused)
        {
            return Refused;
        }
        List<Socket> reached = [.. _servers];
        Socket.Select(reached, null, null, Patience);
        using var accepted = await Assert.Single(reached).AcceptAsync();
        return ((IPEndPoint)accepted.LocalEndPoint!).Port;
    }
}
