using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using MiniKube.ControlPlane.ApiServer.FlowControl;
using MiniKube.Machinery.Api;

namespace MiniKube.ControlPlane.ApiServer.Http;

/// <summary>A buffer between HTTP/2 and TLS. Kestrel encrypts and sends each response or watch event by itself, and a large response in
/// parts of 4 KiB. With the buffer, everything that is written while the sender waits for a thread is sent together, in full TLS records.
/// The buffer of an idle connection takes no memory.</summary>
public sealed class GatheredOutput(TimeProvider time)
{
    /// <summary>The writer waits while this much is unsent.</summary>
    internal const int BufferBytes = 64 * 1024;

    private static readonly PipeOptions Options = new(MemoryPool<byte>.Shared, PipeScheduler.ThreadPool, PipeScheduler.ThreadPool,
        BufferBytes, BufferBytes / 2, BufferBytes, useSynchronizationContext: false);

    /// <summary>Connection middleware, to be used after TLS. An HTTP/1.1 connection has one response at a time.</summary>
    public ConnectionDelegate Gather(ConnectionDelegate next) => connection =>
        connection.Features.Get<ITlsApplicationProtocolFeature>() is { ApplicationProtocol.Span: [(byte)'h', (byte)'2'] }
            ? ServeAsync(connection, next, connection.Features.Get<ISslStreamFeature>()!.SslStream)
            : next(connection);

    /// <summary>Returns when everything has been written to <paramref name="tls"/>, or the connection is broken.</summary>
    internal async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next, Stream tls)
    {
        var buffer = new Pipe(Options);
        connection.Transport = new DuplexPipe(connection.Transport.Input, buffer.Writer);
        PacedInput? input = connection.Features.Get<PacedInput>();
        Task sending = SendAsync(buffer.Reader, tls, connection, input);
        try
        {
            await next(connection);
        }
        finally
        {
            input?.Streams.EndAll();
            await buffer.Writer.CompleteAsync();
            await using ITimer deadline = time.CreateTimer(_ => connection.Abort(new("The client does not read its answer.")), null,
                ApiLimits.AnswerGrace, Timeout.InfiniteTimeSpan);
            await sending;
        }
    }

    private static async Task SendAsync(PipeReader buffer, Stream tls, ConnectionContext connection, PacedInput? input)
    {
        try
        {
            await CopyAsync(buffer, tls, input);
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

    private static async Task CopyAsync(PipeReader buffer, Stream tls, PacedInput? input)
    {
        for (ReadResult read = default; !read.IsCompleted; buffer.AdvanceTo(read.Buffer.End))
        {
            read = await buffer.ReadAsync();
            foreach (ReadOnlyMemory<byte> segment in read.Buffer)
            {
                if (segment.IsEmpty)
                    continue;
                input?.Streams.Sent(segment.Span);
                Task write = tls.WriteAsync(segment).AsTask();
                if (!write.IsCompleted)
                    input?.HoldUntil(write);
                await write;
            }
        }
    }
}

internal sealed record DuplexPipe(PipeReader Input, PipeWriter Output) : IDuplexPipe;
