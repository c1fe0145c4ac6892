using MiniKube.ControlPlane.Store.Consensus.Peers;
using MiniKube.Machinery.Raft;

namespace MiniKube.ControlPlane.Store.Consensus;

/// <summary>
/// The one loop that owns the Raft core. A turn takes what is in the inbox, gives it to the core, and distributes the core's effects:
/// messages to the transport, entries to the disk writer, committed entries to the applier. It never waits for any of them.
/// </summary>
internal sealed partial class CoreLoop : ITurnLoop
{
    private const int MaxReadysUnderWay = 64;

    /// <summary>Keeps the loop's thread from spinning if a delay ends while another thread is taking a turn.</summary>
    private static readonly TimeSpan ShortestSleep = TimeSpan.FromMilliseconds(0.1);
    private readonly RaftNode _core;
    private readonly CoreInbox _inbox;
    private readonly DiskWriter _disk;
    private readonly Applier _applier;
    private readonly IPeerTransport _peers;
    private readonly Leadership _leadership;
    private readonly PendingProposals _pending;
    private readonly ReadBarriers _reads;
    private readonly ConsensusOptions _options;
    private readonly TickClock _clock;
    private readonly PayloadOffloader _offloader;
    private readonly RoundPace _pace;
    private readonly CommitPace _commits;
    private readonly ulong _firstTerm;

    /// <summary>Given to the disk writer and not yet known to be durable, oldest first.</summary>
    private readonly Queue<DiskWork.Store> _underWay = new();

    /// <summary>Proposals that wait for a leader.</summary>
    private readonly Queue<PendingProposal> _leaderless = new();

    private HardState? _unwritten;

    /// <summary>The leader's snapshot that is being stored and installed. Nothing else is given out meanwhile.</summary>
    private Ready? _installing;

    private bool _isBeginning;
    private ulong _applied;
    private int _snapshotRequestTicks;

    public CoreLoop(
        RaftNode core, CoreInbox inbox, DiskWriter disk, Applier applier, IPeerTransport peers,
        Leadership leadership, PendingProposals pending, ReadBarriers reads, ConsensusOptions options)
    {
        _core = core;
        _firstTerm = _lastTermWithLeader = core.Term;
        _stored = core.LastIndex;
        _inbox = inbox;
        _disk = disk;
        _applier = applier;
        _peers = peers;
        _leadership = leadership;
        _pending = pending;
        _reads = reads;
        _options = options;
        _offloader = new PayloadOffloader(core, options.EntriesInMemory);
        _pace = new RoundPace(options.Time);
        _commits = new CommitPace(options.Time);
        _clock = new TickClock(options.Time, options.TickInterval);
    }

    public ulong Committed { get; private set; }

    /// <summary>How often this member, as the leader, was late by a heartbeat or more.</summary>
    public long LateHeartbeats { get; private set; }

    /// <inheritdoc/>
    public TimeSpan MaxSleep => _pace.Delay is not { } delay ? _clock.TimeToNextTick() : delay > ShortestSleep ? delay : ShortestSleep;

    /// <summary>To be called before the first turn: the only voter need not wait for an election timeout. A new member knows that it is
    /// alone only when it has applied its first entries, so turns repeat this until there is a candidate or a leader.</summary>
    public void Begin()
    {
        _core.CampaignIfAlone();
        _isBeginning = _core is { Role: RaftRole.Follower, Leader: 0 };
    }

    /// <inheritdoc/>
    public bool Turn()
    {
        TakeTicks(_clock.Take());
        TakeProgress();
        if (_isBeginning) Begin();
        TakeCommands();
        Trim();
        TakeMessages();
        TakeProposals();
        TakeReads();
        bool roundEnded = _core.Role == RaftRole.Leader && _core.Committed > Committed;
        if (roundEnded) _pace.Expect(_core.LastIndex - Committed);
        _pace.Expire();
        _core.MinEntriesForRound = _pace.MinEntriesForRound;
        HandOut();
        if (roundEnded && _pace.Delay is not null) _inbox.Wake(); // the loop's thread may be sleeping until the next tick
        return true;
    }

    /// <inheritdoc/>
    public void AfterTurn() => _applier.ApplyHere();

    private void HandOut()
    {
        while (!_isDeaf && _installing is null && _underWay.Count < MaxReadysUnderWay && _core.HasReady)
        {
            Ready ready = _core.Ready();
            NoteLeader(ready);
            foreach (Message message in ready.Messages) _peers.Send(message);
            foreach (ReadState read in ready.ReadStates) _reads.Confirmed(read.Context, read.Index);
            if (ready.HardState is { } state) _unwritten = state;
            if (ready.Role == RaftRole.Leader && !ready.Entries.IsEmpty) _pace.Opened(ready.Entries.Span[^1].Index);
            if (!ready.Entries.IsEmpty && ready.Entries.Span[^1].Index > _core.Committed) _commits.Received(ready.Entries.Span[^1].Index);
            Store(ready);
            if (ready.Committed.Length > 0) _applier.Enqueue(new ApplyWork.Apply(ready.Committed, ready.Configuration));
            if (ready.SnapshotWanted) RequestSnapshot();
            TakeReads();
        }

        _peers.Flush();
        Committed = _core.Committed;
        _pace.Committed(Committed);
        _commits.Committed(Committed);
    }

    /// <summary>A follower needs a snapshot. One request at a time, repeated after a while in case it came to nothing.</summary>
    private void RequestSnapshot()
    {
        if (_snapshotRequestTicks > 0) return;
        _snapshotRequestTicks = _options.ElectionTicks;
        _applier.Enqueue(new ApplyWork.TakeSnapshot());
    }

    /// <summary>A new commit index alone is written along with the next entries.</summary>
    private void Store(Ready ready)
    {
        // During a long sync, each heartbeat causes another acknowledgement. They are dropped before they keep the member from answering.
        bool isCrowded = _underWay.Count >= MaxReadysUnderWay / 2;
        if (!ready.MustSync && ready.Entries.IsEmpty && (ready.MessagesAfterPersist.Count == 0 || isCrowded)) return;
        if (ready.Snapshot is not null) _installing = ready;
        var work = new DiskWork.Store(ready, _unwritten);
        _underWay.Enqueue(work);
        _disk.Enqueue(work);
        _unwritten = null;
    }

    private void NoteLeader(Ready ready)
    {
        LeaderInfo known = _leadership.Now;
        bool isLeader = ready.Role == RaftRole.Leader;
        if (IsAside && !isLeader) return;
        if (known.LeaderId == ready.Leader && known.Term == ready.Term && known.IsLeader == isLeader) return;
        _pace.Forget();
        _commits.Forget();
        _leadership.Change(ready.Leader, ready.Term, isLeader, _core.Cause, _handOverReason);
        if (ready.Leader == 0) return;
        _handOverReason = null;
        RetryLeaderless();
    }
}
