using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace MiniKube.Addons.Dns.Wire;

/// <summary>A resource record. All records have the same time to live, which is not part of them.</summary>
/// <param name="Data">As in a message, without compression.</param>
public sealed record DnsRecord(string Name, RecordType Type, byte[] Data)
{
    /// <summary>The host of an SRV record.</summary>
    public string? Target
    {
        get
        {
            var offset = 6; // behind the priority, the weight and the port
            return WireName.TryRead(Data, ref offset, out var name) ? name : null;
        }
    }

    public static DnsRecord Address(string name, IPAddress address) =>
        new(name, address.AddressFamily == AddressFamily.InterNetwork ? RecordType.A : RecordType.AAAA, address.GetAddressBytes());

    public static DnsRecord Alias(string name, string target) => new(name, RecordType.CNAME, WireName.Encode(target));

    public static DnsRecord Pointer(string name, string target) => new(name, RecordType.PTR, WireName.Encode(target));

    public static DnsRecord NameServer(string name, string server) => new(name, RecordType.NS, WireName.Encode(server));

    public static DnsRecord Text(string name, string text) =>
        new(name, RecordType.TXT, [(byte)text.Length, .. Encoding.ASCII.GetBytes(text)]);

    /// <param name="weight">How often the target is chosen, relative to the others.</param>
    public static DnsRecord Service(string name, int port, int weight, string target)
    {
        var host = WireName.Encode(target);
        var data = new byte[6 + host.Length];
        BinaryPrimitives.WriteUInt16BigEndian(data.AsSpan(2), (ushort)weight);
        BinaryPrimitives.WriteUInt16BigEndian(data.AsSpan(4), (ushort)port);
        host.CopyTo(data, 6);
        return new DnsRecord(name, RecordType.SRV, data);
    }

    /// <summary>The start of authority of a zone, with the numbers of CoreDNS.</summary>
    public static DnsRecord Authority(string zone, uint serial, uint ttl)
    {
        byte[] names = [.. WireName.Encode($"ns.dns.{zone}"), .. WireName.Encode($"hostmaster.{zone}")];
        var data = new byte[names.Length + 20];
        names.CopyTo(data, 0);
        var numbers = data.AsSpan(names.Length);
        foreach (var number in (ReadOnlySpan<uint>)[serial, 7200, 1800, 86400, ttl])
        {
            BinaryPrimitives.WriteUInt32BigEndian(numbers, number);
            numbers = numbers[4..];
        }

        return new DnsRecord(zone, RecordType.SOA, data);
    }
}
