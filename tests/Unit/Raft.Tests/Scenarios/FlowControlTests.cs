using MiniKube.Machinery.Raft;

namespace MiniKube.Raft.Tests.Scenarios;

/// <summary>
/// How much the leader of term 6 sends. A message holds two proposals, and a follower's window holds two such messages. "11+2" is an
/// append of two entries after index 11.
/// </summary>
public sealed class FlowControlTests
{
    private const int EntrySize = Entry.Overhead + 1;
    private static readonly Message Rejection = new() { Type = MessageType.AppendResponse, From = 2, Term = 6, Reject = true };
    private readonly RaftNode _leader =
        Member.Start(c => c with { MaxMessageBytes = 2 * EntrySize, MaxInflightBytes = 4 * EntrySize }).Elected();

    [Fact]
    public void The_leader_fills_the_window_and_refills_what_is_acknowledged()
    {
        _leader.Acknowledge(2, 11);
        Assert.Equal("11+2 13+2", Appends(2, _leader.ProposeMany(10)));
        Assert.Equal("15+2", Appends(2, _leader.Acknowledge(2, 13)));
    }

    [Fact]
    public void A_slow_follower_gets_more_although_its_acknowledgement_commits_nothing()
    {
        _leader.Acknowledge(2, 11);
        _leader.Acknowledge(3, 11);
        _leader.ProposeMany(10);
        _leader.Acknowledge(2, 15);
        Assert.Equal("15+2", Appends(3, _leader.Acknowledge(3, 13)));
    }

    [Fact]
    public void A_full_window_is_probed_without_entries()
    {
        _leader.Acknowledge(2, 11);
        _leader.ProposeMany(10);
        Assert.Equal("15+0", Appends(2, _leader.AnswerHeartbeat(2)));
    }

    [Fact]
    public void An_unanswered_probe_is_repeated_only_after_a_heartbeat_and_with_the_new_entries()
    {
        Assert.Empty(_leader.ProposeMany(1));
        Assert.Equal("10+2", Appends(3, _leader.AnswerHeartbeat(3)));
    }

    [Fact]
    public void A_follower_that_has_everything_is_told_the_commit_index_once()
    {
        _leader.Acknowledge(2, 11);
        _leader.ProposeMany(1);
        Message told = Assert.Single(_leader.Acknowledge(2, 12));
        Assert.Equal((MessageType.Commit, 12ul), (told.Type, told.Commit));
        Assert.Empty(_leader.Acknowledge(2, 12));
        Assert.Empty(_leader.AnswerHeartbeat(2));
    }

    [Fact]
    public void After_a_lost_append_the_leader_sends_one_message_until_it_is_acknowledged()
    {
        _leader.Acknowledge(2, 11);
        _leader.ProposeMany(10);
        Message rejection = Rejection with { Index = 13, RejectHint = 11, LogTerm = 6 };
        Assert.Equal("11+2", Appends(2, _leader.Receive(rejection)));
        Assert.Empty(_leader.Receive(rejection));
        Assert.Equal("13+2 15+2", Appends(2, _leader.Acknowledge(2, 13)));
    }

    [Fact]
    public void A_late_rejection_does_not_interrupt_replication()
    {
        _leader.Acknowledge(2, 11);
        Assert.Empty(_leader.Receive(Rejection with { Index = 10, RejectHint = 9 }));
        Assert.Equal("11+2 13+2", Appends(2, _leader.ProposeMany(10)));
    }

    [Theory]
    [InlineData(11, "11+2 13+2")]
    [InlineData(10, "11+2")]
    public void After_a_broken_connection_only_the_answer_to_the_probe_reopens_the_window(int acknowledged, string appends)
    {
        _leader.Acknowledge(2, 11);
        _leader.ReportUnreachable(2);
        Assert.Equal("11+0", Appends(2, _leader.AnswerHeartbeat(2)));
        _leader.Acknowledge(2, (ulong)acknowledged);
        Assert.Equal(appends, Appends(2, _leader.ProposeMany(10)));
    }

    [Fact]
    public void A_commit_makes_room_for_as_many_bytes_as_it_commits()
    {
        RaftNode leader = Member.Start(c => c with { MaxUncommittedBytes = 3 }).Elected();
        leader.ProposeMany(3);
        for (ulong index = 12; index <= 14; index++)
        {
            leader.Acknowledge(2, index);
            leader.ProposeMany(1);
            Assert.Equal(ProposeOutcome.Overloaded, leader.Propose("x"u8.ToArray()));
        }
    }

    [Fact]
    public void The_open_rounds_of_an_earlier_term_do_not_block_a_leader_that_is_elected_again()
    {
        RaftNode node = Member.Start(c => c with { MaxOpenRounds = 1 }).Elected();
        node.Tick(10);
        node.Campaign();
        node.Receive(new Message { Type = MessageType.PreVoteResponse, From = 2, Term = 7 });
        Assert.Equal("11+1", Appends(2, node.Receive(new Message { Type = MessageType.VoteResponse, From = 2, Term = 7 })));
    }

    [Fact]
    public void Committed_entries_wait_while_too_many_bytes_are_being_applied()
    {
        RaftNode node = Member.Start(
            c => c with { MaxCommittedBytesPerReady = EntrySize, MaxApplyingBytes = 2 * EntrySize }, terms: [5, 5, 5, 5]);
        node.Step(new Message { Type = MessageType.Heartbeat, From = 2, Term = 5, Commit = 14 });
        Assert.Equal((1, 1, 0), (Next(), Next(), Next()));
        node.ReportApplied(11);
        Assert.Equal((1, 0), (Next(), Next()));

        int Next() => node.Ready().Committed.Length;
    }

    private static string Appends(ulong to, List<Message> sent) =>
        string.Join(' ', sent.Where(m => m.To == to && m.Type == MessageType.Append).Select(m => $"{m.Index}+{m.Entries.Length}"));
}
