namespace MiniKube.ControlPlane.Store.Snapshots;

/// <summary>
/// Pauses after each write for longer than producing and writing it took, so that a scheduled snapshot uses only part of the processor and
/// the disk. All members take theirs at the same entry.
/// </summary>
internal sealed class ThrottledStream(Stream target, TimeProvider time) : WriteOnlyStream
{
    private const int PausePerWork = 2;

    /// <summary>Only for a process that was suspended. On a busy machine, one write can take a good part of a second.</summary>
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(2);
    private long _began = time.GetTimestamp();

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        await target.WriteAsync(buffer, cancellationToken);
        TimeSpan rest = time.GetElapsedTime(_began) * PausePerWork;
        if (rest > TimeSpan.Zero) await Task.Delay(rest < LongestPause ? rest : LongestPause, time, cancellationToken);
        _began = time.GetTimestamp();
    }

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override void Write(byte[] buffer, int offset, int count) => target.Write(buffer, offset, count);

    public override void Flush() => target.Flush();

    public override Task FlushAsync(CancellationToken cancellationToken) => target.FlushAsync(cancellationToken);
}
