using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Grpc.Client;
using MiniKube.Raft.V1;

namespace MiniKube.ControlPlane.Store.Consensus.Peers;

/// <summary>Sends snapshot files to one follower and reports the results.</summary>
internal sealed class SnapshotSender(string peer, IPeerReports reports, TimeProvider time, ILogger log)
{
    /// <summary>How long either side waits for the other to send or accept a chunk.</summary>
    public static readonly TimeSpan ChunkTimeout = TimeSpan.FromSeconds(30);

    private const int ChunkBytes = 256 << 10;
    private const int SlowestDiskBytesPerSecond = 1 << 20;
    private const int LongestPauseSeconds = 10;
    private int _pauseSeconds;

    /// <summary>Never throws. A failure is reported after a growing pause, because the core tries again as soon as it knows.</summary>
    public async Task SendAsync(GrpcChannel channel, Message offer, PeerHello hello, CancellationToken cancellationToken)
    {
        ulong index = offer.Snapshot!.Index;
        bool sent = false;
        using var timeout = new CancellationTokenSource(ChunkTimeout, time);
        try
        {
            await using Stream file = reports.OpenSnapshot(index) ?? throw new FileNotFoundException($"snapshot {index} no longer exists");
            var first = new SnapshotChunk
            {
                Hello = hello,
                TargetId = offer.To,
                Offer = PeerMessages.ToWire(offer),
                TotalBytes = (ulong)file.Length,
            };
            using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
            await TransferAsync(channel, first, file, timeout, either.Token);
            sent = true;
            ConsensusLog.SnapshotSent(log, index, peer);
        }
        catch (Exception failure) when (
            failure is RpcException or IOException or OperationCanceledException or ObjectDisposedException or InvalidOperationException)
        {
            ConsensusLog.SnapshotNotSent(log, index, peer, timeout.IsCancellationRequested ? "the transfer timed out" : failure.Message);
        }

        _pauseSeconds = sent ? 0 : Math.Clamp(_pauseSeconds * 2, 1, LongestPauseSeconds);
        await Task.Delay(TimeSpan.FromSeconds(_pauseSeconds), time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        reports.SnapshotSent(offer.To, sent);
    }

    private static async Task TransferAsync(
        GrpcChannel channel, SnapshotChunk first, Stream file, CancellationTokenSource timeout, CancellationToken cancellationToken)
    {
        using AsyncClientStreamingCall<SnapshotChunk, SnapshotReceipt> call =
            new Peer.PeerClient(channel).InstallSnapshot(cancellationToken: cancellationToken);
        await call.RequestStream.SendAsync(first, cancellationToken);
        var buffer = new byte[ChunkBytes];
        for (int got; (got = await file.ReadAsync(buffer, cancellationToken)) > 0;)
        {
            timeout.CancelAfter(ChunkTimeout);
            await call.RequestStream.SendAsync(new SnapshotChunk { Data = ByteString.CopyFrom(buffer, 0, got) }, cancellationToken);
        }

        // The follower syncs and verifies the whole file before it responds.
        timeout.CancelAfter(ChunkTimeout + TimeSpan.FromSeconds(file.Length / SlowestDiskBytesPerSecond));
        await call.RequestStream.CompleteAsync();
        await call.ResponseAsync;
    }
}
