using MiniKube.Machinery.Raft;

namespace MiniKube.Raft.Tests.Scenarios;

/// <summary>Whom a member votes for, and which votes a candidate counts.</summary>
public sealed class VotingTests
{
    [Theory]
    [InlineData(12, 3, true)]
    [InlineData(11, 3, false)]
    [InlineData(11, 4, true)]
    [InlineData(13, 2, false)]
    public void A_vote_needs_a_log_that_is_at_least_as_complete(int index, int logTerm, bool granted)
    {
        RaftNode node = Member.Start(terms: [2, 3]);
        Message answer = Assert.Single(node.Receive(Request(MessageType.Vote, 6) with { Index = (ulong)index, LogTerm = (ulong)logTerm }));
        Assert.Equal((granted, granted ? 2ul : 0), (!answer.Reject, node.Status().Vote));
    }

    [Theory]
    [InlineData(2, true)]
    [InlineData(3, false)]
    public void A_vote_from_before_a_restart_is_repeated_only_for_the_same_candidate(int vote, bool granted) =>
        Assert.Equal(granted, !Assert.Single(Member.Start(vote: (ulong)vote).Receive(Request(MessageType.Vote, 5))).Reject);

    [Theory]
    [InlineData(MessageType.Vote)]
    [InlineData(MessageType.PreVote)]
    public void A_member_that_knows_the_leader_of_a_term_does_not_vote_in_it(MessageType type)
    {
        RaftNode node = Member.Start();
        node.Receive(Heartbeat(5));
        Assert.True(Assert.Single(node.Receive(Request(type, 5))).Reject);
    }

    [Fact]
    public void A_granted_pre_vote_changes_neither_term_nor_vote()
    {
        RaftNode node = Member.Start(vote: 3);
        Message answer = Assert.Single(node.Receive(Request(MessageType.PreVote, 6)));
        Assert.Equal((MessageType.PreVoteResponse, 6ul, false), (answer.Type, answer.Term, answer.Reject));
        Assert.Equal((5ul, 3ul), (node.Term, node.Status().Vote));
    }

    [Theory]
    [InlineData(4, 9)]
    [InlineData(6, 0)]
    public void A_refused_pre_vote_names_the_term_of_the_voter(int term, int logTerm)
    {
        Message request = Request(MessageType.PreVote, (ulong)term) with { LogTerm = (ulong)logTerm };
        Message answer = Assert.Single(Member.Start().Receive(request));
        Assert.Equal((MessageType.PreVoteResponse, 5ul, true), (answer.Type, answer.Term, answer.Reject));
    }

    [Theory]
    [InlineData(9, false)]
    [InlineData(10, true)]
    public void A_follower_votes_again_after_an_election_timeout_of_silence(int ticks, bool votes)
    {
        RaftNode node = Member.Start();
        node.ExtraElectionTicks = 100;
        node.Receive(Heartbeat(5));
        node.Tick(ticks);
        Assert.Equal(votes, node.Receive(Request(MessageType.Vote, 6)).Exists(m => !m.Reject));
    }

    [Fact]
    public void With_lease_reads_a_broken_connection_does_not_free_a_vote()
    {
        RaftNode node = Member.Start(c => c with { ReadMode = ReadMode.Lease });
        node.Receive(Heartbeat(5));
        node.ReportUnreachable(3);
        Assert.Empty(node.Receive(Request(MessageType.Vote, 6)));
        Assert.Empty(node.Tick(9));
    }

    [Fact]
    public void A_follower_stays_with_a_leader_that_it_hears_again()
    {
        RaftNode node = Member.Start();
        node.Receive(Heartbeat(5));
        node.ReportUnreachable(3);
        node.Receive(Heartbeat(5));
        node.ReportUnreachable(2);
        Assert.Empty(node.Receive(Request(MessageType.Vote, 6)));
    }

    [Fact]
    public void A_late_pre_vote_is_not_counted_as_a_vote()
    {
        RaftNode node = Candidate();
        node.Receive(Answer(MessageType.PreVoteResponse, 3, 6));
        Assert.Equal(RaftRole.Candidate, node.Role);
    }

    [Fact]
    public void Votes_of_an_earlier_campaign_are_not_counted()
    {
        RaftNode node = Member.Start(c => c with { PreVote = false }, new ConfState { Voters = [1, 2, 3, 4, 5] });
        node.Campaign();
        node.Receive(Answer(MessageType.VoteResponse, 2, 6));
        node.Campaign();
        node.Receive(Answer(MessageType.VoteResponse, 3, 7));
        Assert.Equal(RaftRole.Candidate, node.Role);
    }

    [Fact]
    public void A_refusal_does_not_block_the_next_round_of_pre_votes()
    {
        RaftNode node = Member.Start();
        node.Campaign();
        node.Receive(Answer(MessageType.PreVoteResponse, 2, 5) with { Reject = true });
        node.Campaign();
        node.Receive(Answer(MessageType.PreVoteResponse, 2, 6));
        Assert.Equal(RaftRole.Candidate, node.Role);
    }

    [Fact]
    public void The_own_vote_of_an_earlier_term_is_not_counted_when_its_write_finishes()
    {
        RaftNode node = Member.Start(c => c with { PreVote = false });
        node.Campaign();
        Ready first = node.Ready();
        node.Campaign();
        Ready second = node.Ready();
        node.Step(Answer(MessageType.VoteResponse, 2, 7));
        node.Advance(first);
        Assert.Equal(RaftRole.Candidate, node.Role);
        node.Advance(second);
        Assert.Equal(RaftRole.Leader, node.Role);
    }

    [Fact]
    public void A_candidate_gives_up_when_a_majority_refuses()
    {
        RaftNode node = Candidate();
        node.Receive(Answer(MessageType.VoteResponse, 2, 6) with { Reject = true });
        Assert.Equal(RaftRole.Candidate, node.Role);
        node.Receive(Answer(MessageType.VoteResponse, 3, 6) with { Reject = true });
        Assert.Equal((RaftRole.Follower, 1ul), (node.Role, node.Status().Vote));
    }

    [Theory]
    [InlineData(2, 3, false)]
    [InlineData(4, 5, false)]
    [InlineData(2, 4, true)]
    public void A_joint_configuration_elects_only_with_both_majorities(int one, int other, bool elected)
    {
        RaftNode node = Member.Start(c => c with { PreVote = false }, new ConfState { Voters = [1, 2, 3], VotersOutgoing = [1, 4, 5] });
        node.Campaign();
        node.Receive(Answer(MessageType.VoteResponse, (ulong)one, 6));
        node.Receive(Answer(MessageType.VoteResponse, (ulong)other, 6));
        Assert.Equal(elected ? RaftRole.Leader : RaftRole.Candidate, node.Role);
    }

    [Theory]
    [InlineData(6)]
    [InlineData(7)]
    public void A_candidate_follows_a_leader(int term)
    {
        RaftNode node = Candidate();
        node.Receive(Heartbeat((ulong)term));
        Assert.Equal((RaftRole.Follower, 3ul, (ulong)term), (node.Role, node.Leader, node.Term));
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void An_outdated_leader_is_told_the_term(bool preVote, bool checkQuorum)
    {
        RaftNode node = Member.Start(c => c with { PreVote = preVote, CheckQuorum = checkQuorum });
        Message answer = Assert.Single(node.Receive(Heartbeat(4)));
        Assert.Equal((MessageType.AppendResponse, 5ul, 0ul), (answer.Type, answer.Term, node.Leader));
    }

    [Fact]
    public void A_leader_steps_down_when_it_learns_of_a_later_term()
    {
        RaftNode node = Member.Start().Elected();
        node.Receive(Answer(MessageType.AppendResponse, 2, 7));
        Assert.Equal((RaftRole.Follower, 0ul, 7ul), (node.Role, node.Leader, node.Term));
    }

    [Fact]
    public void An_ordinary_campaign_does_not_depose_a_live_leader()
    {
        var group = new Group(3);
        group.Elect(1);
        group[3].Campaign();
        group.Settle();
        Assert.Equal(1ul, group.Leader);
    }

    private static RaftNode Candidate()
    {
        RaftNode node = Member.Start();
        node.Campaign();
        node.Receive(Answer(MessageType.PreVoteResponse, 2, 6));
        return node;
    }

    private static Message Request(MessageType type, ulong term) => new() { Type = type, From = 2, Term = term, Index = 20, LogTerm = 4 };

    private static Message Answer(MessageType type, ulong from, ulong term) => new() { Type = type, From = from, Term = term };

    private static Message Heartbeat(ulong term) => new() { Type = MessageType.Heartbeat, From = 3, Term = term };
}
