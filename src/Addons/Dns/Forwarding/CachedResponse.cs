using System.Buffers.Binary;
using MiniKube.Addons.Dns.Wire;

namespace MiniKube.Addons.Dns.Forwarding;

/// <summary>The response of another name server, which can be given to every client with the same question.</summary>
/// <param name="received">On the monotonic clock.</param>
public sealed class CachedResponse(byte[] packet, IReadOnlyList<ReceivedRecord> records, long received)
{
    /// <summary>About what an entry of the cache takes without its packet.</summary>
    private const int Overhead = 500;

    private readonly (int Offset, uint Ttl)[] _ttls = [.. records.Where(r => r.Type != RecordType.OPT).Select(r => (r.TtlOffset, r.Ttl))];

    public long Received => received;

    public ResponseCode Code => ResponseReader.Code(packet);

    /// <summary>Whether it has no answer.</summary>
    public bool IsDenial => !ResponseReader.HasAnswers(packet);

    public bool HasText { get; } = records.Any(r => r.Type == RecordType.TXT);

    /// <summary>The memory that it takes, in bytes.</summary>
    public int Size => Overhead + packet.Length + (8 * _ttls.Length);

    /// <summary>How long it is valid. A response without records is not kept.</summary>
    public TimeSpan Lifetime { get; } =
        TimeSpan.FromSeconds(records.Where(r => r.Type != RecordType.OPT).Select(r => TtlOf(packet, r)).DefaultIfEmpty(0u).Min());

    /// <summary>The response with the ID of the query, the name as the client wrote it, and the time that is left.</summary>
    public byte[] For(Query query, TimeSpan age)
    {
        var response = (byte[])packet.Clone();
        BinaryPrimitives.WriteUInt16BigEndian(response, query.Id);
        query.Question.Span.CopyTo(response.AsSpan(Query.HeaderSize));
        foreach (var (offset, ttl) in _ttls)
            BinaryPrimitives.WriteUInt32BigEndian(response.AsSpan(offset), ttl - Math.Min(ttl, (uint)age.TotalSeconds));
        return response;
    }

    /// <summary>The last field of the SOA record limits how long a negative answer is cached.</summary>
    private static uint TtlOf(byte[] packet, ReceivedRecord record) => record is { Type: RecordType.SOA, DataLength: >= 20 }
        ? Math.Min(record.Ttl, BinaryPrimitives.ReadUInt32BigEndian(packet.AsSpan(record.DataOffset + record.DataLength - 4)))
        : record.Ttl;
}
