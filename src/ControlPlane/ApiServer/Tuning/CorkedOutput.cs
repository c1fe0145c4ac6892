using System.Buffers;
using System.IO.Pipelines;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;
using MiniKube.ControlPlane.ApiServer.Http;

namespace MiniKube.ControlPlane.ApiServer.Tuning;

/// <summary>Sits between TLS and the socket, and sends the records of one write with one system call, on the thread that encrypted them.
/// Kestrel's transport would copy them into blocks of 4 KiB and pass them to another thread.</summary>
internal sealed class CorkedOutput(Socket socket) : PipeWriter
{
    /// <summary>Enough for the headers and tags of the records of one write.</summary>
    private const int OverheadBytes = 256;

    private byte[] _buffer = [];
    private int _buffered;
    private int _expected;

    /// <summary>Connection middleware, to be used before TLS. The transport still owns the socket.</summary>
    public static ConnectionDelegate Cork(ConnectionDelegate next) => connection =>
    {
        var output = new CorkedOutput(connection.Features.GetRequiredFeature<IConnectionSocketFeature>().Socket);
        connection.Features.Set(output);
        connection.Transport = new DuplexPipe(connection.Transport.Input, output);
        return next(connection);
    };

    /// <summary>Defers sending until this many bytes are written. Ciphertext is never shorter than its plaintext.</summary>
    public void Expect(int plainBytes) => _expected = plainBytes;

    public override ValueTask<FlushResult> WriteAsync(ReadOnlyMemory<byte> source, CancellationToken cancellationToken = default)
    {
        if (_buffered == 0 && source.Length >= _expected)
            return SendAsync(source, cancellationToken);
        source.CopyTo(GetMemory(source.Length));
        Advance(source.Length);
        return _buffered < _expected ? default : FlushAsync(cancellationToken);
    }

    public override Memory<byte> GetMemory(int sizeHint = 0)
    {
        int needed = _buffered + Math.Max(sizeHint, 1);
        if (needed > _buffer.Length)
        {
            byte[] larger = ArrayPool<byte>.Shared.Rent(Math.Max(needed, _expected + OverheadBytes));
            _buffer.AsSpan(0, _buffered).CopyTo(larger);
            ArrayPool<byte>.Shared.Return(_buffer);
            _buffer = larger;
        }

        return _buffer.AsMemory(_buffered);
    }

    public override Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public override void Advance(int bytes) => _buffered += bytes;

    public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default) =>
        SendAsync(_buffer.AsMemory(0, _buffered), cancellationToken);

    public override void CancelPendingFlush() => throw new NotSupportedException("Abort the connection to end a send.");

    public override void Complete(Exception? exception = null)
    {
        // The transport closes the socket when the connection ends.
    }

    private async ValueTask<FlushResult> SendAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        byte[] rented = _buffer;
        (_buffer, _buffered, _expected) = ([], 0, 0);
        try
        {
            while (!bytes.IsEmpty)
                bytes = bytes[await socket.SendAsync(bytes, cancellationToken)..];
            return default;
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException or OperationCanceledException)
        {
            socket.Dispose(); // a part of a record may be missing, so nothing can follow it
            cancellationToken.ThrowIfCancellationRequested();
            return new FlushResult(isCanceled: false, isCompleted: true);
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(rented);
        }
    }
}
