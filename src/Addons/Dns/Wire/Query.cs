using System.Buffers.Binary;

namespace MiniKube.Addons.Dns.Wire;

/// <summary>A query with one question.</summary>
/// <param name="Question">The question as it was sent. Its name is repeated in the response, including its case.</param>
public sealed record Query(ushort Id, string Name, RecordType Type, ReadOnlyMemory<byte> Question)
{
    internal const int HeaderSize = 12;

    /// <summary>The size of a UDP message without the extension of RFC 6891.</summary>
    internal const int SmallestLimit = 512;

    /// <summary>The largest UDP message that is not fragmented anywhere.</summary>
    internal const int LargestLimit = 1232;

    public bool RecursionDesired { get; init; }

    /// <summary>Whether the client understands the extension, which then is also in the response.</summary>
    public bool IsExtended { get; init; }

    /// <summary>Whether the client wants signatures.</summary>
    public bool WantsSignatures { get; init; }

    /// <summary>The largest response that the client accepts over UDP.</summary>
    public int UdpLimit { get; init; } = SmallestLimit;

    /// <param name="packet">Must not change any more.</param>
    /// <param name="refusal">The code of the response, if there is no query; null if the packet does not deserve a response.</param>
    public static Query? TryRead(ReadOnlyMemory<byte> packet, out ResponseCode? refusal)
    {
        refusal = null;
        var bytes = packet.Span;
        if (bytes.Length < HeaderSize || (bytes[2] & 0x80) != 0) return null;
        refusal = (bytes[2] & 0x78) != 0 ? ResponseCode.NotImp : ResponseCode.FormErr;
        var offset = HeaderSize;
        // Before the question there is only the header, so a pointer in its name would lead to numbers that differ in the response.
        if (refusal == ResponseCode.NotImp || BinaryPrimitives.ReadUInt16BigEndian(bytes[4..]) != 1
            || !WireName.TryRead(bytes, ref offset, out var name, isCompressible: false) || offset + 4 > bytes.Length)
            return null;
        var type = BinaryPrimitives.ReadUInt16BigEndian(bytes[offset..]);
        var network = BinaryPrimitives.ReadUInt16BigEndian(bytes[(offset + 2)..]);
        offset += 4;
        if (network != 1)
        {
            refusal = ResponseCode.NotImp;
            return null;
        }

        refusal = null;
        var query = new Query(BinaryPrimitives.ReadUInt16BigEndian(bytes), name, (RecordType)type, packet[HeaderSize..offset])
        {
            RecursionDesired = (bytes[2] & 1) != 0,
        };
        return WithExtension(query, bytes, offset);
    }

    /// <summary>A query for another name or type.</summary>
    internal static Query For(string name, RecordType type) =>
        new(0, name, type, (byte[])[.. WireName.Encode(name), (byte)((int)type >> 8), (byte)type, 0, 1]);

    /// <summary>Reads the OPT record, which clients put first after the question.</summary>
    private static Query WithExtension(Query query, ReadOnlySpan<byte> packet, int offset)
    {
        var hasRecord = packet.Length >= offset + 11 && packet[offset] == 0 && packet[10] + packet[11] > 0;
        if (!hasRecord || BinaryPrimitives.ReadUInt16BigEndian(packet[(offset + 1)..]) != (ushort)RecordType.OPT) return query;
        return query with
        {
            IsExtended = true,
            UdpLimit = Math.Clamp((int)BinaryPrimitives.ReadUInt16BigEndian(packet[(offset + 3)..]), SmallestLimit, LargestLimit),
            WantsSignatures = (packet[offset + 7] & 0x80) != 0,
        };
    }
}
