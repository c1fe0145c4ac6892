namespace MiniKube.Machinery.Raft.Log;

/// <summary>What a member has read from its disk before it starts. The entries follow the snapshot without a gap.</summary>
public sealed record RecoveredState(HardState HardState, SnapshotPoint Snapshot, IReadOnlyList<Entry> Entries)
{
    /// <summary>The empty state of a new member that joins an existing cluster.</summary>
    public static RecoveredState Empty { get; } = new(default, SnapshotPoint.Origin, []);

    /// <summary>
    /// The initial state of a new cluster: a committed change for each member, ordered by id, in term 1. All founders therefore start with
    /// the same log, and members that join later learn the founders from it. The host must store it before it starts the core.
    /// </summary>
    public static RecoveredState Bootstrap(IEnumerable<(ulong Id, ReadOnlyMemory<byte> Context)> founders)
    {
        Entry[] entries = [.. founders.OrderBy(f => f.Id).Select((f, i) => new Entry(
            1, (ulong)i + 1, EntryType.ConfChange, ConfChange.Single(ConfChangeType.AddVoter, f.Id, f.Context).Encode()))];
        return new RecoveredState(new HardState(1, 0, (ulong)entries.Length), SnapshotPoint.Origin, entries);
    }
}
