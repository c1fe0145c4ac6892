using MiniKube.Machinery.Raft;

namespace MiniKube.Raft.Tests.Scenarios;

/// <summary>What the leader of term 6 commits, accepts and hands over.</summary>
public sealed class LeadingTests
{
    private static readonly ConfChange AddLearner = ConfChange.Single(ConfChangeType.AddLearner, 4);

    [Fact]
    public void A_majority_does_not_commit_an_entry_of_an_earlier_term()
    {
        RaftNode leader = Member.Start(terms: [5]).Elected();
        leader.Acknowledge(2, 11);
        leader.Acknowledge(3, 11);
        Assert.Equal(10ul, leader.Committed);
        leader.Acknowledge(2, 12);
        Assert.Equal(12ul, leader.Committed);
    }

    [Fact]
    public void An_acknowledgement_beyond_the_log_is_not_counted()
    {
        RaftNode leader = Member.Start().Elected();
        leader.Acknowledge(2, 50);
        Assert.Equal(10ul, leader.Committed);
    }

    [Fact]
    public void A_late_acknowledgement_does_not_lower_the_match()
    {
        RaftNode leader = Member.Start().Elected();
        leader.Acknowledge(2, 11);
        leader.Acknowledge(2, 10);
        Assert.Equal(11ul, leader.Status().Progress[1].Match);
    }

    [Fact]
    public void A_follower_is_told_to_commit_only_what_it_has_acknowledged()
    {
        RaftNode leader = Member.Start(terms: [5]).Elected();
        leader.Acknowledge(3, 11);
        List<Message> sent = [.. leader.Acknowledge(2, 12), .. leader.Tick(1)];
        Assert.Equal([11ul], sent.Where(m => m.To == 3 && m.Type != MessageType.Append).Select(m => m.Commit).Distinct());
    }

    [Fact]
    public void A_rejection_skips_the_entries_that_cannot_match()
    {
        RaftNode leader = Member.Start(terms: [2, 4, 4, 4]).Elected();
        var rejection = new Message { Type = MessageType.AppendResponse, From = 2, Term = 6, Index = 14, Reject = true };
        Message probe = Assert.Single(leader.Receive(rejection with { RejectHint = 13, LogTerm = 3 }));
        Assert.Equal((11ul, 2ul, 4), (probe.Index, probe.LogTerm, probe.Entries.Length));
    }

    [Fact]
    public void A_member_behind_the_log_makes_the_host_take_a_snapshot()
    {
        RaftNode leader = Member.Start().Elected();
        leader.Acknowledge(2, 11);
        leader.Compact(11);

        leader.Step(new Message { Type = MessageType.HeartbeatResponse, From = 3, Term = 6 });

        Assert.True(leader.HasReady);
        Ready ready = leader.Ready();
        Assert.Equal((true, 0), (ready.SnapshotWanted, ready.Messages.Count));
        leader.ReportSnapshotStored(new SnapshotPoint(11, 6, Member.Three));
        Assert.Equal(11ul, Assert.Single(leader.Flush()).Snapshot?.Index);
    }

    [Fact]
    public void A_new_leader_changes_no_members_before_it_has_applied_its_log()
    {
        RaftNode leader = Member.Start(terms: [5]).Elected();
        Assert.Equal(ProposeOutcome.ConfChangeRefused, leader.ProposeConfChange(AddLearner));
        leader.Acknowledge(2, 12);
        Assert.Equal(ProposeOutcome.Accepted, leader.ProposeConfChange(AddLearner));
    }

    [Fact]
    public void A_removed_leader_refuses_proposals_and_stays_until_the_others_know()
    {
        RaftNode leader = Member.Start().Elected();
        leader.ProposeConfChange(ConfChange.Single(ConfChangeType.Remove, 1));
        leader.Flush();
        ulong beat = leader.Acknowledge(2, 12).Last(m => m.Type == MessageType.Heartbeat).Context;
        Assert.Equal(ProposeOutcome.NoLeader, leader.Propose("x"u8.ToArray()));

        Echo(beat - 1);
        Assert.Equal(RaftRole.Leader, leader.Role);
        Echo(beat);
        Assert.Equal((RaftRole.Follower, LeaderCauseKind.Removed), (leader.Role, leader.Cause.Kind));

        void Echo(ulong context)
        {
            for (ulong id = 2; id <= 3; id++)
                leader.Receive(new Message { Type = MessageType.HeartbeatResponse, From = id, Term = 6, Context = context });
        }
    }

    [Fact]
    public void Removing_a_silent_member_commits_what_waited_for_it()
    {
        RaftNode leader = Member.Start(members: new ConfState { Voters = [1, 2] }).Elected();
        leader.ProposeConfChange(ConfChange.Single(ConfChangeType.Remove, 2));
        leader.Propose("x"u8.ToArray());
        leader.Flush();
        leader.Acknowledge(2, 12);
        Assert.Equal(13ul, leader.Committed);
    }

    [Fact]
    public void Removing_a_silent_member_answers_the_reads_that_waited_for_it()
    {
        RaftNode leader = Member.Start(members: new ConfState { Voters = [1, 2] }).Elected();
        leader.Acknowledge(2, 11);
        leader.ProposeConfChange(ConfChange.Single(ConfChangeType.Remove, 2));
        leader.ReadIndex(7);
        leader.Flush();
        leader.Step(new Message { Type = MessageType.AppendResponse, From = 2, Term = 6, Index = 12 });
        Assert.Equal(new ReadState(7, 11), Assert.Single(leader.Ready().ReadStates));
    }

    [Fact]
    public void A_forwarded_change_of_members_that_is_malformed_does_not_enter_the_log()
    {
        RaftNode leader = Member.Start().Elected();
        Entry[] entries = [new(0, 0, EntryType.ConfChange, new byte[] { 0xff }), new(0, 0, EntryType.Normal, "x"u8.ToArray())];
        leader.Step(new Message { Type = MessageType.Propose, From = 2, LogTerm = 6, Entries = entries });
        Assert.Equal(EntryType.Normal, Assert.Single(leader.Ready().Entries.ToArray()).Type);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    [InlineData(9)]
    public void Leadership_is_handed_only_to_another_voter(int target)
    {
        RaftNode leader = Member.Start(members: Member.Three with { Learners = [4] }).Elected();
        leader.TransferLeadership((ulong)target);
        Assert.Equal(ProposeOutcome.Accepted, leader.Propose("x"u8.ToArray()));
    }

    [Fact]
    public void The_successor_is_asked_to_campaign_when_it_has_the_whole_log()
    {
        RaftNode leader = Member.Start(terms: [5]).Elected();
        leader.TransferLeadership(3);
        Assert.DoesNotContain([.. leader.Acknowledge(3, 11), .. leader.Acknowledge(2, 12)], m => m.Type == MessageType.TimeoutNow);
        Assert.Contains(leader.Acknowledge(3, 12), m => m is { Type: MessageType.TimeoutNow, To: 3 });
    }

    [Theory]
    [InlineData(3, ProposeOutcome.Accepted)]
    [InlineData(2, ProposeOutcome.Transferring)]
    public void A_transfer_ends_when_its_target_is_removed(int removed, ProposeOutcome outcome)
    {
        RaftNode leader = Member.Start().Elected();
        leader.ProposeConfChange(ConfChange.Single(ConfChangeType.Remove, (ulong)removed));
        leader.Flush();
        leader.TransferLeadership(3);
        leader.Acknowledge(2, 12);
        Assert.Equal(outcome, leader.Propose("x"u8.ToArray()));
    }

    [Fact]
    public void A_follower_can_ask_for_the_leadership()
    {
        var group = new Group(3);
        group.Elect(1);
        group[2].TransferLeadership(2);
        group.Settle();
        Assert.Equal(2ul, group.Leader);
    }

    [Fact]
    public void Proposals_that_wait_to_be_forwarded_are_not_sent_to_the_leader_of_a_later_term()
    {
        RaftNode node = Member.Start();
        node.Receive(new Message { Type = MessageType.Heartbeat, From = 2, Term = 5 });
        node.Propose("x"u8.ToArray());
        Assert.DoesNotContain(node.Receive(new Message { Type = MessageType.Heartbeat, From = 3, Term = 6 }),
            m => m.Type == MessageType.Propose);
    }
}
