namespace MiniKube.ControlPlane.Store.Consensus;

/// <summary>Something for the applier, which does everything in the order given.</summary>
internal closed class ApplyWork
{
    private ApplyWork()
    {
    }

    /// <param name="entries">Committed, and not empty.</param>
    /// <param name="configuration">In force after them.</param>
    public sealed class Apply(ReadOnlyMemory<Entry> entries, ConfState configuration) : ApplyWork
    {
        public ReadOnlyMemory<Entry> Entries => entries;

        public ConfState Configuration => configuration;
    }

    /// <summary>Replaces the state by a snapshot of the leader, whose file is durable.</summary>
    public sealed class InstallSnapshot(SnapshotPoint point) : ApplyWork
    {
        public SnapshotPoint Point => point;
    }

    /// <summary>Takes a snapshot now, if there is anything new.</summary>
    /// <param name="begun">Completed when the state is captured; null if nobody waits.</param>
    public sealed class TakeSnapshot(TaskCompletionSource? begun = null) : ApplyWork
    {
        public TaskCompletionSource? Begun => begun;
    }
}
