using MiniKube.Machinery.Cluster.Observation;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cluster.Tests.Observation;

public sealed class TimelineTests
{
    private readonly Timeline _timeline = new();
    private DateTimeOffset _now = new(2026, 1, 1, 12, 0, 0, TimeSpan.Zero);

    public TimelineTests() => Assert.Empty(Next(ObservedProcesses.Healthy));

    [Fact]
    public void Nothing_happens_while_nothing_changes() => Assert.Empty(Next(ObservedProcesses.Healthy));

    [Fact]
    public void A_killed_leader_is_followed_by_an_election()
    {
        var dead = ObservedProcesses.Healthy.Killed("store-1");
        Assert.Equal<(ChangeKind, string)>([(ChangeKind.Fault, "store-1 was killed or stopped")], Next(dead));
        var elected = dead.With("store-2", p => p with { Role = "leader (term 3)" });
        Assert.Equal<(ChangeKind, string)>([(ChangeKind.Election, "store-2 was elected leader (term 3)")], Next(elected));
        Assert.Empty(Next(elected));
    }

    [Fact]
    public void Each_member_reports_once_that_it_has_lost_its_leader()
    {
        var lost = ObservedProcesses.Healthy.With("store-3", p => p with { Role = "no leader (term 2)" });
        Assert.Equal<(ChangeKind, string)>([(ChangeKind.Election, "store-3 sees no leader (term 2)")], Next(lost));
        Assert.Empty(Next(lost));
    }

    /// <summary>Metrics that were not read once do not make the leader a new one.</summary>
    [Fact]
    public void A_leader_whose_role_is_unknown_for_a_moment_is_not_elected_again()
    {
        Next(ObservedProcesses.Healthy.With("store-1", p => p with { Role = "" }));
        Assert.Empty(Next(ObservedProcesses.Healthy));
    }

    [Fact]
    public void An_outage_has_a_beginning_and_an_end()
    {
        var broken = ObservedProcesses.Healthy.Killed("store-1", "store-2");
        Assert.Contains(Next(broken), c => c.Kind == ChangeKind.Outage);
        _now += TimeSpan.FromSeconds(34);
        var recovery = Assert.Single(Next(ObservedProcesses.Healthy), c => c.Kind == ChangeKind.Recovery);
        Assert.StartsWith("Over after 34 s: The store has no quorum", recovery.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Refused_writes_are_counted_and_not_reported_one_by_one()
    {
        Assert.Empty(Next(Refused(5)));
        Assert.Equal<(ChangeKind, string)>([(ChangeKind.Refusal, "apiserver-1 refused 1 write")], Next(Refused(6)));
        Assert.Empty(Next(Refused(9)));
        _now += TimeSpan.FromSeconds(10);
        Assert.Equal<(ChangeKind, string)>([(ChangeKind.Refusal, "apiserver-1 refused 4 writes")], Next(Refused(10)));
        Assert.Empty(Next(Refused(0)));
    }

    [Fact]
    public void A_process_that_was_restarted_within_a_second_is_noticed() => Assert.Equal<(ChangeKind, string)>(
        [(ChangeKind.Start, "proxy-node-1 was restarted after: killed by SIGKILL")],
        Next(ObservedProcesses.Healthy.With("proxy-node-1", p => p with { Pid = 999, LastFailure = "killed by SIGKILL" })));

    private static IReadOnlyList<ProcessStatus> Refused(double count) => ObservedProcesses.Healthy.With("apiserver-1",
        p => p with { Numbers = new Dictionary<string, double> { ["refusedWrites"] = count } });

    private List<(ChangeKind Kind, string Text)> Next(IReadOnlyList<ProcessStatus> processes) =>
        [.. _timeline.Next(_now, processes).Changes.Select(c => (c.Kind, c.Text))];
}
