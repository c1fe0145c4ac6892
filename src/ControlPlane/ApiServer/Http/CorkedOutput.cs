using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;

namespace MiniKube.ControlPlane.ApiServer.Http;

/// <summary>Sits between TLS and the socket, and sends the records of one write together. Otherwise each record of 16 KiB would cost a
/// system call and wake the client.</summary>
internal sealed class CorkedOutput(PipeWriter socket) : PipeWriter
{
    /// <summary>Enough for the headers and tags of the records of one write.</summary>
    private const int OverheadBytes = 256;

    private int _expected;

    /// <summary>Connection middleware, to be used before TLS.</summary>
    public static ConnectionDelegate Cork(ConnectionDelegate next) => connection =>
    {
        var output = new CorkedOutput(connection.Transport.Output);
        connection.Features.Set(output);
        connection.Transport = new DuplexPipe(connection.Transport.Input, output);
        return next(connection);
    };

    /// <summary>Defers flushing until this many bytes are written. Ciphertext is never shorter than its plaintext.</summary>
    public void Expect(int plainBytes) => _expected = plainBytes;

    public override ValueTask<FlushResult> WriteAsync(ReadOnlyMemory<byte> source, CancellationToken cancellationToken = default)
    {
        if (source.Length >= _expected)
        {
            _expected = 0;
            return socket.WriteAsync(source, cancellationToken);
        }

        if (socket.UnflushedBytes == 0)
            socket.GetSpan(Math.Min(_expected + OverheadBytes, GatheredOutput.BufferBytes)); // one buffer for all records
        socket.Write(source.Span);
        _expected -= source.Length;
        return default;
    }

    public override void Advance(int bytes) => socket.Advance(bytes);

    public override Memory<byte> GetMemory(int sizeHint = 0) => socket.GetMemory(sizeHint);

    public override Span<byte> GetSpan(int sizeHint = 0) => socket.GetSpan(sizeHint);

    public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default) =>
        socket.FlushAsync(cancellationToken);

    public override void CancelPendingFlush() => socket.CancelPendingFlush();

    public override void Complete(Exception? exception = null) => socket.Complete(exception);
}
