using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.PodNetwork;

namespace MiniKube.Node.Proxy.LoadBalancers;

/// <summary>Sends and receives the ARP packets of one link, and so none of those that pods send. Never blocks. Its methods throw
/// <see cref="SocketException"/>.</summary>
internal sealed class ArpSocket : IDisposable
{
    private const int SenderMac = 8, SenderAddress = 14, PacketLength = 28;

    /// <summary>A link that is flooded must not keep the caller from its other work.</summary>
    private const int MaxPacketsPerRead = 4096;

    private readonly Socket _socket;
    private readonly byte[] _mac;
    private readonly SocketAddress _broadcast;

    public ArpSocket(NodeLink link, OpenSocket open)
    {
        (_mac, _broadcast) = (PhysicalAddress.Parse(link.Mac).GetAddressBytes(), AddressAnnouncer.Broadcast(link.Index));
        _socket = open(AddressFamily.Packet, SocketType.Dgram, ProtocolType.Unspecified);
        try
        {
            _socket.Blocking = false;
            _socket.Bind(new LinkEndPoint(_broadcast));
        }
        catch (SocketException)
        {
            _socket.Dispose();
            throw;
        }
    }

    public void Announce(string address) => Send(AddressAnnouncer.Request(_mac, Bytes(address)));

    /// <summary>Asks for an address without naming a sender, so that no cache changes (RFC 5227, section 2.1.1).</summary>
    public void Probe(string address)
    {
        var request = AddressAnnouncer.Request(_mac, Bytes(address));
        request.AsSpan(SenderAddress, 4).Clear();
        Send(request);
    }

    /// <summary>The senders of the packets that have arrived since the last call.</summary>
    public List<(string Address, string Mac)> ReadSenders()
    {
        List<(string, string)> senders = [];
        var packet = new byte[PacketLength];
        for (var i = 0; i < MaxPacketsPerRead && _socket.Poll(0, SelectMode.SelectRead); i++)
        {
            if (_socket.Receive(packet) < PacketLength) continue;
            var mac = BitConverter.ToString(packet, SenderMac, 6).Replace('-', ':').ToLowerInvariant();
            senders.Add((new IPAddress(packet.AsSpan(SenderAddress, 4)).ToString(), mac));
        }
        return senders;
    }

    public void Dispose() => _socket.Dispose();

    private static byte[] Bytes(string address) => IPAddress.Parse(address).GetAddressBytes();

    private void Send(byte[] packet) => _socket.SendTo(packet, SocketFlags.None, _broadcast);

    private sealed class LinkEndPoint(SocketAddress address) : EndPoint
    {
        public override AddressFamily AddressFamily => AddressFamily.Packet;

        public override SocketAddress Serialize() => address;

        public override EndPoint Create(SocketAddress socketAddress) => new LinkEndPoint(socketAddress);
    }
}
