using System.Net;
using System.Net.Sockets;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Networking;
using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.Composition;
using MiniKube.Node.Proxy.Iptables;
using MiniKube.Node.Proxy.Policies;
using MiniKube.Node.Proxy.Services;
using static MiniKube.Proxy.Tests.PolicyRulesTests;

namespace MiniKube.Proxy.Tests;

/// <summary>Sends datagrams from one pod to another, and checks whether their node forwards them.</summary>
public sealed class PolicyTrafficTests : IAsyncLifetime
{
    private const string V4 = "10.244.1.", V6 = "fd00::";
    private static readonly PolicyPod[] Pods = [Pod("client", V4 + "2"), Pod("web", V4 + "9")];
    private readonly TestNode _node = new(), _client = new(), _web = new();

    public async ValueTask InitializeAsync()
    {
        await Task.WhenAll(_node.CreateAsync(), _client.CreateAsync(), _web.CreateAsync());
        await _node.ConnectPodAsync(_client, 2, V4, V6);
        await _node.ConnectPodAsync(_web, 9, V4, V6);
        await _node.RequireAsync("sh", ["-ec", """
            echo 1 > /proc/sys/net/ipv4/ip_forward
            nft add table ip test
            nft 'add chain ip test forwarded { type filter hook postrouting priority 0; }'
            nft add counter ip test forwarded
            nft add rule ip test forwarded meta l4proto udp counter name forwarded drop
            """], null, default);
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(_node.RemoveAsync(), _client.RemoveAsync(), _web.RemoveAsync());

    [Fact]
    public async Task The_new_peers_of_an_edited_policy_never_get_its_old_ports()
    {
        var admins = Allow("192.0.2.0/24", [22]);
        var everyone = Allow("0.0.0.0/0", Enumerable.Range(80, 3000)); // too many for one commit
        var (before, after) = (Policy(new() { Ingress = [admins, everyone] }), Policy(new() { Ingress = [everyone] }));
        await ApplyAsync(Rules([before], Pods));
        var edited = Rules([after with { Metadata = after.Metadata! with { Generation = 2 } }], Pods);
        var iptables = new ProcessIptables(_node);
        var held = SavedTable.Parse(await iptables.SaveAsync("mangle", default));
        var script = RestoreScript.For("mangle", edited.Mangle, edited.Jumps, held);
        var commits = script.Text.Split("COMMIT\n", StringSplitOptions.RemoveEmptyEntries);

        Assert.True(commits.Length > 1);
        foreach (var commit in commits)
        {
            await iptables.RestoreAsync(commit + "COMMIT\n", default);
            Assert.Equal((false, true), (await PassesAsync(22), await PassesAsync(80)));
        }
    }

    [Theory]
    [InlineData(null, "web")]
    [InlineData(null, "client")]
    [InlineData("10.244.7.0/24", "web")]
    [InlineData("10.244.7.0/24", "client")]
    public async Task Policies_hold_while_the_network_of_the_node_is_unknown_or_has_changed(string? network, string selected)
    {
        NetworkPolicyPort[] ports = [new() { Protocol = "UDP", Port = 80 }];
        var policy = selected == "web"
            ? Policy(new() { Ingress = [new() { Ports = ports }] }, selected)
            : Policy(new() { Egress = [new() { Ports = ports }] }, selected);
        var rules = PolicyRules.Build([policy], Objects(Pods), "node-1", network is null ? null : [network]);

        await ApplyAsync(rules);

        Assert.Equal((false, true, false), (await PassesAsync(22), await PassesAsync(80), await PassesAsync(80, sender: V4 + "3")));
        Assert.Equal(0, await ApplyAsync(rules));
    }

    [Fact]
    public async Task A_pod_of_an_earlier_network_stays_closed_after_its_object_is_deleted()
    {
        LocalPod web = new("uid", "default", "veth9", [V4 + "9"]);

        await ApplyAsync(PolicyRules.Build([Policy(new() { Ingress = [] })], Objects([]), "node-1", ["10.244.7.0/24"], running: [web]));

        Assert.False(await PassesAsync(80));
    }

    private static PolicyObjects Objects(PolicyPod[] pods) =>
        new(IpFamily.V4, pods, new Dictionary<string, IReadOnlyDictionary<string, string>>());

    private static NetworkPolicyIngressRule Allow(string cidr, IEnumerable<int> ports) => new()
    {
        From = [new() { IpBlock = new() { Cidr = cidr } }],
        Ports = [.. ports.Select(port => new NetworkPolicyPort { Protocol = "UDP", Port = port })],
    };

    /// <summary>Writes the rules as a proxy that has just started.</summary>
    private Task<int> ApplyAsync(RuleSet rules) =>
        new IptablesSync(new ProcessIptables(_node), PolicyLoop.Tables).ApplyAsync(rules, default);

    private async Task<bool> PassesAsync(byte port, string sender = V4 + "2")
    {
        using var socket = await _client.OpenRawSocketAsync(AddressFamily.InterNetwork);
        var datagram = PodPacketTests.Packet(sender, V4 + "9", (byte)ProtocolType.Udp, [0, 1, 0, port, 0, 8, 0, 0]);
        await socket.SendToAsync(datagram, IPEndPoint.Parse(V4 + "9"));
        return (await _node.RequireAsync("nft", ["reset counters"], null, default)).Contains("packets 1 ", StringComparison.Ordinal);
    }
}
