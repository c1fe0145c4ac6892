namespace MiniKube.Machinery.Raft;

/// <summary>Elections.</summary>
public sealed partial class RaftNode
{
    private const ulong TransferContext = 1;

    /// <summary>Two pre-votes and two votes. Later ones get the whole timeout, in case they failed because they need that long.</summary>
    private const int ShortCampaigns = 4;

    private bool _leaderUnreachable;

    /// <summary>After the connection to the leader broke, this many more campaigns are repeated early if their votes are split.</summary>
    private int _shortCampaigns;

    private enum CampaignKind
    {
        PreVote,
        Election,
        Transfer,
    }

    /// <summary>
    /// The leader was heard from within the election timeout, so this member does not vote for others, unless leadership is being handed
    /// over.
    /// </summary>
    private bool InLeaderLease => _config.CheckQuorum && Leader != 0 && !_leaderUnreachable && _electionElapsed < _config.ElectionTicks;

    private LeaderCause CampaignCause => _tracker.IsOnlyVoter(Id)
        ? new LeaderCause(LeaderCauseKind.OnlyVoter, 0)
        : new LeaderCause(_leaderUnreachable ? LeaderCauseKind.Unreachable : LeaderCauseKind.Silence, Leader);

    /// <summary>
    /// Whether this member is a voter. A removed member may also be elected: the others may not know yet that the removal is committed, and
    /// may need its vote, which it cannot give because its log is longer. So it must be able to win, tell them, and retire.
    /// </summary>
    private bool IsElectable =>
        _tracker.IsVoter(Id) || (!_tracker.Configuration.Voters.IsEmpty && _tracker.Find(Id) is null);

    /// <summary>
    /// Whether this member may stand for election: it is not installing a snapshot, and has applied all committed membership changes.
    /// </summary>
    private bool CanCampaign =>
        Role != RaftRole.Leader && IsElectable && !_log.HasUnsavedSnapshot
        && !_log.HasConfChange(_log.HandedToApply, _log.Committed);

    /// <summary>
    /// The connection to the leader broke, which happens at once if its process ends. The member waits only a few more ticks for a message.
    /// If the leader is alive, the members that hear from it refuse the pre-vote. With lease reads nobody may stand early, because the
    /// leader relies on the whole election timeout.
    /// </summary>
    private void ShortenElectionTimeout()
    {
        if (_config.ReadMode == ReadMode.Lease || !_config.PreVote) return;
        _leaderUnreachable = true;
        _shortCampaigns = ShortCampaigns;
        TimeOutSoon(minTicks: 1);
    }

    private void TimeOutSoon(int minTicks) =>
        _electionElapsed = Math.Max(_electionElapsed, _electionTimeout - minTicks - _config.Random.Next(_config.ElectionTicks / 3 + 1));

    /// <summary>The only voter does not have to wait for a leader.</summary>
    private void SkipElectionTimeoutIfAlone()
    {
        if (Role == RaftRole.Follower && Leader == 0 && _tracker.IsOnlyVoter(Id))
            _electionElapsed = Math.Max(_electionElapsed, _electionTimeout - 1);
    }

    /// <summary>
    /// Stands for election at once if this member is the only voter and nothing prevents it. Otherwise it waits for the timeout, like all
    /// members.
    /// </summary>
    public void CampaignIfAlone()
    {
        if (Role != RaftRole.Follower || Leader != 0 || !_tracker.IsOnlyVoter(Id) || !CanCampaign) return;
        Cause = CampaignCause;
        Campaign();
    }

    /// <summary>Stands for election as if the timeout had passed.</summary>
    public void Campaign()
    {
        if (CanCampaign) Campaign(_config.PreVote ? CampaignKind.PreVote : CampaignKind.Election);
    }

    private void TickElection()
    {
        _electionElapsed++;
        if (_electionElapsed < _electionTimeout + ExtraElectionTicks || !IsElectable) return;
        _electionElapsed = 0;
        if (CanCampaign) Cause = CampaignCause;
        Campaign();
    }

    private void Campaign(CampaignKind kind)
    {
        if (kind == CampaignKind.PreVote) BecomePreCandidate();
        else BecomeCandidate();
        if (_shortCampaigns > 0)
        {
            _shortCampaigns--;
            TimeOutSoon(minTicks: 2);
        }

        if (kind == CampaignKind.PreVote && _tracker.IsVoter(Id)) _tracker.RecordVote(Id, true);
        if (_tracker.CountVotes() == VoteResult.Won)
        {
            WinVote();
            return;
        }

        foreach (Progress member in _tracker.Members)
        {
            if (member.Id == Id || member.IsLearner) continue;
            Send(new Message
            {
                Type = kind == CampaignKind.PreVote ? MessageType.PreVote : MessageType.Vote,
                From = Id,
                To = member.Id,
                Term = kind == CampaignKind.PreVote ? Term + 1 : Term,
                Index = _log.LastIndex,
                LogTerm = _log.LastTerm,
                Context = kind == CampaignKind.Transfer ? TransferContext : 0,
            });
        }
    }

    private void BecomePreCandidate()
    {
        _tracker.ResetVotes();
        _electionTimeout = _config.ElectionTicks + _config.Random.Next(_config.ElectionTicks);
        _electionElapsed = 0;
        Leader = 0;
        Role = RaftRole.PreCandidate;
    }

    /// <summary>A candidate's own vote counts only once it is on disk, which <see cref="Advance"/> reports.</summary>
    private void BecomeCandidate()
    {
        Reset(Term + 1);
        Role = RaftRole.Candidate;
        _vote = Id;
        _votedForSelf = true;
    }

    private void AnswerVoteRequest(Message message)
    {
        bool pre = message.Type == MessageType.PreVote;
        bool free = _vote == message.From || (_vote == 0 && Leader == 0) || (pre && message.Term > Term);
        bool grant = free && _log.IsUpToDate(message.Index, message.LogTerm);
        if (grant && !pre)
        {
            _electionElapsed = 0;
            _vote = message.From;
        }

        SendAfterPersist(new Message
        {
            Type = pre ? MessageType.PreVoteResponse : MessageType.VoteResponse,
            From = Id,
            To = message.From,
            Term = grant ? message.Term : Term,
            Reject = !grant,
        });
    }

    private void TakeVote(Message message)
    {
        bool expected = (Role == RaftRole.PreCandidate && message.Type == MessageType.PreVoteResponse)
            || (Role == RaftRole.Candidate && message.Type == MessageType.VoteResponse);
        if (!expected) return;
        _tracker.RecordVote(message.From, !message.Reject);
        CountVotes();
    }

    private void CountVotes()
    {
        switch (_tracker.CountVotes())
        {
            case VoteResult.Won: WinVote(); break;
            case VoteResult.Lost: BecomeFollower(Term, 0); break;
            default: break;
        }
    }

    /// <summary>A candidate waits for its own vote even if the others are a quorum. If its term were not on disk, it could lead the same
    /// term again after a power loss, with other entries.</summary>
    private void WinVote()
    {
        if (Role == RaftRole.PreCandidate) Campaign(CampaignKind.Election);
        else if (_tracker.HasVoted(Id)) BecomeLeader();
    }
}
