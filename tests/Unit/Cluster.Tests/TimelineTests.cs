using MiniKube.Machinery.Cluster.Observation;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cluster.Tests;

public sealed class TimelineTests
{
    private static readonly DateTimeOffset Noon = new(2026, 1, 1, 12, 0, 0, TimeSpan.Zero);

    [Fact]
    public void What_was_broken_before_the_first_look_is_shown_with_its_time()
    {
        var cut = new Fault(FaultKind.Cut, "store-2") { Since = Noon.AddMinutes(1) };
        var (problems, changes) = new Timeline().Next(Noon.AddMinutes(10),
        [
            Running("store-1", ProcessKind.Store) with { State = "stopped", StateSince = Noon },
            Running("store-2", ProcessKind.Store) with { Faults = [cut], Reason = cut.Describe("store-2") },
            Running("store-3", ProcessKind.Store),
        ]);

        Assert.Equal((true, cut.Since), (problems[0].IsOutage, problems[0].Since));
        Assert.Equal([(Noon, "store-1 was killed or stopped"), (Noon.AddMinutes(1), "store-2: cut off from all other processes")],
            changes.Select(c => (c.Time, c.Text)));
    }

    [Theory]
    [InlineData(2, "running", false, true)]
    [InlineData(2, "stopped", false, false)]
    [InlineData(2, "running", true, false)]
    [InlineData(900, "running", false, false)]
    public void A_harm_may_be_older_if_it_is_found_early_and_without_a_cause(int found, string state, bool isDated, bool mayBeOlder)
    {
        var timeline = new Timeline();
        var scheduler = Running("scheduler-1", ProcessKind.Scheduler);
        var harm = new Problem("A path is broken", "", "", "") { Id = "path", Since = isDated ? Noon.AddHours(-1) : default };
        timeline.Next(Noon, [scheduler]);

        foreach (var time in (DateTimeOffset[])[Noon.AddSeconds(found), Noon.AddHours(1)])
        {
            var (problems, _) = timeline.Next(time, [scheduler with { State = state, StateSince = Noon.AddSeconds(found) }], [harm]);
            Assert.Equal(mayBeOlder, problems.Single(problem => problem.Id == harm.Id).MayBeOlder);
        }
    }

    [Fact]
    public void Servers_that_cannot_reach_a_healthy_store_are_an_outage()
    {
        var server = Running("apiserver-1", ProcessKind.ApiServer) with
        {
            Faults = [new Fault(FaultKind.Cut, "apiserver-1", "store-1")],
            Reason = "health check failed with status 500: [-]etcd failed",
        };
        var problem = Assert.Single(Problems.OfApi([Running("store-1", ProcessKind.Store), server]));
        Assert.Equal(("No API server can use the store", "mk heal apiserver-1"), (problem.Title, problem.Repair));
    }

    [Fact]
    public void A_node_without_any_process_is_one_problem()
    {
        var stopped = new[] { ProcessKind.Kubelet, ProcessKind.Proxy }.Select(kind => Running($"{kind}", kind))
            .Select(p => p with { State = "stopped", Process = p.Process with { Node = 3 } });
        var problem = Assert.Single(Problems.Find([Running("store-1", ProcessKind.Store), .. stopped]));
        Assert.Equal(("node-3 does not respond", "mk start node-3"), (problem.Title, problem.Repair));
    }

    private static ProcessStatus Running(string name, ProcessKind kind) => new()
    {
        Process = new ProcessSpec { Name = name, Kind = kind, FileName = name, Arguments = [], Address = "", LogFile = name },
        State = "running",
    };
}
