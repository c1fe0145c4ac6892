namespace MiniKube.ControlPlane.Store.Wal;

/// <summary>The result of a replay.</summary>
/// <param name="Owner">The owner of the log.</param>
/// <param name="HardState">The last one written.</param>
/// <param name="Marks">The marked snapshots, oldest first; empty before the first one.</param>
/// <param name="Entries">Ordered by index, without gaps. They may begin before the last mark. They have been verified, but the first access
/// to a payload reads it from the disk, which can fail.</param>
/// <param name="TornBytes">Size of an unfinished last write that was dropped; 0 after a clean stop.</param>
public sealed record WalContents(
    WalOwner Owner, HardState HardState, IReadOnlyList<SnapshotPoint> Marks, IReadOnlyList<Entry> Entries, long TornBytes)
{
    /// <summary>The state from which a member starts when it restores the given snapshot.</summary>
    /// <exception cref="WalCorruptException">Entries between the snapshot and the end of the log are missing.</exception>
    public RecoveredState RecoverFrom(SnapshotPoint snapshot)
    {
        Entry[] rest = [.. Entries.Where(e => e.Index > snapshot.Index)];
        if (rest.Length > 0 && rest[0].Index != snapshot.Index + 1)
            throw new WalCorruptException($"the log starts at index {rest[0].Index}, but the snapshot ends at {snapshot.Index}");
        ulong last = rest.Length > 0 ? rest[^1].Index : snapshot.Index;
        if (HardState.Commit > last)
            throw new WalCorruptException($"the log ends at index {last}, but {HardState.Commit} was committed");
        return new RecoveredState(HardState, snapshot, rest);
    }
}
