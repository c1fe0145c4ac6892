using System.Buffers.Binary;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Hosting.Streams;

namespace MiniKube.ControlPlane.ApiServer.Aggregation;

/// <summary>Sits below TLS, and lets the connections to one server take turns at handling its records. One record can hold thousands of
/// chunks, so a server could otherwise occupy all threads.</summary>
internal sealed class RecordsInTurns(Stream inner, string host) : StreamFilter(inner)
{
    public static readonly int AtOnce = Math.Max(1, Environment.ProcessorCount / 2);

    private static readonly KeyedLocks Turns = new(AtOnce);

    private readonly byte[] _header = new byte[5];
    private int _headerBytes;
    private int _bodyLeft;

    /// <summary>Never reads beyond the end of a record, because TLS would handle the next one outside of a turn.</summary>
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        int wanted = _bodyLeft > 0 ? _bodyLeft : _header.Length - _headerBytes;
        int read = await base.ReadAsync(buffer[..Math.Min(buffer.Length, wanted)], cancellationToken);
        if (!Advance(buffer.Span[..read]))
            return read;
        var resume = new TaskCompletionSource(); // the reader continues inside SetResult
        _ = ResumeInTurnAsync(resume, cancellationToken);
        await resume.Task;
        return read;
    }

    /// <returns>Whether these bytes complete a record.</returns>
    private bool Advance(ReadOnlySpan<byte> bytes)
    {
        if (_bodyLeft > 0)
            return (_bodyLeft -= bytes.Length) == 0;
        bytes.CopyTo(_header.AsSpan(_headerBytes));
        if ((_headerBytes += bytes.Length) < _header.Length)
            return false;
        (_headerBytes, _bodyLeft) = (0, BinaryPrimitives.ReadUInt16BigEndian(_header.AsSpan(3)));
        return _bodyLeft == 0;
    }

    /// <summary>The turn lasts until the reader waits for something. If a turn is free at once, it may end before the reader has started
    /// to wait for it. The reader then continues without one.</summary>
    private async Task ResumeInTurnAsync(TaskCompletionSource resume, CancellationToken cancellationToken)
    {
        try
        {
            using IDisposable turn = await Turns.EnterAsync(host, cancellationToken);
            await Task.Yield();
            resume.SetResult();
        }
        catch (OperationCanceledException)
        {
            resume.SetCanceled(cancellationToken);
        }
    }
}
