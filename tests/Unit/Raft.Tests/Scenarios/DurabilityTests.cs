using MiniKube.Machinery.Raft;

namespace MiniKube.Raft.Tests.Scenarios;

/// <summary>What the host is told to store and to sync.</summary>
public sealed class DurabilityTests
{
    private readonly RaftNode _node = Member.Start(terms: [5]);

    [Fact]
    public void A_vote_is_synced()
    {
        Ready ready = After(new Message { Type = MessageType.Vote, From = 2, Term = 5, Index = 11, LogTerm = 5 });
        Assert.Equal((new HardState(5, 2, 10), true), (ready.HardState, ready.MustSync));
    }

    [Fact]
    public void A_new_term_is_synced()
    {
        Ready ready = After(new Message { Type = MessageType.Heartbeat, From = 2, Term = 6 });
        Assert.Equal((new HardState(6, 0, 10), true), (ready.HardState, ready.MustSync));
    }

    [Fact]
    public void Entries_are_synced()
    {
        Entry[] entries = Member.Entries(12, 5);
        Ready ready = After(new Message { Type = MessageType.Append, From = 2, Term = 5, Index = 11, LogTerm = 5, Entries = entries });
        Assert.Equal(entries, ready.Entries.ToArray());
        Assert.Equal((null, true), (ready.HardState, ready.MustSync));
    }

    [Fact]
    public void A_snapshot_is_synced_and_handed_out_once()
    {
        var snapshot = new SnapshotPoint(20, 5, Member.Three);
        Ready ready = After(new Message { Type = MessageType.Snapshot, From = 2, Term = 5, Snapshot = snapshot });
        Assert.Equal((snapshot, true), (ready.Snapshot, ready.MustSync));
        Assert.False(_node.HasReady);
        Assert.Null(After(new Message { Type = MessageType.Heartbeat, From = 2, Term = 5 }).Snapshot);
    }

    [Fact]
    public void A_commit_index_is_stored_without_a_sync()
    {
        Ready ready = After(new Message { Type = MessageType.Commit, From = 2, Term = 5, Commit = 11 });
        Assert.Equal((new HardState(5, 0, 11), false), (ready.HardState, ready.MustSync));
    }

    [Fact]
    public void A_finished_write_does_not_make_later_entries_stable()
    {
        Message append = new() { Type = MessageType.Append, From = 2, Term = 5, LogTerm = 5 };
        Ready first = After(append with { Index = 11, Entries = Member.Entries(12, 5) });
        After(append with { Index = 12, Entries = Member.Entries(13, 5) });
        _node.Advance(first);
        Assert.Equal(12ul, _node.Status().Stable);
    }

    [Theory]
    [InlineData(3, 10)]
    [InlineData(11, 11)]
    [InlineData(30, 12)]
    public void A_recovered_commit_index_lies_between_the_snapshot_and_the_end_of_the_log(int stored, int committed)
    {
        var snapshot = new SnapshotPoint(10, 1, Member.Three);
        var state = new RecoveredState(new HardState(5, 0, (ulong)stored), snapshot, Member.Entries(11, 5, 5));
        Assert.Equal((ulong)committed, new RaftLog(state).Committed);
    }

    [Fact]
    public void A_recovered_log_with_a_gap_is_refused() =>
        Assert.Throws<RaftInvariantException>(() => new RaftLog(RecoveredState.Empty with { Entries = Member.Entries(2, 1) }));

    [Fact]
    public void A_replaced_entry_is_no_longer_stable()
    {
        After(new Message { Type = MessageType.Append, From = 2, Term = 6, Index = 10, LogTerm = 1, Entries = Member.Entries(11, 6) });
        Assert.Equal(10ul, _node.Status().Stable);
    }

    [Fact]
    public void A_write_from_before_a_snapshot_makes_nothing_stable()
    {
        Ready old = After(
            new Message { Type = MessageType.Append, From = 2, Term = 5, Index = 11, LogTerm = 5, Entries = Member.Entries(12, 5, 5) });
        After(new Message { Type = MessageType.Snapshot, From = 3, Term = 6, Snapshot = new SnapshotPoint(12, 6, Member.Three) });
        _node.Advance(old);
        Assert.InRange(_node.Status().Stable, 0ul, 10ul);
    }

    private Ready After(Message message)
    {
        _node.Step(message);
        return _node.Ready();
    }
}
