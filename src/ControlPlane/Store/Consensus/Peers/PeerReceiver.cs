using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using Google.Protobuf;
using Microsoft.AspNetCore.Connections;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Raft.V1;

namespace MiniKube.ControlPlane.Store.Consensus.Peers;

/// <summary>Accepts the connections of <see cref="PeerStream"/> and passes all other connections on to HTTP.</summary>
internal sealed class PeerReceiver(PeerService peers, int maxMessageBytes)
{
    /// <summary>Maximum size of the first batch, which introduces the caller. Only a member of the cluster may send more.</summary>
    private const int MaxHelloBytes = 64 << 10;

    public ConnectionDelegate Use(ConnectionDelegate next) => connection => ServeAsync(connection, next);

    private async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        PipeReader input = connection.Transport.Input;
        try
        {
            if (await ReadPrefaceAsync(input, connection.ConnectionClosed)) await ReceiveAsync(connection, input);
            else await next(connection);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException or FormatException or InvalidDataException)
        {
            // TLS reports an aborted connection as an IOException.
            connection.Abort();
        }
    }

    private static async Task<bool> ReadPrefaceAsync(PipeReader input, CancellationToken cancellationToken)
    {
        ReadResult result = await input.ReadAtLeastAsync(PeerStream.Preface.Length, cancellationToken);
        ReadOnlySequence<byte> buffer = result.Buffer;
        bool begins = buffer.Length >= PeerStream.Preface.Length && IsPreface(buffer.Slice(0, PeerStream.Preface.Length));
        input.AdvanceTo(begins ? buffer.GetPosition(PeerStream.Preface.Length) : buffer.Start);
        return begins;
    }

    private static bool IsPreface(in ReadOnlySequence<byte> first)
    {
        Span<byte> bytes = stackalloc byte[PeerStream.Preface.Length];
        first.CopyTo(bytes);
        return bytes.SequenceEqual(PeerStream.Preface);
    }

    private async Task ReceiveAsync(ConnectionContext connection, PipeReader input)
    {
        bool isConnected = false;
        MetricValue? received = null;
        while (true)
        {
            ReadResult result = await input.ReadAsync(connection.ConnectionClosed);
            ReadOnlySequence<byte> buffer = result.Buffer;
            while (TryTake(ref buffer, isConnected ? maxMessageBytes : MaxHelloBytes, out PeerBatch? batch))
            {
                if (!isConnected)
                {
                    string? refusal = peers.Refuse(batch.Hello, batch.TargetId);
                    await AnswerAsync(connection.Transport.Output, refusal);
                    if (refusal is not null) return;
                    isConnected = true;
                    received = peers.Metrics.Received(batch.Hello.MemberId);
                    peers.Connected(batch.Hello);
                }

                for (int i = 0; i < batch.Messages.Count; i++)
                    await peers.TakeAsync(batch.Messages[i], more: i < batch.Messages.Count - 1, connection.ConnectionClosed);
            }

            received?.Add(result.Buffer.Length - buffer.Length);
            input.AdvanceTo(buffer.Start, buffer.End);
            if (result.IsCompleted || result.IsCanceled) return;
        }
    }

    private static bool TryTake(ref ReadOnlySequence<byte> buffer, int maxBytes, out PeerBatch batch)
    {
        batch = null!;
        if (buffer.Length < PeerStream.FrameHeader) return false;
        Span<byte> header = stackalloc byte[PeerStream.FrameHeader];
        buffer.Slice(0, header.Length).CopyTo(header);
        int length = BinaryPrimitives.ReadInt32LittleEndian(header);
        if (length < 0 || length > maxBytes) throw new InvalidDataException($"invalid batch of {length} bytes");
        if (buffer.Length < header.Length + length) return false;
        batch = PeerBatch.Parser.ParseFrom(buffer.Slice(header.Length, length));
        buffer = buffer.Slice(header.Length + length);
        return true;
    }

    private async Task AnswerAsync(PipeWriter output, string? refusal)
    {
        PeerHello hello = peers.OwnHello(refusal);
        int size = hello.CalculateSize();
        BinaryPrimitives.WriteInt32LittleEndian(output.GetSpan(PeerStream.FrameHeader), size);
        output.Advance(PeerStream.FrameHeader);
        hello.WriteTo(output);
        await output.FlushAsync();
    }
}
