using System.Net;
using System.Net.Sockets;
using MiniKube.Node.Proxy;
using MiniKube.Node.Proxy.Commands;

namespace MiniKube.Proxy.Tests.PodNetwork;

/// <summary>A router between 192.0.2.0/24 and 198.51.100.0/24, which has an MTU of 1400. The router knows no pod addresses, and every
/// machine has strict <c>rp_filter</c>.</summary>
internal sealed class TwoSubnets
{
    public const string Pool = "192.0.2.64/28";

    private const string Forwarding = "cd /proc/sys/net/ipv4; echo 1 >ip_forward; echo 1 >conf/all/rp_filter";
    private readonly List<TestNode> _namespaces = [];
    private TestNode? _router;

    public static TimeSpan Patience => TimeSpan.FromMinutes(1);

    public TestNode Router => _router!;

    public async Task CreateAsync()
    {
        _router = await AddNamespaceAsync();
        await RunAsync(Router, $"""
            {Forwarding}
            ip link add near up type bridge; ip address add 192.0.2.1/24 dev near
            ip link add far up mtu 1400 type bridge; ip address add 198.51.100.1/24 dev far
            """);
    }

    public Task RemoveAsync() => Task.WhenAll(_namespaces.Select(n => n.RemoveAsync()));

    public static Task<string> RunAsync(TestNode node, string script) => node.RequireAsync("sh", ["-ec", script], null, default);

    /// <summary>Adds a host without a proxy. Its cable at the router is named after it: <c>port-7</c>.</summary>
    public async Task<TestNode> AddHostAsync(int number, string address, int prefixLength = 24)
    {
        var host = await AddNamespaceAsync();
        var (bridge, gateway) = address.StartsWith("192.", StringComparison.Ordinal) ? ("near", "192.0.2.1") : ("far", "198.51.100.1");
        await RunAsync(Router, $"""
            ip link add port-{number} up mtu {Mtu(address)} master {bridge} type veth peer name eth0 mtu {Mtu(address)} netns {host.Name}
            """);
        await host.RequireAsync("ip", ["-batch", "-"], $"""
            link set eth0 address 02:00:00:00:00:0{number} up
            address add {address}/{prefixLength} dev eth0
            route add default via {gateway} dev eth0 onlink
            """, default);
        return host;
    }

    /// <summary>Adds a machine whose pod is connected as by the CNI plugin <c>ptp</c>.</summary>
    public async Task<TestMachine> AddMachineAsync(int number, string address, ProxyOptions? options = null, int prefixLength = 24)
    {
        var (host, pod, mtu) = (await AddHostAsync(number, address, prefixLength), await AddNamespaceAsync(), Mtu(address) - 50);
        await RunAsync(host, $"""
            {Forwarding}
            ip link add veth1 up mtu {mtu} type veth peer name eth0 mtu {mtu} netns {pod.Name}
            ip address add 10.244.{number}.1/32 dev veth1; ip route add 10.244.{number}.2 dev veth1
            """);
        await pod.RequireAsync("ip", ["-batch", "-"], $"""
            link set eth0 up
            address add 10.244.{number}.2/24 dev eth0
            route add default via 10.244.{number}.1
            """, default);
        return new TestMachine(number, address, host, pod, options ?? new ProxyOptions { PodNetwork = "auto" });
    }

    /// <summary>Connects, and sends more than any link's MTU in both directions.</summary>
    /// <returns>The address of the client as the server sees it.</returns>
    public static async Task<string> TalkAsync(TestNode from, string to, Socket listener, string source = "0.0.0.0")
    {
        using var limit = new CancellationTokenSource(Patience);
        using var client = await from.OpenSocketAsync(AddressFamily.InterNetwork, SocketType.Stream);
        client.Bind(new IPEndPoint(IPAddress.Parse(source), 0));
        await client.ConnectAsync(IPEndPoint.Parse(to), limit.Token);
        using var server = await listener.AcceptAsync(limit.Token);
        foreach (var (sender, receiver) in ((Socket, Socket)[])[(client, server), (server, client)])
        {
            await using var stream = new NetworkStream(receiver);
            await sender.SendAsync(new byte[8000], limit.Token);
            await stream.ReadExactlyAsync(new byte[8000], limit.Token);
        }
        return ((IPEndPoint)server.RemoteEndPoint!).Address.ToString();
    }

    public static async Task UntilAsync(Func<Task<bool>> step)
    {
        using var limit = new CancellationTokenSource(Patience);
        while (!await step()) await Task.Delay(10, limit.Token);
    }

    private static int Mtu(string address) => address.StartsWith("192.", StringComparison.Ordinal) ? 1500 : 1400;

    private async Task<TestNode> AddNamespaceAsync()
    {
        var node = new TestNode();
        _namespaces.Add(node);
        await node.CreateAsync();
        return node;
    }
}
