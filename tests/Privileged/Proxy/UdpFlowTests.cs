using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.Composition;
using MiniKube.Node.Proxy.Conntrack;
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
    [InlineData("10.96.0.", "/24", "21")]
    [InlineData("10.96.0.", "/24", "20")]
    [InlineData("fd00:96::", "/64", "21")]
    [InlineData("fd00:96::", "/64", "20")]
    public async Task Only_the_flows_through_a_Service_to_a_removed_endpoint_are_deleted(string prefix, string length, string otherPod)
    {
        var (family, node) = (IpFamily.Of(prefix + "1")!, prefix + "1");
        await _node.RequireAsync("ip", ["-batch", "-"], $"""
            link add one up type veth peer name other
            link set other up
            address add {node}{length} dev one nodad
            """, default);
        Service[] services = [Service("a", Udp with { ClusterIP = prefix + "10" }), Service("b", Udp with { ClusterIP = prefix + "11" })];
        var slices = new[] { Slice("a", "UDP", Ready(prefix + "20")), Slice("b", "UDP", Ready(prefix + otherPod)) }
            .Select(slice => slice with { AddressType = family.Name }).ToList();
        var table = new ServiceTable(family, "node-1");
        var (before, after) = (table.Build(services, slices), table.Build(services, slices.Skip(1)));
        await new FamilyRules($"{prefix}0{length}", usesNftables: true, _node).ApplyAsync(before, [], 40000, _ => { }, default);
        using var socket = await _node.OpenSocketAsync(IPAddress.Parse(node).AddressFamily, SocketType.Dgram);
        string[] receivers = ["10", "11", "20"];
        foreach (var receiver in receivers) await socket.SendToAsync(new byte[1], new IPEndPoint(IPAddress.Parse(prefix + receiver), 53));
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        var cleanup = new UdpFlowCleanup(family, _node, TimeProvider.System, NullLogger.Instance);
        var running = cleanup.RunAsync(stop.Token);

        cleanup.Update(after);

        string flows;
        do
        {
            await Task.Delay(50, stop.Token);
            flows = await _node.RequireAsync("conntrack", ["-L", "-p", "udp", "-f", StaleFlows.NameOf(family)], null, stop.Token);
        }
        while (flows.Contains($"dst={prefix}10 ", StringComparison.Ordinal));
        await stop.CancelAsync();
        await running;
        Assert.Equal(["11", "20"], receivers.Where(receiver => flows.Contains($"dst={prefix}{receiver} ", StringComparison.Ordinal)));
    }
}
