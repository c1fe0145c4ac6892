using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using MiniKube.ControlPlane.Store.Backups.Etcd;
using MiniKube.ControlPlane.Store.Snapshots;
using MiniKube.ControlPlane.Store.Threads;

namespace MiniKube.ControlPlane.Store.Services;

/// <summary>
/// Sends the state like etcd sends its database: the blobs of a bbolt file, followed by its SHA-256. Writes continue meanwhile; only the
/// values of that moment are kept until the last blob is sent. Needs no disk space.
/// </summary>
internal static class SnapshotSender
{
    public static async Task SendAsync(StoreNode node, IServerStreamWriter<SnapshotResponse> responses, CancellationToken cancellationToken)
    {
        await node.BarrierAsync();
        var (members, applied, term) = (node.Consensus.Members, node.Consensus.AppliedIndex, node.Consensus.Leader.Term);
        await using var state = node.State.CaptureForReading();
        var origin = new SnapshotOrigin(state, members, applied, term) { ClusterId = node.Consensus.ClusterId };
        var snapshot = await OwnThreads.RunAsync(() => new EtcdSnapshotWriter(origin), cancellationToken);
        await using var blobs = new BlobStream(responses, snapshot.Length);
        await snapshot.WriteAsync(blobs, cancellationToken);
    }

    /// <summary>Sends everything that is written to it as messages.</summary>
    private sealed class BlobStream(IServerStreamWriter<SnapshotResponse> responses, long length) : WriteOnlyStream
    {
        private const int MaxBlob = 64 * 1024;

        private long _sent;

        public override long Length => length;

        public override long Position { get => _sent; set => throw new NotSupportedException(); }

        public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            while (!buffer.IsEmpty)
            {
                var blob = buffer[..Math.Min(MaxBlob, buffer.Length)];
                buffer = buffer[blob.Length..];
                _sent += blob.Length;
                var message = new SnapshotResponse
                {
                    Blob = UnsafeByteOperations.UnsafeWrap(blob),
                    RemainingBytes = (ulong)(length - _sent),
                    Version = StoreVersion.Storage,
                };
                await responses.WriteAsync(message, cancellationToken);
            }
        }

        public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
            WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

        public override void Flush()
        {
        }

        public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();
    }
}
