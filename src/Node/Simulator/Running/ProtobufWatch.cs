using System.Buffers.Binary;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Protobuf;
using MiniKube.Machinery.Formats;

namespace MiniKube.Node.Simulator.Running;

/// <summary>A watch in protobuf, read as one JSON event for each line. It holds no buffer while it waits.</summary>
/// <param name="frames">The response, in which each event follows its length. It is disposed with this stream.</param>
internal sealed class ProtobufWatch(Stream frames) : Stream
{
    private readonly byte[] _length = new byte[sizeof(int)];
    private ReadOnlyMemory<byte> _line;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    /// <exception cref="IOException">An event is cut off or malformed.</exception>
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_line.IsEmpty)
        {
            if (await frames.ReadAtLeastAsync(_length, _length.Length, throwOnEndOfStream: false, cancellationToken) < _length.Length)
                return 0;
            var length = BinaryPrimitives.ReadUInt32BigEndian(_length);
            var frame = length <= 4 * ApiLimits.ObjectBytes ? new byte[length] : throw new IOException($"a watch event has {length} bytes");
            await frames.ReadExactlyAsync(frame, cancellationToken);
            _line = LineOf(frame);
        }

        var count = Math.Min(buffer.Length, _line.Length);
        _line[..count].CopyTo(buffer);
        _line = count == _line.Length ? default : _line[count..];
        return count;
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Flush() => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing) frames.Dispose();
        base.Dispose(disposing);
    }

    private static byte[] LineOf(byte[] frame)
    {
        try
        {
            using var text = JsonBuffer.Of(ProtobufResponse.ReadEvent(frame));
            return [.. text.Written, (byte)'\n'];
        }
        catch (DecodeException e)
        {
            throw new IOException($"a watch event cannot be decoded: {e.Message}", e);
        }
    }
}
