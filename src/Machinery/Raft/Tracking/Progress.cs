namespace MiniKube.Machinery.Raft.Tracking;

/// <summary>How the leader sends to a follower.</summary>
public enum ProgressState : byte
{
    /// <summary>The position at which the logs agree is not known yet: one message at a time.</summary>
    Probe,

    /// <summary>The logs agree: entries are sent without waiting for acknowledgements.</summary>
    Replicate,

    /// <summary>A snapshot is being sent: no entries until the host reports the result.</summary>
    Snapshot,
}

/// <summary>
/// What the leader knows about the log of one member. Invariant: 0 &lt;= Match &lt; Next. Entries up to Match are durable on that member,
/// entries between Match and Next are being sent.
/// </summary>
internal sealed class Progress(ulong id, ulong next, RaftConfig config)
{
    private readonly Inflights _inflights = new(config.MaxInflightMessages, config.MaxInflightBytes);

    public ulong Id { get; } = id;

    public ulong Match { get; set; }

    public ulong Next { get; private set; } = next;

    public ProgressState State { get; private set; }

    /// <summary>Index of the snapshot being sent, in state <see cref="ProgressState.Snapshot"/>.</summary>
    public ulong PendingSnapshot { get; private set; }

    /// <summary>The member was heard from since the last quorum check.</summary>
    public bool RecentlyActive { get; set; }

    /// <summary>The same for the period before that check.</summary>
    public bool WasActive { get; set; }

    /// <summary>Unlike <see cref="RecentlyActive"/>, this stays true between a check and the member's next response.</summary>
    public bool IsResponsive => RecentlyActive || WasActive;

    /// <summary>The member has received a snapshot and not acknowledged it yet. It may be silent while it installs it.</summary>
    public bool IsInstalling { get; set; }

    /// <summary>Highest heartbeat number that the member has echoed in this term.</summary>
    public ulong AcknowledgedHeartbeat { get; set; }

    public bool IsLearner { get; set; }

    /// <summary>Nothing is sent until the member answers, because a probe is under way or the window is full.</summary>
    public bool FlowPaused { get; set; }

    /// <summary>Highest commit index sent to the member.</summary>
    public ulong SentCommit { get; set; }

    public int InflightCount => _inflights.Count;

    public bool WindowFull => _inflights.IsFull;

    public bool IsPaused => State == ProgressState.Snapshot || FlowPaused;

    public void Reset(ulong match, ulong next)
    {
        Enter(ProgressState.Probe);
        Match = match;
        Next = next;
        SentCommit = 0;
        AcknowledgedHeartbeat = 0;
        RecentlyActive = WasActive = false;
    }

    public void BecomeProbe()
    {
        ulong next = State == ProgressState.Snapshot ? Math.Max(Match + 1, PendingSnapshot + 1) : Match + 1;
        Enter(ProgressState.Probe);
        Next = next;
        SentCommit = Math.Min(SentCommit, Next - 1);
    }

    public void BecomeReplicate()
    {
        Enter(ProgressState.Replicate);
        Next = Match + 1;
    }

    public void BecomeSnapshot(ulong index)
    {
        Enter(ProgressState.Snapshot);
        PendingSnapshot = index;
        Next = index + 1;
    }

    /// <summary>The snapshot did not arrive: probe again from the last known match.</summary>
    public void SnapshotFailed()
    {
        PendingSnapshot = 0;
        BecomeProbe();
    }

    public void Sent(int entries, int bytes, ulong commit)
    {
        SentCommit = commit;
        if (entries == 0) return;
        if (State == ProgressState.Probe)
        {
            FlowPaused = true;
            return;
        }

        Next += (ulong)entries;
        _inflights.Add(Next - 1, bytes);
        FlowPaused = _inflights.IsFull;
    }

    /// <summary>Handles an acknowledgement; false if it is outdated.</summary>
    public bool MaybeUpdate(ulong index)
    {
        if (index <= Match) return false;
        Match = index;
        Next = Math.Max(Next, index + 1);
        FlowPaused = false;
        return true;
    }

    public void FreeInflight(ulong index)
    {
        _inflights.FreeThrough(index);
        FlowPaused = _inflights.IsFull;
    }

    /// <summary>Handles a rejected append after <paramref name="rejected"/>; false if it is outdated.</summary>
    public bool MaybeDecrement(ulong rejected, ulong hint)
    {
        if (State == ProgressState.Replicate)
        {
            if (rejected <= Match) return false;
            Next = Match + 1;
            SentCommit = Math.Min(SentCommit, Next - 1);
            return true;
        }

        if (Next - 1 != rejected) return false;
        Next = Math.Max(Math.Min(rejected, hint + 1), Match + 1);
        SentCommit = Math.Min(SentCommit, Next - 1);
        FlowPaused = false;
        return true;
    }

    private void Enter(ProgressState state)
    {
        State = state;
        PendingSnapshot = 0;
        FlowPaused = false;
        IsInstalling = false;
        _inflights.Clear();
    }
}
