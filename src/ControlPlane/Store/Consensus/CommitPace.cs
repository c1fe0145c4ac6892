namespace MiniKube.ControlPlane.Store.Consensus;

/// <summary>
/// How long the majority's disks take: the time from this member's receiving entries until they are committed. It tells a member whose own
/// disk is sick from one whose cluster is slow. Only the core loop uses it.
/// </summary>
internal sealed class CommitPace(TimeProvider time)
{
    private const int Samples = 3;

    /// <summary>The batches that are not committed yet, oldest first.</summary>
    private readonly Queue<(ulong LastIndex, long Received)> _open = new();

    /// <summary>How long the last batches took. A member that is catching up measures some wrongly: it receives one batch late, and learns
    /// late that another is committed.</summary>
    private readonly TimeSpan[] _recent = new TimeSpan[Samples];
    private int _next;

    public TimeSpan Slowest => _recent.Max();

    public TimeSpan Fastest => _recent.Min();

    /// <summary>How long the oldest uncommitted batch has been waiting; zero if there is none.</summary>
    public TimeSpan Waiting => _open.TryPeek(out var oldest) ? time.GetElapsedTime(oldest.Received) : TimeSpan.Zero;

    /// <summary>Records a batch of entries that are not committed yet.</summary>
    public void Received(ulong lastIndex) => _open.Enqueue((lastIndex, time.GetTimestamp()));

    public void Committed(ulong index)
    {
        if (!IsOldestCommitted(index))
        {
            return;
        }

        _recent[_next] = Waiting;
        _next = (_next + 1) % Samples;
        while (IsOldestCommitted(index))
        {
            _open.Dequeue();
        }
    }

    /// <summary>Drops the open batches, because the leader has changed and they may never be committed.</summary>
    public void Forget() => _open.Clear();

    private bool IsOldestCommitted(ulong index) => _open.TryPeek(out var oldest) && oldest.LastIndex <= index;
}
