using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;

namespace MiniKube.ControlPlane.ApiServer.FlowControl;

/// <summary>The input of an HTTP/2 connection. Each read starts a limited number of requests, and waits for a turn if
/// <see cref="ConnectionTurns"/> requires one. All other frames, such as bodies and pings, are passed on at once.</summary>
public sealed class PacedInput(PipeReader input, ConnectionTurns turns) : PipeReader
{
    private const int RequestsPerRead = 16;
    private const int PrefaceLength = 24;
    private const int FrameHeaderLength = 9;
    private const byte HeadersFrame = 1;

    /// <summary>The length of the unconsumed input that may be passed on. It ends with a frame, which may not have arrived yet.</summary>
    private long _released = PrefaceLength;
    private ReadOnlySequence<byte> _buffer;
    private bool _holdsRequest;

    /// <summary>Components of the cluster do all their work over one connection, so a turn starts several of their requests.</summary>
    public bool IsOfComponent { get; set; }

    public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        ReadResult read = await input.ReadAsync(cancellationToken);
        _buffer = read.Buffer;
        Release(turns.AreNeeded ? 0 : RequestsPerRead);
        if (_holdsRequest && _released == 0 && !read.IsCanceled)
        {
            await turns.WaitAsync(cancellationToken);
            Release(IsOfComponent ? RequestsPerRead : 1);
        }
        return read.IsCompleted && !_holdsRequest
            ? read
            : new ReadResult(_buffer.Slice(0, Math.Min(_released, _buffer.Length)), read.IsCanceled, isCompleted: false);
    }

    /// <summary>Always false, because reading may have to wait.</summary>
    public override bool TryRead(out ReadResult result)
    {
        result = default;
        return false;
    }

    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        // What follows is the beginning of a frame header. The next read has to wait for its rest.
        if (!_holdsRequest && _buffer.Slice(0, examined).Length >= _released)
            examined = _buffer.End;
        _released -= _buffer.Slice(0, consumed).Length;
        input.AdvanceTo(consumed, examined);
    }

    public override void CancelPendingRead() => input.CancelPendingRead();

    public override void Complete(Exception? exception = null) => input.Complete(exception);

    /// <summary>Releases frames until one would start more than this many requests.</summary>
    private void Release(int requests)
    {
        Span<byte> header = stackalloc byte[4]; // three bytes of length, and the type
        _holdsRequest = false;
        while (_buffer.Length - _released >= FrameHeaderLength)
        {
            _buffer.Slice(_released, header.Length).CopyTo(header);
            if (header[3] == HeadersFrame && requests-- == 0)
            {
                _holdsRequest = true;
                return;
            }
            _released += FrameHeaderLength + (BinaryPrimitives.ReadUInt32BigEndian(header) >> 8);
        }
    }
}
