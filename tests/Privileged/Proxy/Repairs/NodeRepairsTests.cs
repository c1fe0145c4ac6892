using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Node.Proxy;
using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.Repairs;
using MiniKube.Proxy.Tests.PodNetwork;

namespace MiniKube.Proxy.Tests.Repairs;

/// <summary>A pod whose host ports were made by the real plugin, with the record that containerd keeps of it.</summary>
public sealed class NodeRepairsTests : IAsyncLifetime, ICommandRunner
{
    private const string Network = """{"cniVersion": "0.4.0", "name": "podnet", "plugins": [{"type": "ptp"}, {"type": "portmap"}]}""";

    private const string Ports = """
        {"portMappings": [{"HostPort": 80, "ContainerPort": 8080, "Protocol": "tcp", "HostIP": ""},
          {"HostPort": 53, "ContainerPort": 8080, "Protocol": "udp", "HostIP": "192.0.2.11"}]}
        """;

    private const string Result = """
        {"cniVersion": "0.4.0", "interfaces": [{"name": "veth1"}, {"name": "eth0", "sandbox": "/run/netns/pod"}],
          "ips": [{"version": "4", "interface": 1, "address": "10.244.1.2/24", "gateway": "10.244.1.1"}]}
        """;

    private readonly TwoSubnets _network = new();
    private readonly string _results = Directory.CreateTempSubdirectory("mk-cni").FullName;
    private readonly NodeRepairs _repairs;
    private TestMachine _machine = null!;
    private int _writes;

    public NodeRepairsTests() => _repairs = new(new ProxyOptions(), _results, this, TimeProvider.System, NullLogger.Instance);

    public async ValueTask InitializeAsync() => await _network.CreateAsync();

    public ValueTask DisposeAsync()
    {
        Directory.Delete(_results, recursive: true);
        return new ValueTask(_network.RemoveAsync());
    }

    [Theory]
    [InlineData("iptables", "nft flush ruleset")]
    [InlineData("nftables", "nft flush ruleset")]
    [InlineData("iptables", "iptables -t nat -F")]
    [InlineData("nftables", "iptables -t nat -F PREROUTING")]
    [InlineData("nftables", "iptables -t nat -F CNI-HOSTPORT-MASQ")]
    [InlineData("iptables", "ip route del 10.244.1.2")]
    [InlineData("iptables", "ip address flush dev veth1")]
    [InlineData("iptables", "ip link set veth1 down")]
    public async Task Host_ports_and_routes_return_and_are_then_left_alone(string mode, string damage)
    {
        await StartPodAsync(mode);
        var before = await RulesAsync();
        using Socket tcp = await _machine.ListenAsync(), udp = await _machine.ListenAsync(SocketType.Dgram);
        using var client = await _network.Router.OpenSocketAsync(AddressFamily.InterNetwork, SocketType.Dgram);
        await TwoSubnets.RunAsync(_machine.Host, damage);
        await _machine.SyncAsync([_machine]);
        await client.SendToAsync(new byte[1], IPEndPoint.Parse("192.0.2.11:53")); // starts a flow without the rules

        await _repairs.RepairPodsAsync(default);
        await _repairs.RepairPodsAsync(default);

        Assert.Equal((before, 1), (await RulesAsync(), _writes));
        Assert.Equal("192.0.2.1", await TwoSubnets.TalkAsync(_network.Router, "192.0.2.11:80", tcp));
        await client.SendToAsync(new byte[1], IPEndPoint.Parse("192.0.2.11:53"));
        Assert.Equal(1, await udp.ReceiveAsync(new byte[1]).WaitAsync(TwoSubnets.Patience));
    }

    [Fact]
    public async Task A_pod_that_was_ending_during_its_repair_keeps_no_port()
    {
        await StartPodAsync("iptables");
        await CallPluginAsync("DEL");
        var ended = await RulesAsync();
        await _repairs.RepairPodsAsync(default);
        Assert.NotEqual(ended, await RulesAsync());

        await TwoSubnets.RunAsync(_machine.Host, "ip link del veth1");
        await _repairs.RepairPodsAsync(default);

        Assert.Equal(ended, await RulesAsync());
    }

    Task<CommandResult> ICommandRunner.RunAsync(string program, IReadOnlyList<string> arguments, string? input,
        CancellationToken cancellationToken)
    {
        if (input is not null) _writes++;
        return _machine.Host.RunAsync(program, arguments, input, cancellationToken);
    }

    private async Task StartPodAsync(string mode)
    {
        _machine = await _network.AddMachineAsync(1, "192.0.2.11", new ProxyOptions { PodNetwork = "auto", ProxyMode = mode });
        await CallPluginAsync("ADD");
        await File.WriteAllTextAsync($"{_results}/truncated", "");
        await File.WriteAllTextAsync($"{_results}/podnet-c0ffee-eth0", $$"""
            {"containerId": "c0ffee", "config": "{{Convert.ToBase64String(Encoding.UTF8.GetBytes(Network))}}",
              "cniArgs": [["K8S_POD_UID", "1"]], "capabilityArgs": {{Ports}}, "result": {{Result}} }
            """);
    }

    private Task<string> CallPluginAsync(string command) => _machine.Host.RequireAsync("env",
        [$"CNI_COMMAND={command}", "CNI_CONTAINERID=c0ffee", $"CNI_NETNS=/run/netns/{_machine.Pod.Name}", "CNI_IFNAME=eth0",
            "CNI_PATH=/usr/lib/cni", "/usr/lib/cni/portmap"],
        $$"""{"cniVersion": "0.4.0", "name": "podnet", "type": "portmap", "runtimeConfig": {{Ports}}, "prevResult": {{Result}} }""",
        default);

    private Task<string> RulesAsync() => TwoSubnets.RunAsync(_machine.Host, "iptables -t nat -S | grep CNI- | sort");
}
