using System.Globalization;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.Store.Membership;
using MiniKube.Raft.V1;

namespace MiniKube.ControlPlane.Store.Consensus.Peers;

/// <summary>The receiving side of the peer protocol.</summary>
internal sealed class PeerService(
    IPeerReports reports, PeerOptions options, Action<PeerHello> connected, ILogger<PeerService> log) : Peer.PeerBase
{
    private const int MaxLoggedRefusals = 100;

    /// <summary>Refusals that are in the log. They are logged only once, because a refused member tries again every second.</summary>
    private readonly HashSet<(ulong Member, string Reason)> _loggedRefusals = [];

    public PeerMetrics Metrics { get; } = new(options.Metrics);

    /// <summary>The answer to a member that connects, with the reason if it is refused.</summary>
    public PeerHello OwnHello(string? refusal) => new()
    {
        ClusterId = reports.ClusterId,
        MemberId = reports.MemberId,
        Version = options.Version,
        Refusal = refusal ?? "",
        LowestProtocol = (uint)options.Protocol.Lowest,
        HighestProtocol = (uint)options.Protocol.Highest,
    };

    /// <summary>A member has connected to this one.</summary>
    public void Connected(PeerHello hello) => connected(hello);

    /// <exception cref="FormatException">The message is malformed.</exception>
    public ValueTask TakeAsync(PeerMessage message, bool more, CancellationToken cancellationToken) =>
        reports.ReceiveAsync(PeerMessages.FromWire(message, reports.MemberId), more, cancellationToken);

    public override async Task<SnapshotReceipt> InstallSnapshot(IAsyncStreamReader<SnapshotChunk> requestStream, ServerCallContext context)
    {
        CancellationToken cancellationToken = context.CancellationToken;
        if (!await requestStream.MoveNext(cancellationToken))
            throw new RpcException(new Status(StatusCode.InvalidArgument, "the snapshot is empty"));
        SnapshotChunk first = requestStream.Current;
        if (Refuse(first.Hello, first.TargetId) is { } refusal) throw new RpcException(new Status(StatusCode.FailedPrecondition, refusal));
        connected(first.Hello);
        if (first.Offer?.Snapshot is null) throw new RpcException(new Status(StatusCode.InvalidArgument, "the snapshot has no offer"));
        var stream = new ChunkStream(requestStream, first.TotalBytes, options.Time);
        try
        {
            await using (stream)
                await reports.ReceiveSnapshotAsync(PeerMessages.FromWire(first.Offer, reports.MemberId), stream, cancellationToken);
        }
        catch (InvalidDataException damaged)
        {
            throw new RpcException(new Status(StatusCode.DataLoss, damaged.Message));
        }

        Metrics.Received(first.Hello.MemberId).Add(first.TotalBytes);
        return new SnapshotReceipt { ReceivedBytes = first.TotalBytes };
    }

    public override Task<ClusterDescription> DescribeCluster(DescribeClusterRequest request, ServerCallContext context)
    {
        var description = new ClusterDescription
        {
            ClusterId = reports.ClusterId,
            LowestProtocol = (uint)options.Protocol.Lowest,
            HighestProtocol = (uint)options.Protocol.Highest,
            LacksRoom = !reports.HasRoom,
        };
        description.Members.AddRange(reports.Members.Members.Select(MemberRecords.ToRecord));
        return Task.FromResult(description);
    }

    public override async Task<MemberChangeAnswer> ChangeMembership(MemberChangeRecord request, ServerCallContext context)
    {
        try
        {
            await reports.ChangeMembershipAsync(MemberRecords.FromRecord(request), context.CancellationToken);
            return new MemberChangeAnswer();
        }
        catch (ConsensusException refused)
        {
            return new MemberChangeAnswer
            {
                Refusal = new MemberChangeRefusal { Failure = (uint)refused.Failure, Message = refused.Message },
            };
        }
    }

    public override async Task<HashHistoryAnswer> HashHistory(HashHistoryRequest request, ServerCallContext context)
    {
        var answer = new HashHistoryAnswer();
        if (await reports.HashAsync(request.Revision, context.CancellationToken) is { } hash)
            answer.Hash = new HistoryHashRecord
            {
                Revision = hash.Revision,
                CompactRevision = hash.CompactRevision,
                NewestRevision = hash.NewestRevision,
                Hash = hash.Hash,
            };
        return answer;
    }

    /// <summary>
    /// Checks that a caller is a member of this cluster and wants to reach this member. Returns the reason if it is refused, otherwise
    /// null.
    /// </summary>
    public string? Refuse(PeerHello? hello, ulong target)
    {
        string? refusal = hello is null ? "missing hello"
            : hello.ClusterId != reports.ClusterId ? "cluster ID mismatch"
            : target != reports.MemberId ? "the connection is for a different member"
            : reports.Members.Removed.Contains(hello.MemberId) ? "the member was permanently removed"
            : options.Protocol.Refuse(NameOf(hello.MemberId), ProtocolRange.Of(hello));
        if (refusal is not null) LogRefusal(hello?.MemberId ?? 0, hello?.ClusterId ?? 0, refusal);
        return refusal;
    }

    private void LogRefusal(ulong member, ulong cluster, string reason)
    {
        lock (_loggedRefusals)
        {
            if (_loggedRefusals.Count == MaxLoggedRefusals) _loggedRefusals.Clear();
            if (!_loggedRefusals.Add((member, reason))) return;
        }

        ConsensusLog.PeerRefused(log, Hex(member), Hex(cluster), reason);
    }

    private string NameOf(ulong id) => reports.Members.Find(id) is { Name.Length: > 0 } member ? member.Name : Hex(id);

    private static string Hex(ulong id) => id.ToString("x", CultureInfo.InvariantCulture);
}
