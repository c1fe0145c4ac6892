using System.Net;
using System.Net.Sockets;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.Composition;
using MiniKube.Node.Proxy.Services;
using static MiniKube.Proxy.Tests.ServiceScenario;

namespace MiniKube.Proxy.Tests;

/// <summary>Which UDP flows the kernel forgets when Services change.</summary>
public sealed class UdpFlowTests : IAsyncLifetime
{
    private static readonly ServiceSpec Udp = new() { Ports = [Port(53, protocol: "UDP")] };
    private readonly TestNode _node = new();

    public async ValueTask InitializeAsync() => await _node.CreateAsync();

    public async ValueTask DisposeAsync() => await _node.RemoveAsync();

    [Theory]
    [InlineData("10.96.0.", "/24")]
    [InlineData("fd00:96::", "/64")]
    public async Task Only_the_flows_through_a_Service_to_a_removed_endpoint_are_deleted(string prefix, string length)
    {
        var (family, node) = (IpFamily.Of(prefix + "1")!, prefix + "1");
        await _node.RequireAsync("ip", ["-batch", "-"], $"""
            link add one up type veth peer name other
            link set other up
            address add {node}{length} dev one nodad
            """, default);
        Service[] services = [Service("a", Udp with { ClusterIP = prefix + "10" }), Service("b", Udp with { ClusterIP = prefix + "11" })];
        var slices = new[] { Slice("a", "UDP", Ready(prefix + "20")), Slice("b", "UDP", Ready(prefix + "21")) }
            .Select(slice => slice with { AddressType = family.Name }).ToList();
        var table = new ServiceTable(family, "node-1");
        var (before, after) = (table.Build(services, slices), table.Build(services, slices.Skip(1)));
        await new FamilyRules($"{prefix}0{length}", usesNftables: true, _node).ApplyAsync(before, [], 40000, _ => { }, default);
        using var socket = await _node.OpenSocketAsync(IPAddress.Parse(node).AddressFamily, SocketType.Dgram);
        string[] receivers = ["10", "11", "20"];
        foreach (var receiver in receivers) await socket.SendToAsync(new byte[1], new IPEndPoint(IPAddress.Parse(prefix + receiver), 53));

        await _node.RequireAsync("conntrack", Assert.Single(ConntrackPlan.Between(before, after, family)), null, default);

        var flows = await _node.RequireAsync("conntrack", ["-L", "-p", "udp", "-f", family.Name.ToLowerInvariant()], null, default);
        Assert.Equal(["11", "20"], receivers.Where(receiver => flows.Contains($"dst={prefix}{receiver} ", StringComparison.Ordinal)));
    }

    [Fact]
    public void An_endpoint_keeps_its_flows_while_it_serves()
    {
        var (here, there) = (Ready("10.244.1.2"), Ready("10.244.2.3", "node-2"));
        var both = Ports([Service("dns", Udp)], Slice("dns", "UDP", here, there));
        var local = Ports([Service("dns", Udp with { InternalTrafficPolicy = "Local" })], Slice("dns", "UDP", here, there));
        var ending = Ports([Service("dns", Udp)], Slice("dns", "UDP", Terminating("10.244.1.2", serving: true), there));
        var ended = Ports([Service("dns", Udp)], Slice("dns", "UDP", Terminating("10.244.1.2", serving: false), there));
        Assert.Empty(Plan(both, local));
        Assert.Empty(Plan(both, ending));
        Assert.Equal(["--dst-nat --reply-src 10.244.1.2"], Plan(ending, ended));
    }

    [Fact]
    public void Flows_are_deleted_where_a_port_gains_or_loses_an_address()
    {
        static IReadOnlyList<ServicePortState> Of(Service service) => Ports([service], Slice("dns", "UDP", Ready("10.244.1.2")));
        var plain = Of(Service("dns", Udp));
        var balanced = Of(Balancer("dns", "192.0.2.7",
            new() { ExternalTrafficPolicy = "Local", HealthCheckNodePort = 30999, Ports = [Port(53, 30053, "UDP")] }));
        Assert.Equal(["--orig-dst 192.0.2.7", "--orig-port-dst 30053"], Plan(plain, balanced));
        Assert.Equal(["--orig-dst 192.0.2.7", "--orig-port-dst 30053"], Plan(balanced, plain));
        Assert.Equal(["--orig-dst 10.96.0.10"], Plan(plain, Of(Service("dns", new() { Ports = [Port(54, protocol: "UDP")] }))));
    }

    private static IEnumerable<string> Plan(IReadOnlyList<ServicePortState> before, IReadOnlyList<ServicePortState> after) =>
        ConntrackPlan.Between(before, after).Select(arguments => string.Join(' ', arguments.Skip(3)));
}
