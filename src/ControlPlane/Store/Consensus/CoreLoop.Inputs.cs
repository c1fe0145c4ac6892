using MiniKube.Machinery.Raft;

namespace MiniKube.ControlPlane.Store.Consensus;

/// <summary>How the loop takes what is in its inbox.</summary>
internal sealed partial class CoreLoop
{
    private const int MaxMessagesAtOnce = 1024;

    /// <summary>For a responsive follower, up to this many times the usual number of entries are kept.</summary>
    private const ulong SlowFollowerFactor = 20;

    /// <summary>The write-ahead log no longer has the entries up to this index.</summary>
    private ulong _released;

    private void TakeTicks(int ticks)
    {
        if (ticks == 0) return;
        if (ticks > 1 && _core.Role == RaftRole.Leader) LateHeartbeats++;
        CheckHandOver(ticks);
        ExtendTimeouts(ticks);
        CheckDiskPace(ticks);
        CheckAside(ticks);
        _pace.SyncTime = _disk.Pace.Average;
        _core.MinEntriesForFurtherRound = _pace.MinEntriesForFurtherRound;
        for (int i = 0; i < ticks && !_isDeaf; i++) _core.Tick();
        if (_options.CampaignsFirst) SkipFirstElectionTimeout();
        _snapshotRequestTicks = Math.Max(0, _snapshotRequestTicks - ticks);
        ulong leader = _leadership.Now.LeaderId;
        _pending.Expire(leader, _core.Leader != 0 ? ExtraTime : TimeSpan.Zero);
        _reads.Expire(leader != 0, ExtraTime);
        FailLeaderless();
    }

    /// <summary>A new cluster has no leader to wait for, so a whole election timeout passes with each tick. That only repeats the
    /// pre-vote, which changes no member's state. The election itself begins a new term, and has the usual time.</summary>
    private void SkipFirstElectionTimeout()
    {
        for (int i = 0; i < 2 * _options.ElectionTicks && _core.Term == _firstTerm && _core.Leader == 0; i++) _core.Tick();
    }

    /// <summary>What disk writer and applier have finished since the last turn.</summary>
    private void TakeProgress()
    {
        for (int stored = _inbox.TakeStored(); stored > 0; stored--) Finish(_underWay.Dequeue());
        ulong applied = _inbox.Applied;
        if (applied == _applied) return;
        _applied = applied;
        _core.ReportApplied(applied);
        _offloader.Applied(applied);
    }

    /// <summary>A snapshot is finished only when the state machine has it too.</summary>
    private void Finish(DiskWork.Store work)
    {
        NoteStored(work.Ready);
        if (work.Ready.Snapshot is { } point)
        {
            _applier.Enqueue(new ApplyWork.InstallSnapshot(point));
            return;
        }

        _core.Advance(work.Ready);
        if (work.OnDisk.Length > 0) _offloader.Add(work.Ready.Entries, work.OnDisk);
    }

    private void TakeCommands()
    {
        while (_inbox.TryTake(out CoreCommand? command))
        {
            switch (command)
            {
                case CoreCommand.SnapshotStored stored: _core.ReportSnapshotStored(stored.Point); break;
                case CoreCommand.LogReleased released: _released = released.Through; break;
                case CoreCommand.SnapshotSent sent: _core.ReportSnapshotSent(sent.Member, sent.Success); break;
                case CoreCommand.SnapshotInstalled when _installing is { } installed:
                    _installing = null;
                    _core.Advance(installed);
                    break;
                case CoreCommand.Unreachable lost: _core.ReportUnreachable(lost.Member); break;
                case CoreCommand.TransferLeadership transfer: HandOver(transfer.Target, transfer.Reason); break;
                case CoreCommand.Describe describe: describe.Answer.TrySetResult(_core.Status()); break;
            }
        }
    }

    /// <summary>
    /// Keeps the end of the log for followers that are a little behind, and what a responsive follower still lacks, as far as the
    /// write-ahead log has them. Their payloads are on disk, so their size does not matter. Entries are dropped in groups, so that the
    /// rest of the list is seldom moved.
    /// </summary>
    private void Trim()
    {
        if (_released >= _core.FirstIndex) _core.Compact(_released);
        ulong keep = _options.CatchUpEntriesFor(_applier.StateBytes);
        if (_applied < _core.FirstIndex + keep + (keep / 4)) return;
        bool tooLong = _applied > _core.FirstIndex + (keep * SlowFollowerFactor);
        _core.Compact(tooLong ? _applied - keep : Math.Min(_applied - keep, _core.SlowestMatch()));
    }

    private void TakeMessages()
    {
        for (int i = 0; i < MaxMessagesAtOnce; i++)
        {
            if (!_inbox.TryTake(out Message? message)) return;
            if (!_isDeaf) _core.Step(message);
        }

        _inbox.Wake();
    }

    private void TakeProposals()
    {
        while (_inbox.TryTake(out PendingProposal? pending)) Propose(pending);
    }

    private void Propose(PendingProposal pending)
    {
        if (pending.Task.IsCompleted) return;
        if (IsAside)
        {
            _pending.Fail(pending, Failures.NoLeader());
            return;
        }

        ProposeOutcome outcome = pending.Change is { } change ? _core.ProposeConfChange(change) : _core.Propose(pending.Data);
        switch (outcome)
        {
            case ProposeOutcome.Accepted:
                pending.SentTerm = _core.Term;
                pending.SentTo = _core.Leader;
                break;
            case ProposeOutcome.Overloaded: _pending.Fail(pending, Failures.TooManyRequests()); break;
            case ProposeOutcome.ConfChangeRefused: _pending.Fail(pending, Failures.ChangeInProgress()); break;
            default: _leaderless.Enqueue(pending); break;
        }
    }

    private void RetryLeaderless()
    {
        for (int count = _leaderless.Count; count > 0; count--) Propose(_leaderless.Dequeue());
    }

    private void FailLeaderless()
    {
        if (_leaderless.Count > 0 && _leadership.Now.HasLeader) RetryLeaderless();
        while (_leaderless.TryPeek(out PendingProposal? oldest))
        {
            bool isLate = _options.Time.GetElapsedTime(oldest.StartedAt) >= _options.LeaderTimeout;
            if (!isLate && !oldest.Task.IsCompleted) return;
            _leaderless.Dequeue();
            _pending.Fail(oldest, Failures.NoLeader());
        }
    }

    /// <summary>Asks for the next read round, if one is due.</summary>
    private void TakeReads()
    {
        ulong number = _reads.NextRound();
        if (number != 0 && (IsAside || !_core.ReadIndex(number))) _reads.Postpone(number);
    }
}
