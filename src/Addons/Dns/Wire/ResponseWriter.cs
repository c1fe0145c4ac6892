using System.Buffers.Binary;

namespace MiniKube.Addons.Dns.Wire;

/// <summary>Writes responses. Names are compressed only where they are the name of the question, which almost all are.</summary>
public static class ResponseWriter
{
    private const int PointerToQuestion = 0xC000 | Query.HeaderSize;
    private const int OptSize = 11;

    [ThreadStatic]
    private static byte[]? _buffer;

    /// <param name="ttl">Of all records, in seconds.</param>
    /// <param name="limit">The largest response, in bytes. If the answer is longer, the response has the records that fit, and tells the
    /// client to ask over TCP. Some resolvers, such as that of an older Alpine, cannot do that and use these records.</param>
    /// <param name="rotation">How many places the records are moved, so that clients that take the first one take different ones.</param>
    public static byte[] Write(Query query, Answer answer, uint ttl, int limit, int rotation = 0)
    {
        var buffer = _buffer ??= new byte[ushort.MaxValue];
        var packet = new PacketWriter(buffer.AsSpan(0, Math.Min(limit, buffer.Length) - (query.IsExtended ? OptSize : 0)));
        Start(ref packet, query, answer.Code, isAuthoritative: true);
        for (var i = 0; i < answer.Records.Count; i++)
        {
            var before = packet.Length;
            packet.Record(query, answer.Records[HasOrder(answer) ? i : (i + rotation) % answer.Records.Count], ttl);
            if (packet.IsFull) return Cut(query, buffer, before, answers: i, isTruncated: true);
        }

        var answered = packet.Length;
        if (answer.Authority is { } authority) packet.Record(query, authority, ttl);
        if (packet.IsFull) return Cut(query, buffer, answered, answer.Records.Count, isTruncated: true);
        var (end, additional) = (packet.Length, answer.Additional.Count);
        foreach (var record in answer.Additional) packet.Record(query, record, ttl);
        if (packet.IsFull) (additional, packet.Length) = (0, end);
        var counts = buffer.AsSpan(6);
        BinaryPrimitives.WriteUInt16BigEndian(counts, (ushort)answer.Records.Count);
        BinaryPrimitives.WriteUInt16BigEndian(counts[2..], (ushort)(answer.Authority is null ? 0 : 1));
        BinaryPrimitives.WriteUInt16BigEndian(counts[4..], (ushort)additional);
        return Finish(query, buffer, packet.Length);
    }

    /// <summary>A response without records.</summary>
    public static byte[] Empty(Query query, ResponseCode code)
    {
        var buffer = new byte[Query.SmallestLimit];
        var packet = new PacketWriter(buffer);
        Start(ref packet, query, code, isAuthoritative: false);
        return Finish(query, buffer, packet.Length);
    }

    /// <summary>Cuts the response of another name server down to the answers that fit, as <see cref="Write"/> does.</summary>
    public static byte[] Shorten(Query query, byte[] response, int limit)
    {
        var all = BinaryPrimitives.ReadUInt16BigEndian(response.AsSpan(6));
        var room = limit - (query.IsExtended ? OptSize : 0);
        var ends = ResponseReader.Records(response, query.Question.Length)?.Take(all).Select(r => r.DataOffset + r.DataLength);
        var fitting = ends?.TakeWhile(end => end <= room).ToList() ?? [];

        // A client needs the other sections only for a negative answer, and for signatures.
        var isTruncated = fitting.Count < all || all == 0 || query.WantsSignatures;
        return Cut(query, response, fitting.LastOrDefault(Query.HeaderSize + query.Question.Length), fitting.Count, isTruncated);
    }

    /// <summary>The response to a packet that is not a query.</summary>
    public static byte[] Refusal(ReadOnlySpan<byte> packet, ResponseCode code)
    {
        var response = new byte[Query.HeaderSize];
        packet[..2].CopyTo(response);
        response[2] = (byte)(0x80 | (packet[2] & 0x79));
        response[3] = (byte)code;
        return response;
    }

    /// <summary>Ends a response behind some of its answers.</summary>
    private static byte[] Cut(Query query, byte[] response, int length, int answers, bool isTruncated)
    {
        if (isTruncated) response[2] |= 2;
        BinaryPrimitives.WriteUInt16BigEndian(response.AsSpan(6), (ushort)answers);
        response.AsSpan(8, 4).Clear();
        return Finish(query, response, length);
    }

    /// <summary>An alias must come before the records of its target.</summary>
    private static bool HasOrder(Answer answer) => answer.Records is [{ Type: RecordType.CNAME }, ..];

    private static void Start(ref PacketWriter packet, Query query, ResponseCode code, bool isAuthoritative)
    {
        packet.Number(query.Id);
        packet.Number((ushort)(0x8080 | (isAuthoritative ? 0x0400 : 0) | (query.RecursionDesired ? 0x0100 : 0) | (int)code));
        packet.Number(1);
        packet.Number(0);
        packet.Number(0);
        packet.Number(0);
        packet.Bytes(query.Question.Span);
    }

    private static byte[] Finish(Query query, byte[] buffer, int length)
    {
        if (!query.IsExtended) return buffer[..length];
        var response = new byte[length + OptSize];
        buffer.AsSpan(0, length).CopyTo(response);
        response[length + 2] = (byte)RecordType.OPT;
        BinaryPrimitives.WriteUInt16BigEndian(response.AsSpan(length + 3), Query.LargestLimit);
        var additional = response.AsSpan(10);
        BinaryPrimitives.WriteUInt16BigEndian(additional, (ushort)(BinaryPrimitives.ReadUInt16BigEndian(additional) + 1));
        return response;
    }

    private ref struct PacketWriter(Span<byte> buffer)
    {
        private readonly Span<byte> _buffer = buffer;

        public int Length { get; set; }

        /// <summary>Whether records were omitted because they did not fit.</summary>
        public bool IsFull { get; private set; }

        public void Record(Query query, DnsRecord record, uint ttl)
        {
            if (IsFull) return;
            if (record.Name == query.Name) Number(PointerToQuestion);
            else Bytes(WireName.Encode(record.Name));
            Number((ushort)record.Type);
            Number(1);
            Number((ushort)(ttl >> 16));
            Number((ushort)ttl);
            Number((ushort)record.Data.Length);
            Bytes(record.Data);
        }

        public void Number(int value)
        {
            Span<byte> bytes = stackalloc byte[2];
            BinaryPrimitives.WriteUInt16BigEndian(bytes, (ushort)value);
            Bytes(bytes);
        }

        public void Bytes(scoped ReadOnlySpan<byte> bytes)
        {
            if (IsFull || !bytes.TryCopyTo(_buffer[Length..])) IsFull = true;
            else Length += bytes.Length;
        }
    }
}
