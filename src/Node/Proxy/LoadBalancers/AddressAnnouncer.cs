using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Hosting;
using MiniKube.Node.Proxy.Services;

namespace MiniKube.Node.Proxy.LoadBalancers;

/// <summary>Sends a gratuitous ARP when clients may have the MAC address of a node that no longer answers for a load balancer address.
/// It also moves the clients of other nodes, which breaks their connections, so only one node sends it, and only in that case.</summary>
public sealed class AddressAnnouncer(string nodeName, ILogger log)
{
    private const int SendTimeoutMilliseconds = 1000;
    private Dictionary<string, SortedSet<string>>? _nodes;

    /// <summary>Announces what has moved since the last call. A failure is only logged.</summary>
    /// <param name="answered">The addresses that this node already answers for.</param>
    public void Announce(IEnumerable<ServicePortState> ports, IEnumerable<string> answered)
    {
        var (before, now) = (_nodes, _nodes = AnsweringNodes(ports));
        // After a start, the earlier nodes are unknown. It is safe to announce an address that no other node serves.
        List<IPAddress> moved = [.. answered.Where(ip => now.TryGetValue(ip, out var nodes) && nodes.Min == nodeName
            && (before is null ? nodes.Count == 1 : before.GetValueOrDefault(ip)?.IsSubsetOf(nodes) != true)).Select(IPAddress.Parse)];
        try
        {
            if (moved.Count > 0) Send(moved);
        }
        catch (Exception e) when (e is SocketException or NetworkInformationException)
        {
            log.AddressesNotAnnounced(e.Message);
        }
    }

    /// <summary>Returns the nodes that answer for each address. Omits addresses that all nodes answer for.</summary>
    private static Dictionary<string, SortedSet<string>> AnsweringNodes(IEnumerable<ServicePortState> ports) => ports
        .SelectMany(p => p.LoadBalancerIPs, (port, ip) => (Port: port, Ip: ip))
        .GroupBy(x => x.Ip, x => x.Port, StringComparer.Ordinal)
        .Where(g => g.All(p => p.ExternalLocal && NodesOf(p).Any()))
        .ToDictionary(g => g.Key, g => new SortedSet<string>(g.SelectMany(NodesOf), StringComparer.Ordinal), StringComparer.Ordinal);

    private static IEnumerable<string> NodesOf(ServicePortState port) =>
        port.Endpoints.Where(e => e.Ready || e.IsServingTerminating).Select(e => e.NodeName).OfType<string>();

    /// <summary>Broadcasts each address on the Ethernet links whose network contains it.</summary>
    private static void Send(List<IPAddress> addresses)
    {
        using var socket = new Socket(AddressFamily.Packet, SocketType.Dgram, ProtocolType.Unspecified);
        socket.SendTimeout = SendTimeoutMilliseconds;
        foreach (var link in NetworkLinks.All().Where(l => l.NetworkInterfaceType == NetworkInterfaceType.Ethernet))
        {
            var (properties, mac) = (link.GetIPProperties(), link.GetPhysicalAddress().GetAddressBytes());
            var networks = properties.UnicastAddresses.Select(own => new IPNetwork(own.Address, own.PrefixLength)).ToList();
            foreach (var address in addresses.Where(a => networks.Exists(n => n.Contains(a))))
                socket.SendTo(Request(mac, address.GetAddressBytes()), SocketFlags.None, Broadcast(properties.GetIPv4Properties().Index));
        }
    }

    /// <summary>An ARP request for IPv4 over Ethernet, with the address as both sender and target (RFC 5227, section 2.3).</summary>
    internal static byte[] Request(byte[] mac, byte[] ip) => [0, 1, 8, 0, 6, 4, 0, 1, .. mac, .. ip, 0, 0, 0, 0, 0, 0, .. ip];

    /// <summary>A <c>sockaddr_ll</c>. After the family: protocol (ARP), link, three unused bytes, address length, and address.</summary>
    internal static SocketAddress Broadcast(int link)
    {
        byte[] fields = [8, 6, .. BitConverter.GetBytes(link), 0, 0, 0, 6, 255, 255, 255, 255, 255, 255, 0, 0];
        var address = new SocketAddress(AddressFamily.Packet, 2 + fields.Length);
        fields.CopyTo(address.Buffer.Span[2..]);
        return address;
    }
}
