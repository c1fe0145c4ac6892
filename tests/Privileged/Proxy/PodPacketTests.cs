using System.Globalization;
using System.Net;
using System.Net.Sockets;
using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.Nftables;
using MiniKube.Node.Proxy.Protections;

namespace MiniKube.Proxy.Tests;

/// <summary>Sends raw packets from a pod to its node, and counts those that pass the rules.</summary>
public sealed class PodPacketTests : IAsyncLifetime
{
    private const string V4 = "10.244.1.", V6 = "fd00::";
    private const byte Marker = 77, Udp = 17, FragmentHeader = 44;
    private readonly TestNode _node = new(), _pod = new();

    public async ValueTask InitializeAsync()
    {
        await Task.WhenAll(_node.CreateAsync(), _pod.CreateAsync());
        await _node.ConnectPodAsync(_pod, 2, V4, V6);
        await new NftablesSync(_node, PodPacketRules.Table).ApplyAsync(PodPacketRules.Build([], []), default);
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(_node.RemoveAsync(), _pod.RemoveAsync());

    [Theory]
    [InlineData(V4, V4 + "2", 1)]
    [InlineData(V4, V4 + "3", 0)]
    [InlineData(V4, "11.244.1.2", 0)]
    [InlineData(V6, V6 + "2", 1)]
    [InlineData(V6, V6 + "3", 0)]
    [InlineData(V6, "fc00::2", 0)]
    public async Task An_error_can_quote_only_a_packet_that_was_sent_to_the_pod(string net, string quoted, int passed)
    {
        var (icmp, unreachable) = net == V4 ? (ProtocolType.Icmp, 3) : (ProtocolType.IcmpV6, 1);
        byte[] error = [(byte)unreachable, .. new byte[7], .. Packet(net + "9", quoted, Udp, new byte[8])];

        Assert.Equal(passed, await SendAsync(net, Packet(net + "2", net + "9", (byte)icmp, error), priority: -201));
    }

    [Theory]
    [InlineData(V4, "2", 1)]
    [InlineData(V4, "3", 0)]
    [InlineData(V6, "2", 1)]
    [InlineData(V6, "3", 0)]
    public async Task A_fragment_with_a_forged_sender_is_dropped_before_reassembly(string net, string sender, int passed)
    {
        var fragment = net == V4
            ? Packet(net + sender, net + "9", Udp, new byte[8], flags: 0x20)
            : Packet(net + sender, net + "9", FragmentHeader, [Udp, 0, 0, 1, .. new byte[12]]);

        Assert.Equal(passed, await SendAsync(net, fragment, priority: -401));
    }

    [Theory]
    [InlineData(ProtocolType.Udp, 0)]
    [InlineData(ProtocolType.IcmpV6, 1)]
    public async Task A_link_local_sender_is_only_accepted_for_neighbor_discovery(ProtocolType protocol, int passed)
    {
        const byte solicitation = 135;

        Assert.Equal(passed, await SendAsync(V6, Packet("fe80::7", V6 + "9", (byte)protocol, [solicitation, .. new byte[23]]), -201));
    }

    [Fact]
    public async Task An_error_cannot_hide_behind_an_authentication_header()
    {
        const byte authentication = 51, icmp = 58;
        await _node.RequireAsync("sh", ["-ec", $"""
            echo 0 > /proc/sys/net/netfilter/nf_conntrack_checksum
            conntrack -I -p udp -t 600 -s {V6}9 -d {V6}3 --sport 1 --dport 2
            """], null, default);
        byte[] error = [1, .. new byte[7], .. Packet(V6 + "9", V6 + "3", Udp, [0, 1, 0, 2, 0, 8, 0, 0])];

        Assert.Equal(0, await SendAsync(V6, Packet(V6 + "2", V6 + "9", authentication, [icmp, 2, .. new byte[14], .. error]), -180));
    }

    [Fact]
    public async Task The_rules_can_be_listed_and_their_loss_is_noticed()
    {
        var sync = new NftablesSync(_node, PodPacketRules.Table);
        await sync.ApplyAsync(PodPacketRules.Build([], []), default);
        Assert.Contains("@equal-bytes", await _node.RequireAsync("nft", ["list ruleset"], null, default), StringComparison.Ordinal);
        Assert.False(await sync.LostRulesAsync(default));

        await _node.RequireAsync("nft", [$"flush table {PodPacketRules.Table}"], null, default);

        Assert.True(await sync.LostRulesAsync(default));
    }

    /// <param name="priority">Where packets are counted. Reassembly has -400, and connection tracking -200.</param>
    private async Task<int> SendAsync(string net, byte[] packet, int priority)
    {
        await _node.RequireAsync("nft", ["-f", "-"], $$"""
            add table inet test
            add chain inet test passed { type filter hook prerouting priority {{priority}}; }
            add rule inet test passed {{(net == V4 ? "ip ttl" : "ip6 hoplimit")}} {{Marker}} counter drop
            """, default);
        var receiver = IPAddress.Parse(net + "9");
        using var socket = await _pod.OpenRawSocketAsync(receiver.AddressFamily);
        await socket.SendToAsync(packet, new IPEndPoint(receiver, 0));
        var words = (await _node.RequireAsync("nft", ["list table inet test"], null, default)).Split(' ');
        return int.Parse(words[Array.IndexOf(words, "packets") + 1], CultureInfo.InvariantCulture);
    }

    /// <summary>The kernel fills in the length and the checksum of IPv4.</summary>
    internal static byte[] Packet(string from, string to, byte protocol, byte[] payload, byte flags = 0)
    {
        byte[] header = from.Contains('.')
            ? [0x45, 0, 0, 0, 0, 1, flags, 0, Marker, protocol, 0, 0]
            : [0x60, 0, 0, 0, 0, (byte)payload.Length, protocol, Marker];
        return [.. header, .. IPAddress.Parse(from).GetAddressBytes(), .. IPAddress.Parse(to).GetAddressBytes(), .. payload];
    }
}
