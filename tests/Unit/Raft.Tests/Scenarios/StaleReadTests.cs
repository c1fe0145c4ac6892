using MiniKube.Machinery.Raft;

namespace MiniKube.Raft.Tests.Scenarios;

/// <summary>When a leader may answer a read. Member 2 asks, so the answer is a message.</summary>
public sealed class StaleReadTests
{
    private static readonly Message Read = new() { Type = MessageType.ReadIndex, From = 2, Context = 7 };

    [Fact]
    public void A_read_before_the_first_commit_sees_the_entries_of_earlier_terms_and_is_answered_once()
    {
        RaftNode leader = Member.Start(terms: [5]).Elected();
        Assert.Empty(Answers(leader.Receive(Read)));
        Assert.Empty(Answers(Echo(leader, leader.Tick(1))));
        Assert.Equal([12ul], Answers(Echo(leader, leader.Acknowledge(2, 12))));

        leader.Propose("x"u8.ToArray());
        leader.Flush();
        leader.Acknowledge(2, 13);
        Assert.Empty(Answers(Echo(leader, leader.Tick(1))));
    }

    [Fact]
    public void The_only_voter_answers_at_once()
    {
        RaftNode leader = Member.Start(members: new ConfState { Voters = [1], Learners = [2] }).Elected();
        Assert.Equal([11ul], Answers(leader.Receive(Read)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_leader_that_is_not_the_only_voter_asks_the_others(bool joint)
    {
        ConfState members = joint ? new() { Voters = [1], VotersOutgoing = [1, 2, 3] } : new() { Voters = [1, 2] };
        RaftNode leader = Member.Start(members: members).Elected();
        Echo(leader, leader.Tick(1));
        leader.Acknowledge(2, 11);
        List<Message> sent = leader.Receive(Read);
        Assert.Empty(Answers(sent));
        Assert.Equal([11ul], Answers(Echo(leader, sent)));
    }

    [Theory]
    [InlineData(8, 1)]
    [InlineData(9, 0)]
    public void A_lease_ends_one_tick_before_the_followers_may_vote(int ticks, int answers)
    {
        RaftNode leader = WithLease();
        leader.Tick(ticks);
        Assert.Equal(answers, Answers(leader.Receive(Read)).Count);
    }

    [Fact]
    public void A_lease_is_not_used_during_a_transfer()
    {
        RaftNode leader = WithLease();
        leader.TransferLeadership(2);
        Assert.Empty(Answers(leader.Receive(Read)));
    }

    [Fact]
    public void A_deposed_leader_does_not_answer()
    {
        RaftNode node = WithLease();
        Entry[] entries = Member.Entries(12, 7);
        node.Receive(new Message { Type = MessageType.Append, From = 3, Term = 7, Index = 11, LogTerm = 6, Entries = entries });
        node.Receive(new Message { Type = MessageType.Commit, From = 3, Term = 7, Commit = 12 });
        Assert.Empty(node.Receive(Read));
    }

    [Fact]
    public void Echoes_and_reads_of_an_earlier_term_are_forgotten()
    {
        RaftNode node = Member.Start().Elected();
        node.Acknowledge(2, 11);
        Echo(node, node.Tick(5));
        node.Receive(Read);
        node.Receive(new Message { Type = MessageType.Heartbeat, From = 3, Term = 7 });
        node.Receive(new Message { Type = MessageType.TimeoutNow, From = 3, Term = 7 });
        node.Receive(new Message { Type = MessageType.VoteResponse, From = 3, Term = 8 });
        node.Acknowledge(3, 12);

        node.Receive(Read);

        Assert.Empty(Answers(node.Receive(new Message { Type = MessageType.HeartbeatResponse, From = 3, Term = 8, Context = 1 })));
        Assert.Equal([12ul], Answers(Echo(node, node.Tick(8))));
    }

    private static RaftNode WithLease()
    {
        RaftNode leader = Member.Start(c => c with { ReadMode = ReadMode.Lease }).Elected();
        leader.Acknowledge(2, 11);
        Echo(leader, leader.Tick(1));
        return leader;
    }

    /// <summary>Member 2 answers the last heartbeat among the messages.</summary>
    private static List<Message> Echo(RaftNode leader, List<Message> sent)
    {
        ulong beat = sent.Last(m => m.Type == MessageType.Heartbeat).Context;
        return leader.Receive(new Message { Type = MessageType.HeartbeatResponse, From = 2, Term = leader.Term, Context = beat });
    }

    private static List<ulong> Answers(List<Message> sent) =>
        [.. sent.Where(m => m.Type == MessageType.ReadIndexResponse).Select(m => m.Index)];
}
