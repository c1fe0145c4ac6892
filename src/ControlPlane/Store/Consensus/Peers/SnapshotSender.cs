using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Grpc.Client;
using MiniKube.Machinery.Raft;
using MiniKube.Raft.V1;

namespace MiniKube.ControlPlane.Store.Consensus.Peers;

/// <summary>Sends a snapshot file to a follower and reports the result. Never throws.</summary>
internal static class SnapshotSender
{
    private const int ChunkBytes = 256 << 10;

    public static async Task SendAsync(
        GrpcChannel channel, Message offer, string peer, PeerHello hello, IPeerReports reports, ILogger log,
        CancellationToken cancellationToken)
    {
        ulong index = offer.Snapshot!.Index;
        bool sent = false;
        try
        {
            Stream file = reports.OpenSnapshot(index) ?? throw new FileNotFoundException($"snapshot {index} no longer exists");
            await using (file)
            {
                using AsyncClientStreamingCall<SnapshotChunk, SnapshotReceipt> call =
                    new Peer.PeerClient(channel).InstallSnapshot(cancellationToken: cancellationToken);
                var first = new SnapshotChunk
                {
                    Hello = hello,
                    TargetId = offer.To,
                    Offer = PeerMessages.ToWire(offer),
                    TotalBytes = (ulong)file.Length,
                };
                await call.RequestStream.SendAsync(first, cancellationToken);
                var buffer = new byte[ChunkBytes];
                for (int got; (got = await file.ReadAsync(buffer, cancellationToken)) > 0;)
                {
                    var chunk = new SnapshotChunk { Data = ByteString.CopyFrom(buffer, 0, got) };
                    await call.RequestStream.SendAsync(chunk, cancellationToken);
                }

                await call.RequestStream.CompleteAsync();
                await call.ResponseAsync;
            }

            sent = true;
            ConsensusLog.SnapshotSent(log, index, peer);
        }
        catch (Exception failure) when (
            failure is RpcException or IOException or OperationCanceledException or ObjectDisposedException or InvalidOperationException)
        {
            ConsensusLog.SnapshotNotSent(log, index, peer, failure.Message);
        }

        reports.SnapshotSent(offer.To, sent);
    }
}
