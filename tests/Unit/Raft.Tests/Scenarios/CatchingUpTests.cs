using System.Text;
using MiniKube.Machinery.Raft;

namespace MiniKube.Raft.Tests.Scenarios;

/// <summary>A follower whose log has a snapshot at index 10, and entries 11 to 13 of the terms 2, 2 and 4.</summary>
public sealed class CatchingUpTests
{
    private static readonly Message Append = new() { Type = MessageType.Append, From = 2, Term = 5 };
    private readonly RaftNode _node = Member.Start(terms: [2, 2, 4]);

    [Fact]
    public void Only_entries_that_match_the_leader_are_committed()
    {
        Message answer = Assert.Single(_node.Receive(Append with { Index = 11, LogTerm = 2, Commit = 13 }));
        Assert.Equal((11ul, 11ul), (answer.Index, _node.Committed));
    }

    [Fact]
    public void A_repeated_append_does_not_shorten_the_log()
    {
        _node.Receive(Append with { Index = 10, LogTerm = 1, Entries = Member.Entries(11, 2) });
        Assert.Equal(13ul, _node.LastIndex);
    }

    [Fact]
    public void An_append_from_before_the_snapshot_is_answered_with_the_commit_index()
    {
        Message answer = Assert.Single(_node.Receive(Append with { Index = 3, LogTerm = 1, Entries = Member.Entries(4, 1) }));
        Assert.Equal((10ul, false), (answer.Index, answer.Reject));
    }

    [Theory]
    [InlineData(13, 3, 12, 2)]
    [InlineData(12, 5, 12, 2)]
    [InlineData(20, 5, 13, 4)]
    public void A_rejection_says_where_the_logs_can_agree(int index, int term, int hint, int hintTerm)
    {
        Message answer = Assert.Single(_node.Receive(Append with { Index = (ulong)index, LogTerm = (ulong)term }));
        Assert.Equal((true, (ulong)index, (ulong)hint, (ulong)hintTerm), (answer.Reject, answer.Index, answer.RejectHint, answer.LogTerm));
    }

    [Theory]
    [InlineData(8, 1, 10)]
    [InlineData(12, 2, 12)]
    public void A_snapshot_that_the_log_contains_drops_no_entries(int index, int term, int committed)
    {
        Message answer = Assert.Single(_node.Receive(Snapshot(new SnapshotPoint((ulong)index, (ulong)term, Member.Three))));
        Assert.Equal(((ulong)committed, (ulong)committed, 13ul), (answer.Index, _node.Committed, _node.LastIndex));
    }

    [Fact]
    public void Another_snapshot_replaces_the_log_and_the_configuration()
    {
        var members = new ConfState { Voters = [1, 2, 4] };
        Message answer = Assert.Single(_node.Receive(Snapshot(new SnapshotPoint(12, 3, members))));
        Assert.Equal((12ul, 12ul, 12ul, members), (answer.Index, _node.LastIndex, _node.Applied, _node.Configuration));
        Assert.Equal(12ul, _node.Status().Stable);
    }

    [Fact]
    public void A_member_neither_campaigns_nor_applies_until_the_latest_snapshot_is_installed()
    {
        _node.Step(Snapshot(new SnapshotPoint(20, 5, Member.Three)));
        Ready first = _node.Ready();
        _node.Step(Snapshot(new SnapshotPoint(30, 5, Member.Three)));
        _node.Step(Append with { Index = 30, LogTerm = 5, Entries = Member.Entries(31, 5), Commit = 31 });
        Ready second = _node.Ready();
        _node.Advance(first);

        _node.Campaign();

        Assert.Equal((RaftRole.Follower, 0, 30ul), (_node.Role, _node.Ready().Committed.Length, second.Snapshot?.Index));
        _node.Advance(second);
        Assert.Equal(31ul, Assert.Single(_node.Ready().Committed.ToArray()).Index);
    }

    [Fact]
    public void A_member_does_not_campaign_before_it_has_applied_a_committed_change_of_members()
    {
        var change = new Entry(5, 14, EntryType.ConfChange, ConfChange.Single(ConfChangeType.AddVoter, 4).Encode());
        _node.Step(Append with { Index = 13, LogTerm = 4, Entries = new[] { change }, Commit = 14 });
        _node.Campaign();
        Assert.Equal(RaftRole.Follower, _node.Role);
        _node.Flush();
        _node.Campaign();
        Assert.Equal([2ul, 3, 4], _node.Flush().Select(m => m.To));
    }

    [Fact]
    public void Only_applied_entries_are_compacted()
    {
        _node.Receive(Append with { Index = 13, LogTerm = 4, Commit = 11 });
        _node.Compact(13);
        Assert.Equal(12ul, _node.FirstIndex);
    }

    [Theory]
    [InlineData(11, 2, "y", "yxx")]
    [InlineData(13, 4, "y", "xxy")]
    [InlineData(13, 3, "y", "xxx")]
    [InlineData(13, 4, "", "xxx")]
    [InlineData(10, 1, "y", "xxx")]
    [InlineData(14, 4, "y", "xxx")]
    public void A_copy_replaces_only_the_payload_of_the_same_entry(int index, int term, string copy, string applied)
    {
        _node.Replace(Member.Entries((ulong)index, (ulong)term), [Encoding.UTF8.GetBytes(copy)]);
        _node.Step(Append with { Index = 13, LogTerm = 4, Commit = 13 });
        Assert.Equal(applied, string.Concat(_node.Ready().Committed.ToArray().Select(e => (char)e.Data.Span[0])));
    }

    private static Message Snapshot(SnapshotPoint point) => new() { Type = MessageType.Snapshot, From = 2, Term = 5, Snapshot = point };
}
