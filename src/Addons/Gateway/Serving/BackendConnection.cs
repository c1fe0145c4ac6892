using System.Diagnostics.CodeAnalysis;
using MiniKube.Machinery.Hosting.Streams;

namespace MiniKube.Addons.Gateway.Serving;

/// <summary>An HTTP/1.1 connection that is also read during an <see cref="Upload"/>. If a response arrives before the body has been sent,
/// the upload takes over the input, and the connection is not used again.</summary>
internal sealed class BackendConnection : StreamFilter
{
    private const int ReadAheadBytes = 1024;

    /// <summary>A response can overtake the end of the last write. Waiting for that saves the connection.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromMilliseconds(20);

    /// <summary>Held while the connection is read. The client also reads before it writes, to notice that it was closed.</summary>
    [SuppressMessage("Usage", "CA2213", Justification = "It has no wait handle, and reads release it after the disposal.")]
    private readonly SemaphoreSlim _turn = new(1);

    private readonly Stream _inner;
    private readonly AsyncLocal<Upload?> _current;
    private volatile Upload? _upload;
    private volatile bool _isTakenOver;
    private ReadOnlyMemory<byte> _ahead;
    private Exception? _readFailure;

    public BackendConnection(Stream inner, AsyncLocal<Upload?> current)
        : base(inner) => (_inner, _current) = (inner, current);

    /// <summary>Moves as many bytes as fit, and returns their number.</summary>
    public static int Move(ref ReadOnlyMemory<byte> from, Memory<byte> to)
    {
        var count = Math.Min(from.Length, to.Length);
        from[..count].CopyTo(to);
        from = from[count..];
        return count;
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            ThrowIfReadFailed();
            if (!_ahead.IsEmpty) return Move(ref _ahead, buffer);
            if (await ReceiveAsync(buffer, cancellationToken) is { } count) return count;
        }
        finally
        {
            _turn.Release();
        }

        // The client closes the connection when this read fails.
        await Task.WhenAll(_upload!.ResponseRead, _upload.BodyEnded);
        throw new IOException("the response has been read already");
    }

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var upload = _current.Value;
        if (upload != _upload)
        {
            _upload = upload;

            // A client that expects "100 Continue" reads all the time.
            if (upload is { ExpectsContinue: false }) _ = ReadAheadAsync(upload);
        }

        try
        {
            await base.WriteAsync(buffer, cancellationToken);
        }
        catch (IOException) when (upload is not null)
        {
            // The backend may have answered before it closed the connection. If only the last chunk is lost, the client reads that itself.
            await ReadAheadAsync(upload);
            ThrowIfReadFailed();
            if (_isTakenOver) await upload.ResponseRead;
            if (!upload.BodyEnded.IsCompleted) throw;
        }
    }

    private static bool IsContinue(ReadOnlySpan<byte> bytes) =>
        bytes.StartsWith("HTTP/1.1 100"u8) && bytes.IndexOf("\r\n\r\n"u8) == bytes.Length - 4;

    private void ThrowIfReadFailed()
    {
        if (_readFailure is { } failure) throw new IOException(failure.Message, failure);
    }

    private async Task ReadAheadAsync(Upload upload)
    {
        await _turn.WaitAsync();
        try
        {
            if (upload.BodyEnded.IsCompleted || !_ahead.IsEmpty) return;
            var buffer = new byte[ReadAheadBytes];
            _ahead = buffer.AsMemory(0, await ReceiveAsync(buffer, CancellationToken.None) ?? 0);
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            _readFailure ??= e;
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Null if the upload has taken over the input.</summary>
    private async ValueTask<int?> ReceiveAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        if (_isTakenOver) return null;
        var count = await base.ReadAsync(buffer, cancellationToken);
        if (count == 0 || _upload is not { } upload || (upload.ExpectsContinue && IsContinue(buffer.Span[..count]))) return count;
        await upload.BodyEnded.WaitAsync(Grace, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (upload.BodyEnded.IsCompleted) return count;
        _isTakenOver = true;
        upload.TakeResponse(buffer[..count].ToArray(), _inner);
        return null;
    }
}
