namespace MiniKube.ControlPlane.Store.Wal;

/// <summary>
/// Payloads in the segment that is being written. Old entries are rarely needed again, so they do not stay in memory: they are read when
/// needed, after they have been flushed, and kept only as long as they are used.
/// </summary>
internal sealed class WalAppendedPayloads(
    IWalDisk disk, WalSegment segment, int at, uint previous) : WalPayloads(disk, segment, at, previous)
{
    private const int MaxBytes = 64 << 10;
    private int _flushed;

    protected override int Readable => Volatile.Read(ref _flushed);

    /// <inheritdoc cref="WalPayloads.TryTake"/>
    public bool TryTake(int place, int size, int length, out ReadOnlyMemory<byte> payload) =>
        TryTake(place, size, length, MaxBytes, out payload);

    /// <summary>All payloads so far are in the file.</summary>
    public void Flushed() => Volatile.Write(ref _flushed, Length);
}
