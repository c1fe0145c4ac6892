namespace MiniKube.Node.Kubelet.Protections.VerifiedPulls;

/// <summary>A layer as the registry sends it. Reads at most one byte more than the size in the manifest.</summary>
/// <param name="turn">Held after each read, until the next read or until the stream is disposed.</param>
public sealed class LayerBody(Stream inner, long size, DownloadTurn turn) : Stream
{
    private long _read;

    /// <summary>Called whenever the registry has sent something.</summary>
    internal Action? OnReceived { get; init; }

    public override bool CanRead => true;
    public override bool CanSeek => false;
    public override bool CanWrite => false;
    public override long Length => throw new NotSupportedException();
    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_read > size) return 0;
        turn.End();
        var length = await inner.ReadAsync(buffer[..(int)Math.Min(buffer.Length, size + 1 - _read)], cancellationToken);
        _read += length;
        OnReceived?.Invoke();
        // A decompressor reads until it has output. With empty blocks, a fast registry could block a thread for minutes.
        await turn.NextAsync(cancellationToken);
        return length;
    }

    /// <summary>Reads the rest of the layer, including any padding, and checks its size against the manifest.</summary>
    public async Task VerifySizeAsync(CancellationToken cancellationToken)
    {
        await CopyToAsync(Null, cancellationToken);
        if (_read != size) throw new InvalidDataException($"layer size does not match the manifest: expected {size} bytes");
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();
    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();
    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();
    public override void SetLength(long value) => throw new NotSupportedException();
    public override void Flush() => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        turn.End();
        base.Dispose(disposing);
    }
}
