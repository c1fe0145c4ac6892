namespace MiniKube.Machinery.Raft.Configuration;

/// <summary>How the leader proves to a reader that it still leads.</summary>
public enum ReadMode : byte
{
    /// <summary>A quorum has echoed a heartbeat that was sent after the read arrived. Makes no assumptions about clocks.</summary>
    Quorum,

    /// <summary>
    /// The leader holds a lease from the last heartbeat round that a quorum echoed. Assumes that all members' ticks take about the same
    /// time.
    /// </summary>
    Lease,
}

/// <summary>Settings of one member; fixed for its life.</summary>
public sealed record RaftConfig
{
    /// <summary>This member's id; never 0.</summary>
    public required ulong Id { get; init; }

    /// <summary>Source of the election jitter. Seeded by the host: the same seed and the same inputs reproduce a run.</summary>
    public required Random Random { get; init; }

    /// <summary>Ticks without a leader before a member stands for election. Each member adds up to as many again at random.</summary>
    public int ElectionTicks { get; init; } = 10;

    /// <summary>Ticks between heartbeats.</summary>
    public int HeartbeatTicks { get; init; } = 1;

    /// <summary>Maximum payload of one message. A single larger entry is allowed.</summary>
    public long MaxMessageBytes { get; init; } = 1 << 20;

    /// <summary>Maximum number of unacknowledged append messages to one follower.</summary>
    public int MaxInflightMessages { get; init; } = 256;

    /// <summary>Maximum number of unacknowledged bytes to one follower.</summary>
    public long MaxInflightBytes { get; init; } = 64 << 20;

    /// <summary>
    /// Maximum number of rounds, which are groups of entries that the leader has sent but not committed. Proposals that arrive meanwhile
    /// share the next round: few rounds contain more entries each, which costs less under load and no waiting without.
    /// </summary>
    public int MaxOpenRounds { get; init; } = 4;

    /// <summary>Maximum number of messages with proposals that a follower sends before it hears from the leader again.</summary>
    public int MaxForwards { get; init; } = 3;

    /// <summary>Maximum payload of uncommitted entries. Further proposals are refused.</summary>
    public long MaxUncommittedBytes { get; init; } = 256 << 20;

    /// <summary>Maximum size of the committed entries in one <see cref="Ready"/>.</summary>
    public long MaxCommittedBytesPerReady { get; init; } = 4 << 20;

    /// <summary>Maximum size of committed entries that were handed out and are not yet reported as applied.</summary>
    public long MaxApplyingBytes { get; init; } = 64 << 20;

    /// <summary>Maximum number of batches of committed entries that were handed out and are not yet reported as applied.</summary>
    public int MaxApplyingBatches { get; init; } = 64;

    /// <summary>Before starting a new term, a member asks whether it could win an election.</summary>
    public bool PreVote { get; init; } = true;

    /// <summary>A leader steps down if no quorum answers, and followers of a live leader refuse to vote for others.</summary>
    public bool CheckQuorum { get; init; } = true;

    /// <summary>How reads are proved to be linearizable.</summary>
    public ReadMode ReadMode { get; init; }

    /// <summary>Checks the settings.</summary>
    /// <exception cref="ArgumentException">A value is out of range.</exception>
    public void Validate()
    {
        if (Id == 0) throw new ArgumentException("the member id must not be 0");
        if (HeartbeatTicks < 1) throw new ArgumentException("heartbeat ticks must be at least 1");
        if (ElectionTicks <= HeartbeatTicks) throw new ArgumentException("election ticks must be greater than heartbeat ticks");
        if (MaxInflightMessages < 1) throw new ArgumentException("at least one message must be allowed in flight");
        if (MaxOpenRounds < 1) throw new ArgumentException("at least one round must be allowed under way");
        if (MaxForwards < 1) throw new ArgumentException("at least one forward must be allowed under way");
        if (ReadMode == ReadMode.Lease && !CheckQuorum) throw new ArgumentException("lease reads need the quorum check");
    }
}
