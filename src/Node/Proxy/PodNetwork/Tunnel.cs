using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Text.Json;
using Microsoft.Extensions.Logging;
using MiniKube.Node.Proxy.Commands;

namespace MiniKube.Node.Proxy.PodNetwork;

/// <summary>The node's VXLAN device, with a permanent neighbor and forwarding entry for each other node, so nothing is broadcast.</summary>
public sealed class Tunnel(ICommandRunner commands, OpenSocket open, ILogger log)
{
    public const string Device = "mk-vxlan";

    public const int Port = 8472;

    /// <summary>The headers of IPv4, UDP, VXLAN and Ethernet.</summary>
    public const int Overhead = 50;

    private const byte Identifier = 89;

    /// <summary>How long the kernel remembers a request of <see cref="Request"/>.</summary>
    public TimeSpan RequestLifetime { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>Removes the device with its routes, if it exists.</summary>
    public static Task RemoveAsync(ICommandRunner commands, CancellationToken cancellationToken) =>
        commands.RunAsync("ip", ["link", "del", Device], null, cancellationToken);

    /// <summary>Creates the device, or repairs it.</summary>
    /// <param name="device">The device as it is, if it exists.</param>
    /// <param name="linkMtu">The MTU of the link that has the node's address.</param>
    /// <exception cref="CommandException">The kernel refused.</exception>
    public async Task EnsureAsync(TunnelEnd self, NodeLink? device, int linkMtu, CancellationToken cancellationToken)
    {
        var mtu = linkMtu - Overhead;
        if (device is null || device.Mac != self.Mac || device.TunnelSource != self.NodeIP)
        {
            if (device is not null) await RemoveAsync(commands, cancellationToken);
            await RunAsync("ip", $"link add {Device} address {self.Mac} type vxlan id {Identifier} local {self.NodeIP} dstport {Port} "
                + $"ageing {(int)RequestLifetime.TotalSeconds}", cancellationToken);
            device = null;
        }
        if (device is not { IsUp: true } || device.Mtu != mtu)
        {
            if (ChecksumOffload.Disable(Device, open) is { } problem) log.SettingRefused($"no checksum offload on {Device}: {problem}");
            await RunAsync("ip", $"link set {Device} mtu {mtu} up", cancellationToken);
            log.TunnelReady(Device, self.NodeIP, mtu);
        }
        if (device?.Addresses.Any(a => a.Address == self.Address) != true)
            await RunAsync("ip", $"address replace {self.Address}/32 dev {Device}", cancellationToken);
        if (self.AddressV6 is not null && device?.AddressesV6.Contains(self.AddressV6) != true)
            await RunAsync("ip", $"address replace {self.AddressV6}/128 dev {Device} nodad", cancellationToken);
    }

    /// <summary>Makes the entries of the device lead to these nodes. An entry that the kernel refuses does not hold up the others.
    /// </summary>
    /// <returns>The nodes that have asked for the tunnel, and the first refusal.</returns>
    /// <exception cref="CommandException">The entries cannot be listed.</exception>
    public async Task<(IReadOnlyList<TunnelEnd> Requesting, string? Problem)> ConnectAsync(IReadOnlyList<TunnelEnd> peers,
        CancellationToken cancellationToken)
    {
        var entries = await commands.ListAsync("bridge", ["fdb", "show", "dev", Device], cancellationToken);
        var neighbors = await commands.ListAsync("ip", ["neighbor", "show", "dev", Device, "nud", "permanent"], cancellationToken);
        var changes = Changes(peers, entries.Where(e => e.Text("state") == "permanent"), neighbors).ToList();
        string? problem = null;
        foreach (var (program, arguments) in changes)
        {
            try
            {
                await RunAsync(program, arguments, cancellationToken);
            }
            catch (CommandException e)
            {
                problem ??= e.Summary;
            }
        }
        var known = entries.Select(e => (e.Text("mac"), e.Text("dst"))).ToHashSet();
        return ([.. peers.Where(peer => known.Contains((peer.RequestMac, peer.NodeIP)))], problem);
    }

    /// <summary>Asks nodes to use the tunnel in the other direction too, even if they take this node for a neighbor. The request is an
    /// empty frame, whose sender their device learns.</summary>
    public void Request(TunnelEnd self, IEnumerable<TunnelEnd> peers)
    {
        using var socket = open(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        socket.Blocking = false;
        foreach (var peer in peers)
        {
            // The VXLAN header, and an Ethernet header with the type for local experiments.
            byte[] packet = [8, 0, 0, 0, 0, 0, Identifier, 0, .. Bytes(peer.Mac), .. Bytes(self.RequestMac), 0x88, 0xb5, .. new byte[46]];
            try
            {
                if (!socket.IsBound) socket.Bind(new IPEndPoint(IPAddress.Parse(self.NodeIP), 0));
                socket.SendTo(packet, new IPEndPoint(IPAddress.Parse(peer.NodeIP), Port));
            }
            catch (SocketException)
            {
                // The node cannot be reached at the moment. The next check sends the request again.
            }
        }
    }

    /// <summary>Forgets a node's request before it expires. Does nothing if there is none.</summary>
    public Task ForgetRequestAsync(TunnelEnd peer, CancellationToken cancellationToken) =>
        commands.RunAsync("bridge", ["fdb", "del", peer.RequestMac, "dev", Device, "self"], null, cancellationToken);

    private static IEnumerable<(string Program, string Arguments)> Changes(IReadOnlyList<TunnelEnd> peers, IEnumerable<JsonElement> entries,
        IEnumerable<JsonElement> neighbors)
    {
        var nodeIPs = entries.Select(e => (Mac: e.Text("mac"), NodeIP: e.Text("dst"))).ToHashSet();
        var macs = neighbors.Select(n => (Address: n.Text("dst"), Mac: n.Text("lladdr"))).ToHashSet();
        foreach (var peer in peers.Where(p => !nodeIPs.Contains((p.Mac, p.NodeIP))))
            yield return ("bridge", $"fdb replace {peer.Mac} dev {Device} dst {peer.NodeIP} self permanent");
        foreach (var (address, mac) in peers.SelectMany(p => p.Addresses, (p, address) => (address, p.Mac)).Where(n => !macs.Contains(n)))
            yield return ("ip", $"neighbor replace {address} lladdr {mac} dev {Device} nud permanent");
        foreach (var mac in nodeIPs.Select(e => e.Mac).Except(peers.Select(p => p.Mac)))
            yield return ("bridge", $"fdb del {mac} dev {Device} self");
        foreach (var address in macs.Select(n => n.Address).Except(peers.SelectMany(p => p.Addresses)))
            yield return ("ip", $"neighbor del {address} dev {Device}");
    }

    private static byte[] Bytes(string mac) => PhysicalAddress.Parse(mac).GetAddressBytes();

    private Task<string> RunAsync(string program, string arguments, CancellationToken cancellationToken) =>
        commands.RequireAsync(program, arguments.Split(' '), null, cancellationToken);
}
