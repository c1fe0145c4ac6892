using MiniKube.Machinery.Raft;

namespace MiniKube.Raft.Tests.Scenarios;

/// <summary>
/// The leader of term 6 has committed entry 13, stored a snapshot at 12 and dropped entry 11. Member 3 has not answered yet.
/// </summary>
public sealed class SendingSnapshotTests
{
    private readonly RaftNode _leader = Member.Start().Elected();

    public SendingSnapshotTests()
    {
        _leader.ProposeMany(2);
        _leader.Acknowledge(2, 13);
        _leader.ReportSnapshotStored(new SnapshotPoint(12, 6, Member.Three));
        _leader.Compact(11);
        _leader.Flush();
    }

    [Fact]
    public void Nothing_is_sent_to_a_member_while_it_receives_a_snapshot()
    {
        Assert.Equal(12ul, Assert.Single(_leader.AnswerHeartbeat(3)).Snapshot?.Index);
        Assert.DoesNotContain([.. _leader.AnswerHeartbeat(3), .. _leader.ProposeMany(1)], m => m.To == 3);
    }

    [Theory]
    [InlineData(true, MessageType.Append)]
    [InlineData(false, MessageType.Snapshot)]
    public void After_a_transfer_the_leader_waits_for_the_member_and_repeats_only_a_failed_snapshot(bool arrived, MessageType next)
    {
        _leader.AnswerHeartbeat(3);
        _leader.ReportSnapshotSent(3, arrived);
        Assert.DoesNotContain(_leader.ProposeMany(1), m => m.To == 3);
        Assert.Equal(next, Assert.Single(_leader.AnswerHeartbeat(3)).Type);
    }

    [Fact]
    public void Replication_resumes_when_the_member_acknowledges_the_snapshot()
    {
        _leader.AnswerHeartbeat(3);
        Assert.Equal(12ul, Assert.Single(_leader.Acknowledge(3, 12), m => m.Type == MessageType.Append).Index);
        Assert.Equal(13ul, Assert.Single(_leader.ProposeMany(1), m => m.To == 3).Index);
    }

    [Theory]
    [InlineData(true, 13)]
    [InlineData(false, 14)]
    public void The_entries_after_the_snapshot_are_kept_only_for_a_member_that_answers(bool answers, int firstIndex)
    {
        if (answers) _leader.AnswerHeartbeat(3);
        _leader.Compact(13);
        Assert.Equal((ulong)firstIndex, _leader.FirstIndex);
    }

    [Fact]
    public void A_member_counts_as_the_slowest_only_when_it_is_back_in_the_log()
    {
        Assert.Equal(13ul, _leader.SlowestMatch());
        _leader.AnswerHeartbeat(3);
        Assert.Equal(13ul, _leader.SlowestMatch());
        _leader.Acknowledge(3, 12);
        Assert.Equal(12ul, _leader.SlowestMatch());
    }
}
