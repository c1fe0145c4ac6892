using System.Diagnostics.CodeAnalysis;

namespace MiniKube.Cli.Mk.Rehearsing.Reading;

/// <summary>Reads another stream forward, and shows its beginning in advance. It does not own that stream.</summary>
internal class DumpStream : Stream
{
    private const int HeadBytes = 4096;
    private const int MaxReadBytes = 16 << 20;

    [SuppressMessage("Usage", "CA2213", Justification = "The caller owns it, and an archive goes on reading after this entry.")]
    private readonly Stream _inner;
    private readonly Action<long>? _count;
    private readonly ReadOnlyMemory<byte> _head;
    private ReadOnlyMemory<byte> _unreadHead;

    /// <param name="count">Is told how many bytes each read has taken from <paramref name="inner"/>.</param>
    public DumpStream(Stream inner, Action<long>? count = null)
    {
        _inner = inner;
        _count = count;
        var head = new byte[HeadBytes];
        _head = _unreadHead = head.AsMemory(0, inner.ReadAtLeast(head, HeadBytes, throwOnEndOfStream: false));
        count?.Invoke(_head.Length);
    }

    /// <summary>The first bytes, which tell the format.</summary>
    public ReadOnlySpan<byte> Head => _head.Span;

    public override bool CanRead => true;

    public override bool CanWrite => false;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    public override int Read(Span<byte> buffer)
    {
        // TarReader reads an extended header in one piece, whatever size it claims.
        if (buffer.Length > MaxReadBytes) throw new InvalidDataException("a header is too large");
        if (_unreadHead.IsEmpty)
        {
            var read = _inner.Read(buffer);
            _count?.Invoke(read);
            return read;
        }

        var length = Math.Min(buffer.Length, _unreadHead.Length);
        _unreadHead.Span[..length].CopyTo(buffer);
        _unreadHead = _unreadHead[length..];
        return length;
    }

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override void Flush()
    {
    }

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();
}
