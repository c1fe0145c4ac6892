namespace MiniKube.Machinery.Raft;

/// <summary>Leadership: replication with flow control, heartbeats, the quorum check, and committing.</summary>
public sealed partial class RaftNode
{
    private readonly Queue<ulong> _rounds = new();
    private bool _broadcast;
    private SnapshotPoint _snapshot;
    private bool _snapshotWanted;
    private ulong _snapshotWantedAt;
    private Entry[] _sharedSlice = [];
    private (ulong LastIndex, ulong Term) _sharedSliceEnd;

    /// <summary>The host has stored a snapshot of the state machine that can be sent to followers.</summary>
    public void ReportSnapshotStored(SnapshotPoint snapshot)
    {
        if (snapshot.Index > _snapshot.Index) _snapshot = snapshot;
        if (Role == RaftRole.Leader) _broadcast = true;
    }

    /// <summary>The term of the last applied entry, which is the term of a snapshot taken now; false if it is compacted.</summary>
    public bool TryDescribeApplied(out ulong term) => _log.TryTerm(_log.Applied, out term);

    /// <summary>
    /// Drops applied entries up to an index. While a follower receives or installs a snapshot, the entries after the newest one are kept.
    /// </summary>
    public void Compact(ulong through)
    {
        through = Math.Min(through, Math.Min(_log.Applied, _log.Stable));
        if (Role == RaftRole.Leader && HasMemberBehindLog()) through = Math.Min(through, Math.Max(_snapshot.Index, _snapshotWantedAt));
        _log.Compact(through);
    }

    /// <summary>Messages to a member may have been lost. If it was the leader, it may have failed.</summary>
    public void ReportUnreachable(ulong id)
    {
        if (Role == RaftRole.Follower && id == Leader && !_leaderUnreachable) ShortenElectionTimeout();
        if (Role != RaftRole.Leader || _tracker.Find(id) is not { } progress) return;
        progress.IsInstalling = false;
        if (progress.State == ProgressState.Replicate) progress.BecomeProbe();
    }

    /// <summary>The snapshot sent to a member has arrived, or has not.</summary>
    public void ReportSnapshotSent(ulong id, bool success)
    {
        if (Role != RaftRole.Leader || _tracker.Find(id) is not { State: ProgressState.Snapshot } progress) return;
        if (success) progress.BecomeProbe();
        else progress.SnapshotFailed();
        progress.FlowPaused = true;
        progress.IsInstalling = success;
    }

    /// <summary>
    /// The last index acknowledged by all followers that were heard from recently; the highest number on members that do not lead.
    /// </summary>
    public ulong SlowestMatch()
    {
        ulong slowest = ulong.MaxValue;
        if (Role != RaftRole.Leader) return slowest;
        foreach (Progress member in _tracker.Members)
            if (member.IsResponsive && member.State != ProgressState.Snapshot) slowest = Math.Min(slowest, member.Match);
        return slowest;
    }

    private bool HasMemberBehindLog()
    {
        foreach (Progress member in _tracker.Members)
        {
            bool isBehind = member.State == ProgressState.Snapshot || member.Next < _log.FirstIndex;
            if (member.IsInstalling || (member.Id != Id && member.IsResponsive && isBehind)) return true;
        }

        return false;
    }

    private void BecomeLeader()
    {
        Reset(Term);
        _shortCampaigns = 0;
        Leader = Id;
        Role = RaftRole.Leader;
        if (_tracker.Find(Id) is { } self)
        {
            self.BecomeReplicate();
            self.RecentlyActive = true;
        }

        _pendingConfIndex = _log.LastIndex;
        AppendOwn(EntryType.Normal, ReadOnlyMemory<byte>.Empty);
        BroadcastHeartbeat();
    }

    private void TickLeader()
    {
        _heartbeatElapsed++;
        _electionElapsed++;
        if (_electionElapsed >= _config.ElectionTicks)
        {
            _electionElapsed = 0;
            if (_config.CheckQuorum && !_tracker.TakeQuorumActivity(Id))
            {
                Cause = new LeaderCause(LeaderCauseKind.NoMajority, 0);
                BecomeFollower(Term, 0);
                return;
            }
        }

        if (_now >= _transferEnd) _transferTarget = 0;

        if (_heartbeatElapsed < _config.HeartbeatTicks) return;
        _heartbeatElapsed = 0;
        BroadcastHeartbeat();
    }

    private void BroadcastHeartbeat()
    {
        ulong beat = StartHeartbeat();
        foreach (Progress member in _tracker.Members)
        {
            if (member.Id == Id) continue;
            Send(new Message
            {
                Type = MessageType.Heartbeat,
                From = Id,
                To = member.Id,
                Term = Term,
                Commit = Math.Min(member.Match, _log.Committed),
                Context = beat,
            });
        }
    }

    private void StepFromFollower(Message message)
    {
        if (_tracker.Find(message.From) is not { } progress) return;
        progress.RecentlyActive = true;
        if (message.Type == MessageType.HeartbeatResponse) TakeHeartbeatResponse(message, progress);
        else if (message.Reject) TakeRejection(message, progress);
        else TakeAcknowledgement(message.Index, progress);
    }

    private void TakeHeartbeatResponse(Message message, Progress progress)
    {
        progress.FlowPaused = false;
        if (progress.Match < _log.Offered || progress.State == ProgressState.Probe) TrySendAppend(progress, sendEmpty: true);
        if (message.Context > progress.AcknowledgedHeartbeat) progress.AcknowledgedHeartbeat = message.Context;
        ConfirmReads();
    }

    private void TakeRejection(Message message, Progress progress)
    {
        ulong hint = message.RejectHint;
        if (message.LogTerm > 0) hint = _log.FindConflictByTerm(hint, message.LogTerm).Index;
        if (!progress.MaybeDecrement(message.Index, hint)) return;
        if (progress.State == ProgressState.Replicate) progress.BecomeProbe();
        TrySendAppend(progress, sendEmpty: true);
    }

    private void TakeAcknowledgement(ulong index, Progress progress)
    {
        if (index > _log.LastIndex) return;
        bool wasPaused = progress.IsPaused;
        bool found = progress.Match == index && progress.State == ProgressState.Probe;
        if (!progress.MaybeUpdate(index) && !found) return;
        switch (progress.State)
        {
            case ProgressState.Probe:
                progress.BecomeReplicate();
                break;
            case ProgressState.Snapshot when progress.Match + 1 >= _log.FirstIndex:
                progress.BecomeProbe();
                progress.BecomeReplicate();
                break;
            case ProgressState.Replicate:
                progress.FreeInflight(index);
                break;
            default:
                break;
        }

        if (!TryCommit() && wasPaused) TrySendAppend(progress, sendEmpty: true);
        _broadcast = true;
        if (progress.Id == _transferTarget && progress.Match == _log.LastIndex) SendTimeoutNow(progress.Id);
    }

    /// <summary>Commits what a quorum has stored. Entries of earlier terms are only committed together with one of this term.</summary>
    private bool TryCommit()
    {
        ulong index = _tracker.CommittedIndex();
        if (index <= _log.Committed || !_log.TryTerm(index, out ulong term) || term != Term) return false;
        _uncommittedBytes = Math.Max(0, _uncommittedBytes - _log.PayloadBytes(_log.Committed, index));
        _log.CommitTo(index);
        _broadcast = true;
        ReleaseEarlyReads();
        if (!_tracker.IsVoter(Id)) BeginRetirement();
        return true;
    }

    /// <summary>
    /// Whether to start a round: enough entries are waiting, and not too many rounds are under way.
    /// </summary>
    private bool CanOpenRound()
    {
        if (_log.Offered == _log.LastIndex) return false;
        while (_rounds.TryPeek(out ulong last) && last <= _log.Committed) _rounds.Dequeue();
        int enough = _rounds.Count == 0 ? MinEntriesForRound : MinEntriesForFurtherRound;
        return _rounds.Count < _config.MaxOpenRounds && _log.LastIndex - _log.Offered >= (ulong)enough;
    }

    /// <summary>Starts a round with all waiting entries.</summary>
    private void OpenRound()
    {
        if (!CanOpenRound()) return;
        _rounds.Enqueue(_log.LastIndex);
        _log.OfferAll();
        _broadcast = true;
    }

    /// <summary>
    /// Sends as much as the followers' windows allow. Called once for each <see cref="Ready"/>, so that many proposals share a message.
    /// </summary>
    private void BroadcastAppends()
    {
        _broadcast = false;
        foreach (Progress member in _tracker.Members)
        {
            if (member.Id == Id) continue;
            while (TrySendAppend(member, sendEmpty: false) && member.State == ProgressState.Replicate)
            {
            }

            SendCommitIndex(member);
        }
    }

    /// <summary>
    /// Tells a follower of a new commit index, unless it was sent along with entries. If the message is lost, a heartbeat repeats it.
    /// </summary>
    private void SendCommitIndex(Progress member)
    {
        ulong commit = Math.Min(member.Match, _log.Committed);
        if (member.State != ProgressState.Replicate || commit <= member.SentCommit) return;
        Send(new Message { Type = MessageType.Commit, From = Id, To = member.Id, Term = Term, Commit = commit });
        member.SentCommit = commit;
    }

    private bool TrySendAppend(Progress progress, bool sendEmpty)
    {
        if (progress.IsPaused && !(sendEmpty && progress.State == ProgressState.Replicate)) return false;
        ulong previous = progress.Next - 1;
        if (!_log.TryTerm(previous, out ulong previousTerm)) return TrySendSnapshot(progress);
        Entry[] entries = progress.State == ProgressState.Replicate && progress.WindowFull
            ? [] : SliceFor(progress.Next);
        if (entries.Length == 0 && !sendEmpty) return false;
        int bytes = 0;
        foreach (Entry entry in entries) bytes += entry.Size;
        Send(new Message
        {
            Type = MessageType.Append,
            From = Id,
            To = progress.Id,
            Term = Term,
            Index = previous,
            LogTerm = previousTerm,
            Entries = entries,
            Commit = _log.Committed,
        });
        progress.Sent(entries.Length, bytes, _log.Committed);
        return true;
    }

    private bool TrySendSnapshot(Progress progress)
    {
        if (!progress.RecentlyActive) return false;
        if (_snapshot.Index + 1 < _log.FirstIndex)
        {
            _snapshotWanted = true;
            _snapshotWantedAt = _log.Applied;
            return false;
        }

        progress.BecomeSnapshot(_snapshot.Index);
        Send(new Message { Type = MessageType.Snapshot, From = Id, To = progress.Id, Term = Term, Snapshot = _snapshot });
        return true;
    }

    /// <summary>Followers with the same log position share an array.</summary>
    private Entry[] SliceFor(ulong from)
    {
        if (from > _log.Offered) return [];
        if (_sharedSlice.Length > 0 && _sharedSlice[0].Index == from && _sharedSliceEnd == (_log.Offered, Term)) return _sharedSlice;
        _sharedSlice = _log.Slice(from, _log.Offered, _config.MaxMessageBytes);
        _sharedSliceEnd = (_log.Offered, Term);
        return _sharedSlice;
    }
}
