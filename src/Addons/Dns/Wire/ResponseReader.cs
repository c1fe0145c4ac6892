using System.Buffers.Binary;
using System.Text;

namespace MiniKube.Addons.Dns.Wire;

/// <summary>A record in a response.</summary>
/// <param name="NameOffset">Where its name is in the packet. Compressed names can be fifty times as long as the packet.</param>
/// <param name="TtlOffset">Where its time to live is.</param>
/// <param name="DataOffset">Where its data is.</param>
public readonly record struct ReceivedRecord(int NameOffset, RecordType Type, uint Ttl, int TtlOffset, int DataOffset, int DataLength);

/// <summary>Reads responses of other name servers.</summary>
public static class ResponseReader
{
    private const RecordType MailExchange = (RecordType)15;

    public static ResponseCode Code(ReadOnlySpan<byte> packet) => (ResponseCode)(packet[3] & 0x0F);

    public static bool HasAnswers(ReadOnlySpan<byte> packet) => BinaryPrimitives.ReadUInt16BigEndian(packet[6..]) > 0;

    public static bool IsTruncated(ReadOnlySpan<byte> packet) => (packet[2] & 2) != 0;

    /// <summary>Whether a packet is a response to a query with this ID and question.</summary>
    public static bool IsAnswerTo(ReadOnlySpan<byte> packet, ushort id, ReadOnlySpan<byte> question) =>
        packet.Length >= Query.HeaderSize + question.Length
        && BinaryPrimitives.ReadUInt16BigEndian(packet) == id
        && (packet[2] & 0x80) != 0
        && (packet.Slice(Query.HeaderSize, question.Length) is var repeated)
        && (repeated.SequenceEqual(question) || Ascii.EqualsIgnoreCase(repeated, question));

    /// <summary>The records of all sections; null if the packet is malformed.</summary>
    public static List<ReceivedRecord>? Records(ReadOnlySpan<byte> packet, int questionLength)
    {
        var count = 0;
        for (var section = 6; section <= 10; section += 2) count += BinaryPrimitives.ReadUInt16BigEndian(packet[section..]);
        var offset = Query.HeaderSize + questionLength;
        List<ReceivedRecord> records = [];
        while (count-- > 0)
        {
            var start = offset;
            if (!WireName.TrySkip(packet, ref offset) || offset + 10 > packet.Length) return null;
            var length = BinaryPrimitives.ReadUInt16BigEndian(packet[(offset + 8)..]);
            if (offset + 10 + length > packet.Length) return null;
            records.Add(new ReceivedRecord(start, (RecordType)BinaryPrimitives.ReadUInt16BigEndian(packet[offset..]),
                BinaryPrimitives.ReadUInt32BigEndian(packet[(offset + 4)..]), offset + 4, offset + 10, length));
            offset += 10 + length;
        }

        return records;
    }

    /// <summary>The addresses in a response, and the aliases that lead to them. Only the first records are read.</summary>
    public static IReadOnlyList<DnsRecord> Addresses(byte[] packet, int questionLength, int most)
    {
        List<DnsRecord> found = [];
        foreach (var record in Records(packet, questionLength)?.Take(most) ?? [])
        {
            var (start, offset) = (record.NameOffset, record.DataOffset);
            if (record.Type is not (RecordType.A or RecordType.AAAA or RecordType.CNAME)
                || !WireName.TryRead(packet, ref start, out var name))
                continue;
            if (record.Type != RecordType.CNAME)
                found.Add(new DnsRecord(name, record.Type, packet[offset..(offset + record.DataLength)]));
            else if (WireName.TryRead(packet, ref offset, out var target))
                found.Add(DnsRecord.Alias(name, target));
        }

        return found;
    }

    /// <summary>The first records of a response's answer section, so that they can be written into another response.</summary>
    internal static Answer AnswerOf(byte[] packet, int questionLength, int most)
    {
        var count = Math.Min(most, BinaryPrimitives.ReadUInt16BigEndian(packet.AsSpan(6)));
        var records = Records(packet, questionLength)?.Take(count).ToList() ?? [];
        return new(Code(packet), [.. records.Select(r => Expand(packet, r)).OfType<DnsRecord>()]) { Ttl = records.Min(r => (uint?)r.Ttl) };
    }

    /// <summary>The record without compression; null if it is malformed.</summary>
    private static DnsRecord? Expand(byte[] packet, ReceivedRecord record)
    {
        var (bytesBeforeNames, names) = record.Type switch
        {
            RecordType.CNAME or RecordType.NS or RecordType.PTR => (0, 1),
            RecordType.SOA => (0, 2),
            RecordType.SRV => (6, 1),
            MailExchange => (2, 1),
            _ => (0, 0),
        };
        var (start, offset, end) = (record.NameOffset, record.DataOffset + bytesBeforeNames, record.DataOffset + record.DataLength);
        if (offset > end || !WireName.TryRead(packet, ref start, out var owner)) return null;
        List<byte> data = [.. packet.AsSpan(record.DataOffset..offset)];
        for (; names > 0; names--)
        {
            if (!WireName.TryRead(packet, ref offset, out var name) || offset > end) return null;
            data.AddRange(WireName.Encode(name));
        }

        return new DnsRecord(owner, record.Type, [.. data, .. packet.AsSpan(offset..end)]);
    }
}
