using System.Buffers.Binary;
using System.Net;
using System.Text;
using MiniKube.Addons.Dns.Wire;

namespace MiniKube.Twins.Tests.Dns;

/// <summary>A response as the twin compares it: its code, and its answers in lower case and sorted.</summary>
/// <param name="Records">Of a truncated response, only whether it has any.</param>
internal sealed record Response(string Code, bool IsTruncated, string Records)
{
    public override string ToString() => $"{Code}{(IsTruncated ? " truncated" : "")} {Records[..Math.Min(Records.Length, 300)]}";
}

/// <summary>Writes queries, and turns responses into text.</summary>
internal static class DnsText
{
    private const int HeaderBytes = 12;

    public static IReadOnlyDictionary<string, int> Types { get; } = new SortedDictionary<string, int>(StringComparer.Ordinal)
    {
        ["A"] = 1,
        ["NS"] = 2,
        ["CNAME"] = 5,
        ["SOA"] = 6,
        ["PTR"] = 12,
        ["MX"] = 15,
        ["TXT"] = 16,
        ["AAAA"] = 28,
        ["SRV"] = 33,
        ["HTTPS"] = 65,
    };

    public static byte[] Query(Question question)
    {
        var isExtended = question.Size > 0;
        byte[] size = [(byte)(question.Size >> 8), (byte)question.Size];
        byte[] extension = isExtended ? [0, 0, (byte)RecordType.OPT, .. size, 0, 0, 0, 0, 0, 0] : [];
        byte[] header = [0, 7, 1, 0, 0, 1, 0, 0, 0, 0, 0, (byte)(isExtended ? 1 : 0)];
        return [.. header, .. WireName.Encode(question.Name), 0, (byte)Types[question.Type], 0, 1, .. extension];
    }

    public static Response Read(byte[] packet)
    {
        var end = HeaderBytes;
        WireName.TrySkip(packet, ref end);
        var records = ResponseReader.AnswerOf(packet, end + 4 - HeaderBytes, ushort.MaxValue).Records;
        var isTruncated = ResponseReader.IsTruncated(packet);
        var lines = records.Select(r => $"{r.Name} {r.Type} {DataOf(r)}").Order(StringComparer.Ordinal);
        var text = isTruncated && records.Count > 0 ? "some records" : string.Join("; ", lines);
        return new Response(ResponseReader.Code(packet).ToString(), isTruncated, text);
    }

    /// <summary>The serial of an SOA record is a time, and CoreDNS names the server of an NS record after its own address.</summary>
    private static string DataOf(DnsRecord record)
    {
        var start = 0;
        return record.Type switch
        {
            RecordType.A or RecordType.AAAA => new IPAddress(record.Data).ToString(),
            RecordType.CNAME or RecordType.PTR => WireName.TryRead(record.Data, ref start, out var name) ? name : "malformed",
            RecordType.SRV => $"{Number(2)} {Number(4)} {record.Target}",
            RecordType.TXT => Encoding.ASCII.GetString(record.Data.AsSpan(1)),
            RecordType.SOA or RecordType.NS => "",
            _ => Convert.ToHexStringLower(record.Data),
        };

        int Number(int offset) => BinaryPrimitives.ReadUInt16BigEndian(record.Data.AsSpan(offset));
    }
}
