namespace MiniKube.ControlPlane.Store.Wal;

/// <summary>
/// Payloads of a segment that was found when the log was opened. They were verified then and stay on the disk, so that a restarted member
/// never has the whole log in memory. The applier reads them with <see cref="CopyTo"/>.
/// </summary>
internal sealed class WalRecoveredPayloads(
    IWalDisk disk, WalSegment segment, int at, uint previous) : WalPayloads(disk, segment, at, previous)
{
    /// <summary>Maximum size of a group with more than one frame.</summary>
    public const int MaxBytes = 1 << 20;

    /// <summary>
    /// The next group of the log, until it has been reached. It is then cleared, because a group that stays in use would otherwise keep all
    /// later ones in memory.
    /// </summary>
    public WalRecoveredPayloads? Next { get; set; }

    /// <summary>Total size of the frames.</summary>
    public new int Length => base.Length;

    /// <inheritdoc cref="WalPayloads.TryTake"/>
    public bool TryTake(int place, in Frame frame, out ReadOnlyMemory<byte> payload) =>
        TryTake(place, frame.Size, frame.Length, MaxBytes, out payload);

    /// <summary>Copies all frames without keeping them in memory.</summary>
    /// <exception cref="WalCorruptException">They have changed.</exception>
    public void CopyTo(Span<byte> target) => Read(target[..Length]);
}
