using MiniKube.Machinery.Raft;

namespace MiniKube.Raft.Tests.Scenarios;

/// <summary>Member 3 has received a snapshot, and is silent for several election timeouts while it installs it.</summary>
public sealed class InstallationTests
{
    private readonly Group _group = new(3);
    private readonly ulong _snapshot;

    public InstallationTests()
    {
        _group.Elect(1);
        _group.Isolate(3);
        Commit("before");
        _snapshot = Leader.Applied;
        Assert.True(Leader.TryDescribeApplied(out ulong term));
        Leader.ReportSnapshotStored(new SnapshotPoint(_snapshot, term, Leader.Configuration));
        Leader.Compact(_snapshot);

        _group.Cut.Clear();
        _group.HoldDisk(3, true);
        Leader.ReportUnreachable(3);
        _group.Tick();
        Assert.Contains(_group.SentBy(1), m => m.Type == MessageType.Snapshot);
        Leader.ReportSnapshotSent(3, success: true);
        _group.Isolate(3);
        _group.Tick(50, 1, 2);
        Commit("after");
    }

    private RaftNode Leader => _group[1];

    [Fact]
    public void The_entries_after_the_snapshot_are_kept_until_it_is_acknowledged()
    {
        Leader.Compact(Leader.Applied);
        Assert.Equal(_snapshot + 1, Leader.FirstIndex);

        _group.Cut.Clear();
        _group.HoldDisk(3, false);
        _group.Tick(2);
        Assert.Equal(["after"], _group.AppliedBy(3));
        Leader.Compact(Leader.Applied);
        Assert.Equal(Leader.Applied + 1, Leader.FirstIndex);
    }

    [Fact]
    public void They_are_not_kept_for_a_member_whose_connection_breaks()
    {
        Leader.ReportUnreachable(3);
        Leader.Compact(Leader.Applied);
        Assert.Equal(Leader.Applied + 1, Leader.FirstIndex);
    }

    private void Commit(string value)
    {
        _group.Propose(1, value);
        _group.Settle();
    }
}
