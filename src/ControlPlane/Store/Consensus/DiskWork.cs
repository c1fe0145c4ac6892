using MiniKube.Machinery.Raft;

namespace MiniKube.ControlPlane.Store.Consensus;

/// <summary>Something for the disk writer, which does everything in the order given.</summary>
internal closed class DiskWork
{
    private DiskWork()
    {
    }

    /// <summary>Stores what the core wants stored, then sends the promises that depend on it.</summary>
    /// <param name="state">The hard state to store with it.</param>
    public sealed class Store(Ready ready, HardState? state) : DiskWork
    {
        public Ready Ready => ready;

        public HardState? State => state;

        /// <summary>The payloads of the entries as they lie in the log, one for each entry. Filled in by the writer.</summary>
        public ReadOnlyMemory<byte>[] OnDisk { get; } = ready.Entries.IsEmpty ? [] : new ReadOnlyMemory<byte>[ready.Entries.Length];
    }

    /// <summary>Notes in the log that a snapshot file of this member is durable.</summary>
    /// <param name="releaseThrough">Segments with entries up to this index only are no longer needed; 0 for none.</param>
    public sealed class MarkSnapshot(SnapshotPoint point, ulong releaseThrough) : DiskWork
    {
        public SnapshotPoint Point => point;

        public ulong ReleaseThrough => releaseThrough;
    }

    /// <summary>Frees as much disk space as possible: no segment with entries up to this index only is kept for reuse.</summary>
    public sealed class FreeSpace(ulong through) : DiskWork
    {
        public ulong Through => through;
    }

    /// <summary>Tells when everything given before is durable.</summary>
    public sealed class Confirm(TaskCompletionSource durable) : DiskWork
    {
        public TaskCompletionSource Durable => durable;
    }
}
