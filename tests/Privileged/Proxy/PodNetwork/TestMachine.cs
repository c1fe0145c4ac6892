using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;
using MiniKube.Node.Proxy;
using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.Composition;
using MiniKube.Node.Proxy.PodNetwork;
using MiniKube.Node.Proxy.Services;
using static MiniKube.Proxy.Tests.ServiceScenario;
using KubeNode = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Proxy.Tests.PodNetwork;

/// <summary>A machine of <see cref="TwoSubnets"/> with one pod, and the parts of its proxy.</summary>
internal sealed class TestMachine(int number, string address, TestNode host, TestNode pod, ProxyOptions options)
{
    private readonly FamilyRules _rules = new(ClusterCidr, options.UsesNftables, host);

    public TestNode Host => host;

    public TestNode Pod => pod;

    public string Address { get; set; } = address;

    public string PodIP => $"10.244.{number}.2";

    public string PodCidr => $"10.244.{number}.0/24";

    public PodRoutes Routes { get; } = new(options, $"node-{number}", host, SocketsOf(host), NullLogger.Instance);

    public Dictionary<string, string> Annotations { get; } = [];

    public KubeNode Node => new()
    {
        Metadata = new ObjectMeta { Name = $"node-{number}", Annotations = new Dictionary<string, string>(Annotations) },
        Spec = new NodeSpec { PodCIDR = PodCidr, PodCIDRs = [PodCidr] },
        Status = new NodeStatus { Addresses = [new NodeAddress { Type = "InternalIP", Address = Address }] },
    };

    public static OpenSocket SocketsOf(TestNode node) =>
        (family, type, protocol) => node.OpenSocketAsync(family, type, protocol).GetAwaiter().GetResult();

    /// <summary>Writes rules and routes as the proxy does.</summary>
    /// <returns>The number of chains that had to be written.</returns>
    public async Task<int> SyncAsync(TestMachine[] machines, Service[]? services = null, EndpointSlice[]? slices = null)
    {
        KubeNode[] nodes = [.. machines.Select(m => m.Node)];
        var ports = new ServiceTable(IpFamily.V4, Node.Name).Build(services ?? [], slices ?? []);
        var changed = await _rules.ApplyAsync(ports, [IPNetwork.Parse(TwoSubnets.Pool)], 40000, rules =>
        {
            PodNetworkRules.AddTo(rules, [PodCidr], ClusterCidr);
            Routes.AddRules(rules, nodes, ClusterCidr);
        }, default);
        await Routes.SyncAsync(nodes, default);
        return changed;
    }

    /// <summary>The device through which the pod of another machine is reached.</summary>
    public async Task<string> DeviceToAsync(TestMachine other) =>
        (await host.ListAsync("ip", ["route", "show", other.PodCidr], default)).SingleOrDefault().Text("dev");

    /// <summary>Opens port 8080 of the pod.</summary>
    public async Task<Socket> ListenAsync(SocketType type = SocketType.Stream)
    {
        var socket = await pod.OpenSocketAsync(AddressFamily.InterNetwork, type);
        socket.Bind(new IPEndPoint(IPAddress.Any, 8080));
        if (type == SocketType.Stream) socket.Listen();
        return socket;
    }
}
