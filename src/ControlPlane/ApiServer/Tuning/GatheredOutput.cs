using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using MiniKube.ControlPlane.ApiServer.Http;
using MiniKube.ControlPlane.ApiServer.Protections.Connections;
using MiniKube.Machinery.Api;

namespace MiniKube.ControlPlane.ApiServer.Tuning;

/// <summary>A buffer between HTTP/2 and TLS. Kestrel encrypts and sends each response or watch event by itself, and a large response in
/// parts of 4 KiB. With the buffer, everything that is written while the sender waits for a thread is sent together, in full TLS records.
/// The buffer of an idle connection takes no memory.</summary>
public sealed class GatheredOutput(TimeProvider time)
{
    /// <summary>The writer waits while this much is unsent.</summary>
    internal const int BufferBytes = 64 * 1024;

    /// <summary>The first block of a quiet connection. Thousands of nodes can each have a small response that waits for a thread.</summary>
    internal const int SmallBytes = 8 * 1024;

    /// <summary>Connection middleware, to be used after TLS. An HTTP/1.1 connection has one response at a time.</summary>
    public ConnectionDelegate Gather(ConnectionDelegate next) => connection =>
        connection.Features.Get<ITlsApplicationProtocolFeature>() is { ApplicationProtocol.Span: [(byte)'h', (byte)'2'] }
            ? ServeAsync(connection, next, connection.Features.Get<ISslStreamFeature>()!.SslStream)
            : next(connection);

    /// <summary>Returns when everything has been written to <paramref name="tls"/>, or the connection is broken.</summary>
    internal async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next, Stream tls)
    {
        var sender = new SenderScheduler();
        var buffer = new Pipe(new PipeOptions(sender.Blocks, sender, PipeScheduler.ThreadPool, BufferBytes, BufferBytes / 2,
            SmallBytes, useSynchronizationContext: false));
        connection.Transport = new DuplexPipe(connection.Transport.Input, buffer.Writer);
        Task sending = SendAsync(buffer.Reader, sender, tls, connection);
        try
        {
            await next(connection);
        }
        finally
        {
            connection.Features.Get<PacedInput>()?.Streams.EndAll();
            await buffer.Writer.CompleteAsync();
            await using ITimer deadline = time.CreateTimer(_ => connection.Abort(new("The client does not read its answer.")), null,
                ApiLimits.AnswerGrace, Timeout.InfiniteTimeSpan);
            await sending;
        }
    }

    private static async Task SendAsync(PipeReader buffer, SenderScheduler sender, Stream tls, ConnectionContext connection)
    {
        try
        {
            await CopyAsync(buffer, sender, tls, connection);
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException or OperationCanceledException)
        {
            connection.Abort(new ConnectionAbortedException(e.Message, e));
        }
        finally
        {
            await buffer.CompleteAsync();
        }
    }

    private static async Task CopyAsync(PipeReader buffer, SenderScheduler sender, Stream tls, ConnectionContext connection)
    {
        var (input, socket) = (connection.Features.Get<PacedInput>(), connection.Features.Get<CorkedOutput>());
        for (ReadResult read = default; !read.IsCompleted; buffer.AdvanceTo(read.Buffer.End))
        {
            read = await buffer.ReadAsync(CancellationToken.None);
            sender.IsInline = read.Buffer.Length >= BufferBytes / 2;
            sender.Blocks.IsBusy = read.Buffer.Length > SmallBytes;
            foreach (ReadOnlyMemory<byte> segment in read.Buffer)
            {
                if (segment.IsEmpty)
                    continue;
                input?.Streams.Sent(segment.Span);
                socket?.Expect(segment.Length);
                Task write = tls.WriteAsync(segment, CancellationToken.None).AsTask();
                if (!write.IsCompleted)
                    input?.HoldUntil(write);
                await write;
            }
        }
    }

    /// <summary>After a large write, the next one is probably large too. It is encrypted on the writer's thread, whose processor has
    /// the bytes in its cache.</summary>
    private sealed class SenderScheduler : PipeScheduler
    {
        public bool IsInline { get; set; }

        public BlockPool Blocks { get; } = new();

        public override void Schedule(Action<object?> action, object? state) => (IsInline ? Inline : ThreadPool).Schedule(action, state);
    }

    private sealed class BlockPool : MemoryPool<byte>
    {
        /// <summary>Whether the last send was large, or a small block has been filled since.</summary>
        public bool IsBusy { get; set; }

        public override int MaxBufferSize => Shared.MaxBufferSize;

        public override IMemoryOwner<byte> Rent(int minBufferSize = -1)
        {
            IMemoryOwner<byte> block = Shared.Rent(Math.Max(minBufferSize, IsBusy ? BufferBytes : SmallBytes));
            IsBusy = true;
            return block;
        }

        protected override void Dispose(bool disposing)
        {
            // The blocks belong to the shared pool.
        }
    }
}
