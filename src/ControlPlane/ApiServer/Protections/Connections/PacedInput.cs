using System.Buffers;
using System.IO.Pipelines;

namespace MiniKube.ControlPlane.ApiServer.Protections.Connections;

/// <summary>The input of an HTTP/2 connection. Each read starts a limited number of requests, and waits for a turn if
/// <see cref="ConnectionTurns"/> requires one. All other frames, such as bodies and pings, are passed on at once, 64 in a row.
/// <para>No request starts while the client does not read. Kestrel refuses malformed requests before <see cref="OpenRequests"/> can count
/// them, and keeps their headers, up to 256 KiB each, until the refusal has been sent.</para></summary>
public sealed class PacedInput(PipeReader input, ConnectionTurns turns) : PipeReader
{
    /// <summary>So many requests start before other work gets a thread, which may find that the client does not read.</summary>
    private const int RequestsInARow = 4;

    private const int ComponentRequestsInARow = 16;
    private const int FramesInARow = 64;
    private const int PrefaceLength = 24;

    /// <summary>The length of the unconsumed input that may be passed on. It ends with a frame, which may not have arrived yet.</summary>
    private long _released = PrefaceLength;
    private ReadOnlySequence<byte> _buffer;
    private bool _holdsFrame;
    private (int Requests, int Frames) _inARow;
    private volatile Task _blockedWrite = Task.CompletedTask;

    /// <summary>Components of the cluster do all their work over one connection, so a turn starts several of their requests.</summary>
    public bool IsOfComponent { get; set; }

    /// <summary>Whether the last request was that of a leader for its Lease. The next one then needs no turn, for which it could wait
    /// behind thousands of nodes until the Lease is lost.</summary>
    internal bool IsOfElection { get; set; }

    public OpenStreams Streams { get; } = new();

    internal bool IsHeld => !_blockedWrite.IsCompleted;

    /// <summary>Starts no requests until this write to the client has ended. Thread-safe.</summary>
    public void HoldUntil(Task write) => _blockedWrite = write;

    public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        ValueTask<ReadResult> reading = input.ReadAsync(cancellationToken);
        if (!reading.IsCompleted)
            _inARow = default;
        ReadResult read = await reading;
        _buffer = read.Buffer;
        (bool needsTurn, int most) = (!IsOfElection && turns.AreNeeded, IsOfComponent ? ComponentRequestsInARow : RequestsInARow);
        Release(needsTurn || IsHeld ? 0 : most - _inARow.Requests);
        if (_holdsFrame && _released == 0 && !read.IsCanceled)
        {
            if (needsTurn)
                await turns.WaitAsync(cancellationToken);
            else
                await Task.Yield();
            await _blockedWrite.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _inARow = default;
            Release(needsTurn && !IsOfComponent ? 1 : most);
        }
        return read.IsCompleted && !_holdsFrame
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
        if (!_holdsFrame && _buffer.Slice(0, examined).Length >= _released)
            examined = _buffer.End;
        _released -= _buffer.Slice(0, consumed).Length;
        input.AdvanceTo(consumed, examined);
    }

    public override void CancelPendingRead() => input.CancelPendingRead();

    public override void Complete(Exception? exception = null) => input.Complete(exception);

    /// <summary>Releases frames until one would start more than this many requests, or there have been too many in a row.</summary>
    private void Release(int requests)
    {
        Span<byte> header = stackalloc byte[OpenStreams.FrameHeaderLength];
        _holdsFrame = false;
        while (_buffer.Length - _released >= header.Length)
        {
            _buffer.Slice(_released, header.Length).CopyTo(header);
            int starts = OpenStreams.StartsRequest(header) ? 1 : 0;
            _holdsFrame = (starts > 0 && requests-- <= 0) || _inARow.Frames == FramesInARow;
            if (_holdsFrame)
                return;
            _inARow = (_inARow.Requests + starts, _inARow.Frames + 1);
            Streams.Received(header);
            _released += header.Length + OpenStreams.PayloadLength(header);
        }
    }
}
