using System.Buffers.Binary;
using System.Net;

namespace MiniKube.Testing.Host.Sandbox;

/// <summary>An IPv4 packet with a TCP segment or a UDP datagram (RFC 791, 9293 and 768).</summary>
internal sealed class Packet
{
    private const int IpHeader = 20, TcpHeader = 20, UdpHeader = 8;
    private const byte Icmp = 1, Tcp = 6, Udp = 17, Syn = 0x02, Rst = 0x04, Ack = 0x10;

    private readonly byte[] _bytes;

    private Packet(byte[] bytes) => _bytes = bytes;

    public IPAddress Destination => new(_bytes.AsSpan(16, 4));

    public int SourcePort => BinaryPrimitives.ReadUInt16BigEndian(Body);

    public int DestinationPort => BinaryPrimitives.ReadUInt16BigEndian(Body[2..]);

    /// <summary>Whether it is the first segment of a connection.</summary>
    public bool IsOpening => (Body[13] & (Syn | Ack)) == Syn;

    public bool IsReset => (Body[13] & Rst) != 0;

    public uint Sequence => BinaryPrimitives.ReadUInt32BigEndian(Body[4..]);

    public ReadOnlySpan<byte> Datagram => Body[UdpHeader..];

    private bool IsTcp => _bytes[9] == Tcp;

    private ReadOnlySpan<byte> Body => _bytes.AsSpan((_bytes[0] & 0xF) * 4);

    /// <returns>Null for any other packet, and for a fragment.</returns>
    public static Packet? Read(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < IpHeader || bytes[0] >> 4 != 4 || (BinaryPrimitives.ReadUInt16BigEndian(bytes[6..]) & 0x3FFF) != 0) return null;
        var length = bytes.Length - ((bytes[0] & 0xF) * 4);
        return (bytes[9], length) is (Tcp, >= TcpHeader) or (Udp, >= UdpHeader) ? new Packet(bytes.ToArray()) : null;
    }

    /// <summary>The same segment with other ports, from its destination to its source.</summary>
    public byte[] Reflect(int sourcePort, int destinationPort) => Back(Tcp, WithPorts(Body.ToArray(), sourcePort, destinationPort));

    /// <summary>What a machine sends if nothing listens on the port: a reset, or ICMP's "port unreachable".</summary>
    public byte[] Refusal()
    {
        if (!IsTcp) return Back(Icmp, [3, 3, 0, 0, 0, 0, 0, 0, .. _bytes.AsSpan(0, _bytes.Length - Datagram.Length)]);
        var reset = WithPorts(new byte[TcpHeader], DestinationPort, SourcePort);
        BinaryPrimitives.WriteUInt32BigEndian(reset.AsSpan(8), unchecked(Sequence + 1));
        (reset[12], reset[13]) = (TcpHeader / 4 << 4, Rst | Ack);
        return Back(Tcp, reset);
    }

    public byte[] Reply(byte[] datagram)
    {
        var body = WithPorts([.. new byte[UdpHeader], .. datagram], DestinationPort, SourcePort);
        BinaryPrimitives.WriteUInt16BigEndian(body.AsSpan(4), (ushort)body.Length);
        return Back(Udp, body);
    }

    private static byte[] WithPorts(byte[] body, int source, int destination)
    {
        BinaryPrimitives.WriteUInt16BigEndian(body, (ushort)source);
        BinaryPrimitives.WriteUInt16BigEndian(body.AsSpan(2), (ushort)destination);
        return body;
    }

    private static long Sum(ReadOnlySpan<byte> bytes)
    {
        var sum = 0L;
        for (var i = 0; i < bytes.Length; i++) sum += i % 2 == 0 ? bytes[i] << 8 : bytes[i];
        return sum;
    }

    private static void SetChecksum(Span<byte> bytes, int offset, long pseudoHeader = 0)
    {
        bytes.Slice(offset, 2).Clear();
        var sum = Sum(bytes) + pseudoHeader;
        while (sum > ushort.MaxValue) sum = (sum & ushort.MaxValue) + (sum >> 16);
        BinaryPrimitives.WriteUInt16BigEndian(bytes[offset..], (ushort)(sum ^ ushort.MaxValue));
    }

    /// <summary>A packet from this packet's destination to its source. UDP needs no checksum.</summary>
    private byte[] Back(byte protocol, byte[] body)
    {
        byte[] packet = [0x45, 0, 0, 0, 0, 0, 0x40, 0, 64, protocol, 0, 0, .. _bytes.AsSpan(16, 4), .. _bytes.AsSpan(12, 4), .. body];
        BinaryPrimitives.WriteUInt16BigEndian(packet.AsSpan(2), (ushort)packet.Length);
        SetChecksum(packet.AsSpan(0, IpHeader), 10);
        if (protocol == Tcp) SetChecksum(packet.AsSpan(IpHeader), 16, Sum(packet.AsSpan(12, 8)) + Tcp + body.Length);
        if (protocol == Icmp) SetChecksum(packet.AsSpan(IpHeader), 2);
        return packet;
    }
}
