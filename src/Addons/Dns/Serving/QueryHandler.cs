using System.Net;
using Microsoft.Extensions.Logging;
using MiniKube.Addons.Dns.Custom;
using MiniKube.Addons.Dns.Forwarding;
using MiniKube.Addons.Dns.Logging;
using MiniKube.Addons.Dns.Records;
using MiniKube.Addons.Dns.Wire;
using MiniKube.Machinery.Limits;

namespace MiniKube.Addons.Dns.Serving;

/// <summary>Answers a packet: from the user's settings, else from the snapshot of the cluster, else from other name servers.</summary>
/// <param name="records">The snapshot. While there is none, every query fails, so that clients ask another server.</param>
public sealed class QueryHandler(Func<ClusterRecords?> records, Forwarder forwarder, DnsMetrics metrics, TimeProvider time)
{
    /// <summary>The maximum number of records that are read for the target of an ExternalName. A response can have thousands.</summary>
    private const int MostTargetRecords = 100;

    /// <summary>Rewrites and aliases can form a ring.</summary>
    private const int MaxAliases = 8;

    private static readonly Limit Forwarded = new("dns-forwarded-queries", Forwarder.MaxConcurrent / 2, "queries")
    {
        IsForTenants = true,
        Rule = "The queries that the DNS server forwards at the same time. One client gets at most a fifth, and less if others use "
            + "many. Further queries use dns-forwarded-reserve.",
        InKubernetes = "All clients share the 1,000 of CoreDNS's max_concurrent.",
    };

    private static readonly Limit Reserve = new("dns-forwarded-reserve", Forwarder.MaxConcurrent / 2, "queries")
    {
        IsForTenants = true,
        Rule = "The forwarded queries of clients that get no more of dns-forwarded-queries, up to four each. Further ones get "
            + "SERVFAIL.",
        InKubernetes = "All clients share the 1,000 of CoreDNS's max_concurrent.",
    };

    public static readonly Limit TargetRecords = new("dns-records-of-external-name", MostTargetRecords, "records")
    {
        Rule = "The records that the DNS server reads for the target of an ExternalName Service. The others are left out.",
        InKubernetes = "No limit.",
    };

    private readonly SharedBudget<IPAddress> _forwarded = new(Forwarded, Share.OfWhatIsFree());

    /// <summary>Two dozen clients can exhaust the regular slots. The reserve allows up to four each and serves 250 clients.</summary>
    private readonly SharedBudget<IPAddress> _reserve = new(Reserve, Share.OfWhatIsFree(divisor: 128));
    private int _rotation;

    internal Func<CustomSettings> Settings { get; init; } = () => CustomSettings.None;

    /// <summary>Whether each client gets only a share, here and in the servers that use this handler.</summary>
    public bool MultiTenant { get; init; }

    internal NodeNames? Nodes { get; init; }

    /// <summary>Receives the queries of blocks that have <c>log</c>.</summary>
    internal ILogger? Log { get; init; }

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
        var lookup = new Lookup(snapshot, Settings(), client, limit, Aliases: 0);
        var result = await ResolveAsync(query, lookup, cancellationToken);
        var response = result.Packet ?? Write(query, result.Answer!, limit);
        if (response.Length > limit) response = ResponseWriter.Shorten(query, response, limit);
        metrics.Answered((result.Zone, result.Plugin), isUdp, query, packet.Length, response, time.GetElapsedTime(started));
        if (lookup.BlockOf(query).Logs is [_, ..] logs && logs.Any(rule => rule.Covers(query.Name, response)))
            Log?.Answered(client, query.Type, Uri.EscapeDataString(query.Name), ResponseReader.Code(response));
        return response;
    }

    /// <summary>Rewrites the name, finds its answer, and restores the name.</summary>
    private async ValueTask<Result> ResolveAsync(Query query, Lookup lookup, CancellationToken cancellationToken)
    {
        var block = lookup.BlockOf(query);
        var (name, type) = block.Rewrite(query.Name, query.Type);
        if (lookup.Aliases > MaxAliases || name is null) return new(block.Zone, "rewrite", new Answer(ResponseCode.ServFail, []));
        if (name == query.Name && type == query.Type) return await FindAsync(query, block, lookup, cancellationToken);
        var asked = Query.For(name, type);
        var result = await FindAsync(asked, block, lookup, cancellationToken);
        var answer = result.Answer ?? ResponseReader.AnswerOf(result.Packet!, asked.Question.Length, MostTargetRecords);
        return new(result.Zone, result.Plugin, Renamed(answer, name, query.Name));
    }

    private static Answer Renamed(Answer answer, string from, string to) =>
        answer with { Records = [.. answer.Records.Select(r => r.Name == from ? r with { Name = to } : r)], Authority = null };

    private async ValueTask<Result> FindAsync(Query query, ServerBlock block, Lookup lookup, CancellationToken cancellationToken)
    {
        if (block.Find(query.Name, query.Type) is var (own, plugin))
            return new(block.Zone, plugin, await WithTargetAsync(own, query, lookup, cancellationToken));
        if (!block.IsWithin(lookup.Cluster.Zone) && lookup.Cluster.Find(query.Name, query.Type, lookup.Limit) is { } answer)
            return new(lookup.Cluster.Zone, "kubernetes", await WithTargetAsync(answer, query, lookup, cancellationToken));
        if (block.Zone == "." && Nodes?.Find(query.Name, query.Type) is { } node) return new(block.Zone, "hosts", node);
        return new(block.Zone, "forward", null, await ForwardAsync(query, block, lookup.Client, cancellationToken));
    }

    private byte[] Write(Query query, Answer answer, int limit) =>
        ResponseWriter.Write(query, answer, answer.Ttl ?? ClusterRecords.Ttl, limit, Interlocked.Increment(ref _rotation) & int.MaxValue);

    private async Task<byte[]> ForwardAsync(Query query, ServerBlock block, IPAddress client, CancellationToken cancellationToken)
    {
        if (Array.Find(block.Forwards, f => f.Covers(query.Name)) is not { } rule)
            return ResponseWriter.Empty(query, ResponseCode.ServFail);
        using var slot = MultiTenant ? _forwarded.TryTake(client) ?? _reserve.TryTake(client) : null;
        if (slot is not null || !MultiTenant) return await forwarder.AskAsync(query, rule.Upstream, block.Cache, cancellationToken);
        forwarder.Counts.CountRejected();
        return ResponseWriter.Empty(query, ResponseCode.ServFail);
    }

    /// <summary>Clients do not follow aliases themselves, so the addresses of the target belong into the answer.</summary>
    private async ValueTask<Answer> WithTargetAsync(Answer answer, Query query, Lookup lookup, CancellationToken cancellationToken)
    {
        if (answer.ExternalTarget is not { } target || query.Type is not (RecordType.A or RecordType.AAAA)) return answer;
        var asked = Query.For(target, query.Type);
        var result = await ResolveAsync(asked, lookup with { Aliases = lookup.Aliases + 1 }, cancellationToken);
        var found = result.Answer ?? new Answer(ResponseReader.Code(result.Packet),
            ResponseReader.Addresses(result.Packet!, asked.Question.Length, MostTargetRecords));
        if (found.Records.Count >= MostTargetRecords) TargetRecords.Touched();
        return answer with { Code = found.Code, Records = [.. answer.Records, .. found.Records] };
    }

    /// <param name="Limit">The largest response, in bytes.</param>
    /// <param name="Aliases">How many have been followed.</param>
    private readonly record struct Lookup(ClusterRecords Cluster, CustomSettings Settings, IPAddress Client, int Limit, int Aliases)
    {
        public ServerBlock BlockOf(Query query) => Settings.BlockOf(query.Name, Cluster.Domain);
    }

    /// <summary>Has either an answer, or the packet of another name server.</summary>
    private readonly record struct Result(string Zone, string Plugin, Answer? Answer, byte[]? Packet = null);
}
