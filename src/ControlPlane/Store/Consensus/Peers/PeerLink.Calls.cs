using Grpc.Core;
using Grpc.Net.Client;
using MiniKube.ControlPlane.Store.Membership;
using MiniKube.Raft.V1;

namespace MiniKube.ControlPlane.Store.Consensus.Peers;

/// <summary>Calls to the other member, over a gRPC channel that is open as long as the connection.</summary>
internal sealed partial class PeerLink
{
    /// <summary>See <see cref="IPeerTransport.HashAsync"/>.</summary>
    public async Task<HistoryHash?> HashAsync(long revision, CancellationToken cancellationToken)
    {
        if (_channel is not { } channel || !_isConnected) return null;
        try
        {
            HashHistoryAnswer answer = await new Peer.PeerClient(channel)
                .HashHistoryAsync(new HashHistoryRequest { Revision = revision }, cancellationToken: cancellationToken);
            return answer.Hash is { } hash ? new HistoryHash(hash.Revision, hash.CompactRevision, hash.NewestRevision, hash.Hash) : null;
        }
        catch (Exception failure) when (failure is RpcException or IOException or ObjectDisposedException or HttpRequestException)
        {
            return null;
        }
    }

    /// <summary>See <see cref="IPeerTransport.HasRoomAsync"/>.</summary>
    public async Task<bool?> HasRoomAsync(CancellationToken cancellationToken)
    {
        if (_channel is not { } channel || !_isConnected) return false;
        try
        {
            ClusterDescription answer = await new Peer.PeerClient(channel)
                .DescribeClusterAsync(new DescribeClusterRequest(), cancellationToken: cancellationToken);
            return !answer.LacksRoom;
        }
        catch (Exception failure) when (
            failure is RpcException or IOException or OperationCanceledException or ObjectDisposedException or HttpRequestException)
        {
            return null;
        }
    }

    /// <summary>Measures the duration of a small call, if the connection is open.</summary>
    public async Task ProbeAsync()
    {
        if (_channel is not { } channel || !_isConnected) return;
        try
        {
            long start = _options.Time.GetTimestamp();
            await new Peer.PeerClient(channel).DescribeClusterAsync(new DescribeClusterRequest(), cancellationToken: _stop.Token);
            _metrics.RoundTrip(_peer.Id, _options.Time.GetElapsedTime(start));
        }
        catch (Exception failure) when (
            failure is RpcException or IOException or OperationCanceledException or ObjectDisposedException or HttpRequestException)
        {
            // The connection reports its failures itself.
        }
    }

    /// <summary>See <see cref="IPeerTransport.ForwardAsync"/>.</summary>
    public async Task ForwardAsync(MemberChange change, CancellationToken cancellationToken)
    {
        GrpcChannel channel = _channel is { } open && _isConnected ? open : throw Failures.NoLeader();
        try
        {
            MemberChangeAnswer answer = await new Peer.PeerClient(channel)
                .ChangeMembershipAsync(MemberRecords.ToRecord(change), cancellationToken: cancellationToken);
            if (answer.Refusal is { } refusal) throw Failures.Refused((ConsensusFailure)refusal.Failure, refusal.Message);
        }
        catch (Exception lost) when (lost is RpcException or ObjectDisposedException)
        {
            throw new ConsensusException(ConsensusFailure.LeaderLost, (lost as RpcException)?.Status.Detail ?? lost.Message, lost);
        }
    }
}
