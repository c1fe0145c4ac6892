using System.Net;
using MiniKube.Addons.Dns.Forwarding;
using MiniKube.Addons.Dns.Records;
using MiniKube.Addons.Dns.Wire;
using MiniKube.Machinery.Limits;

namespace MiniKube.Addons.Dns.Serving;

/// <summary>Answers a packet: names of the cluster from the snapshot, all others from the name servers of the node.</summary>
/// <param name="records">The snapshot. While there is none, every query fails, so that clients ask another server.</param>
public sealed class QueryHandler(Func<ClusterRecords?> records, Forwarder forwarder, DnsMetrics metrics, TimeProvider time)
{
    /// <summary>The maximum number of records that are read for the target of an ExternalName. A response can have thousands.</summary>
    private const int MostTargetRecords = 100;

    private static readonly Limit Forwarded = new("dns-forwarded-queries", Forwarder.MaxConcurrent / 2, "queries")
    {
        Rule = "The queries that the DNS server forwards at the same time. One client gets at most a fifth, and less if others use "
            + "many. Further queries use dns-forwarded-reserve.",
        InKubernetes = "All clients share the 1,000 of CoreDNS's max_concurrent.",
    };

    private static readonly Limit Reserve = new("dns-forwarded-reserve", Forwarder.MaxConcurrent / 2, "queries")
    {
        Rule = "The forwarded queries of clients that get no more of dns-forwarded-queries, up to four each. Further ones get "
            + "SERVFAIL.",
        InKubernetes = "All clients share the 1,000 of CoreDNS's max_concurrent.",
    };

    public static readonly Limit TargetRecords = new("dns-records-of-external-name", MostTargetRecords, "records")
    {
        Rule = "The records that the DNS server reads for the target of an ExternalName Service. The others are left out, which is "
            + "not counted in the metric.",
        InKubernetes = "No limit.",
    };

    private readonly SharedBudget<IPAddress> _forwarded = new(Forwarded, Share.OfWhatIsFree());

    /// <summary>Two dozen clients can exhaust the regular slots. The reserve allows up to four each and serves 250 clients.</summary>
    private readonly SharedBudget<IPAddress> _reserve = new(Reserve, Share.OfWhatIsFree(divisor: 128));
    private int _rotation;

    /// <param name="packet">Must not change any more.</param>
    /// <param name="isUdp">Whether the response must fit into a packet.</param>
    /// <returns>Null if the packet is not a query. Completes at once for names of the cluster.</returns>
    public async ValueTask<byte[]?> AnswerAsync(ReadOnlyMemory<byte> packet, IPAddress client, bool isUdp,
        CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        if (Query.TryRead(packet, out var refusal) is not { } query)
            return refusal is { } code ? ResponseWriter.Refusal(packet.Span, code) : null;
        if (records() is not { } snapshot) return ResponseWriter.Empty(query, ResponseCode.ServFail);
        var limit = isUdp ? query.UdpLimit : ushort.MaxValue;
        var answer = snapshot.Find(query.Name, query.Type, limit);
        var response = answer switch
        {
            null => await ForwardAsync(query, client, cancellationToken),
            { ExternalTarget: { } target } => Write(query, await WithTargetAsync(answer, query, target, client, cancellationToken), limit),
            _ => Write(query, answer, limit),
        };
        if (response.Length > limit) response = ResponseWriter.Truncated(query);
        metrics.Answered(answer is null ? "." : snapshot.Zone, isUdp, query.Type, ResponseReader.Code(response),
            time.GetElapsedTime(started));
        return response;
    }

    private byte[] Write(Query query, Answer answer, int limit) =>
        ResponseWriter.Write(query, answer, ClusterRecords.Ttl, limit, Interlocked.Increment(ref _rotation) & int.MaxValue);

    private async Task<byte[]> ForwardAsync(Query query, IPAddress client, CancellationToken cancellationToken)
    {
        using var slot = _forwarded.TryTake(client) ?? _reserve.TryTake(client);
        if (slot is not null) return await forwarder.AskAsync(query, cancellationToken);
        forwarder.Counts.CountRejected();
        return ResponseWriter.Empty(query, ResponseCode.ServFail);
    }

    /// <summary>Clients do not follow aliases themselves, so the addresses of the target belong into the answer.</summary>
    private async Task<Answer> WithTargetAsync(Answer answer, Query query, string target, IPAddress client,
        CancellationToken cancellationToken)
    {
        if (query.Type is not (RecordType.A or RecordType.AAAA)) return answer;
        byte[] question = [.. WireName.Encode(target), 0, (byte)query.Type, 0, 1];
        var response = await ForwardAsync(new Query(0, target, query.Type, question), client, cancellationToken);
        return answer with
        {
            Code = ResponseReader.Code(response),
            Records = [.. answer.Records, .. ResponseReader.Addresses(response, question.Length, MostTargetRecords)],
        };
    }
}
