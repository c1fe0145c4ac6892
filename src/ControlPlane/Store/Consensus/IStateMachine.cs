namespace MiniKube.ControlPlane.Store.Consensus;

/// <summary>
/// The replicated state: a deterministic function of the entries applied, in order. Only the applier calls it, one call at a time. The
/// source of truth is the write-ahead log with the snapshot files: at a start the state is rebuilt by <see cref="RestoreAsync"/>, if there
/// is a snapshot, and the entries after it.
/// </summary>
public interface IStateMachine
{
    /// <summary>Approximate size in bytes of a snapshot of the state.</summary>
    long Size { get; }

    /// <summary>
    /// Applies one entry. Deterministic: no clock, no random numbers, nothing specific to this member. An exception stops the member,
    /// because its state can no longer be trusted.
    /// </summary>
    void Apply(in CommittedEntry entry, IApplyContext context);

    /// <summary>Whether applying a request takes microseconds at most, so that a thread with other duties may do it.</summary>
    bool IsQuick(ReadOnlySpan<byte> request) => false;

    /// <summary>
    /// Called after each batch of entries, before callers get their results: the place to publish changes to readers and watchers.
    /// </summary>
    /// <param name="appliedIndex">Index of the last entry of the batch, including entries that the state machine does not see.</param>
    void CompleteBatch(ulong appliedIndex);

    /// <summary>Freezes the state as of the last applied entry. Must be fast, because entries wait meanwhile.</summary>
    ISnapshotSource CaptureSnapshot();

    /// <summary>Replaces the whole state by what <see cref="ISnapshotSource.WriteToAsync"/> wrote on this or another member.</summary>
    /// <param name="source">Positioned at the state; its checksum has been verified.</param>
    /// <param name="appliedIndex">The index of the state.</param>
    /// <param name="cancellationToken">Cancelled when the member stops.</param>
    Task RestoreAsync(Stream source, ulong appliedIndex, CancellationToken cancellationToken);
}
