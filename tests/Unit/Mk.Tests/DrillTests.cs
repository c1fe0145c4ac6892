using MiniKube.Cli.Mk.Drills;
using MiniKube.Cli.Mk.Drills.Load;
using MiniKube.Cli.Mk.Drills.Report;
using MiniKube.Cli.Mk.Drills.Scenarios;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Mk.Tests;

public sealed class DrillTests
{
    private static readonly DrillReport Passed = new()
    {
        Name = "store-leader",
        Title = "The <leader> is killed",
        Expected = "Another one leads.",
        StartedAt = new DateTimeOffset(2026, 5, 1, 12, 0, 0, TimeSpan.Zero),
        Duration = TimeSpan.FromSeconds(10),
        Events =
        [
            new(Seconds(3), EventKind.Break, "mk kill store-1"),
            new(Seconds(4), EventKind.Detected, "another member leads", Seconds(1)),
            new(Seconds(5), EventKind.Recovered, "writes succeed", Seconds(2)),
        ],
        Load = new LoadResult { Acknowledged = 20, Watches = 5 },
        Served = ServedRequests.Of(Requests),
        Requests = Requests,
        RestartedPods = [],
    };

    private static IReadOnlyList<Request> Requests =>
    [
        new(RequestKind.Write, Seconds(1), Seconds(0.1), null),
        new(RequestKind.Write, Seconds(1.2), Seconds(0.2), null),
        new(RequestKind.Write, Seconds(3), Seconds(1.6), "503 ServiceUnavailable"),
        new(RequestKind.Service, Seconds(3), Seconds(0), null),
    ];

    [Fact]
    public void Names_of_drills_are_unique() =>
        Assert.Equal(DrillCatalogue.All.Count, DrillCatalogue.All.Select(d => d.Name).Distinct().Count());

    [Fact]
    public void Drills_that_need_a_standby_do_not_run_without_one()
    {
        var small = new ClusterSpec { Stores = 1 }.Plan.Processes(new ClusterPaths("/x"));
        Assert.Equal(["store-leader", "store-follower", "store-paused", "store-cut"],
            DrillCatalogue.All.Where(d => d.Obstacle(small) is not null).Select(d => d.Name));
    }

    [Fact]
    public void A_drill_passes_if_nothing_was_lost_and_everything_expected_happened()
    {
        Assert.True(Passed.Passed);
        Assert.Equal(Seconds(1), Passed.Detected);
        Assert.Equal(Seconds(2), Passed.Recovered);
        Assert.Equal(["2 acknowledged writes are lost"], (Passed with { Load = Passed.Load with { Lost = 2 } }).Problems);
        Assert.Equal(["3 events were not reported to watches"], (Passed with { Load = Passed.Load with { MissedEvents = 3 } }).Problems);
        Assert.Equal(["1 watches ended with other objects than the store has"],
            (Passed with { Load = Passed.Load with { StaleWatches = 1 } }).Problems);
        Assert.Equal(["stale read"], (Passed with { Load = Passed.Load with { History = new(9, 0, ["stale read"]) } }).Problems);
        Assert.Equal(["web-1 was restarted without cause"], (Passed with { RestartedPods = ["web-1 was restarted"] }).Problems);
        Assert.Equal(["did not happen: writes succeed"],
            (Passed with { Events = [new(Seconds(9), EventKind.Missed, "writes succeed", Seconds(6))] }).Problems);
    }

    [Fact]
    public void Failed_requests_are_counted_by_error()
    {
        var writes = Passed.Served.Single(s => s.Kind == RequestKind.Write);
        Assert.Equal((3, 1, Seconds(1.6)), (writes.Total, writes.Failed, writes.Slowest));
        Assert.Equal("1 × 503 ServiceUnavailable", DrillText.Errors(writes));
    }

    [Fact]
    public void The_chart_counts_requests_when_they_end() => Assert.Equal(
        [(2, (2, 0)), (9, (0, 1))],
        LoadChart.Count(Requests.Where(r => r.Kind == RequestKind.Write), Seconds(0.5)).Select(s => (s.Key, s.Value)));

    [Fact]
    public void A_report_is_not_written_through_a_link()
    {
        var folder = Directory.CreateTempSubdirectory("mk-report-").FullName;
        var key = Path.Combine(folder, "ca.key");
        File.WriteAllText(key, "key");
        File.CreateSymbolicLink(Path.Combine(folder, "drills.json"), key);
        File.CreateSymbolicLink(Path.Combine(folder, ReportFiles.Page), key);
        ReportFiles.Write(folder, [Passed]);
        var left = File.ReadAllText(key);
        Directory.Delete(folder, recursive: true);
        Assert.Equal("key", left);
    }

    [Fact]
    public void The_page_is_complete_and_escaped()
    {
        var page = HtmlReport.Page([Passed]);
        Assert.Contains("1 of 1 drills passed", page, StringComparison.Ordinal);
        Assert.Contains("The &lt;leader&gt; is killed", page, StringComparison.Ordinal);
        Assert.Contains("<code>mk kill store-1</code>", page, StringComparison.Ordinal);
        Assert.DoesNotContain("http", page, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("kubernetes.io/config.mirror", false)]
    [InlineData("example.com/note", true)]
    public void Static_pods_may_be_replaced(string annotation, bool isAudited) => Assert.Equal(isAudited, PodAudit.IsAudited(
        new Pod { Metadata = new() { Annotations = new Dictionary<string, string> { [annotation] = "1" } } }));

    [Fact]
    public void Only_pods_of_lost_nodes_may_be_replaced()
    {
        AuditedPod[] before =
            [new("1", "a", "node-1", 0), new("2", "b", "node-2", 1), new("3", "c", "node-3", 0), new("4", "d", "node-1", 0)];
        AuditedPod[] after = [new("1", "a", "node-1", 0), new("2", "b", "node-2", 2), new("5", "e", "node-1", 0)];
        Assert.Equal(["b was restarted", "d was replaced"], PodAudit.Compare(before, after, new HashSet<string> { "node-3" }));
    }

    [Theory]
    [InlineData(1, "store-1")]
    [InlineData(3, "store-1 store-2")]
    [InlineData(5, "store-1 store-2 store-3")]
    public void A_store_of_any_size_loses_its_majority(int members, string lost) => Assert.Equal(lost, string.Join(' ',
        StoreDrills.MembersToLose("store-1", [.. Enumerable.Range(1, members).Select(n => $"store-{n}")])));

    [Fact]
    public void Only_the_drill_with_a_slow_disk_is_skipped_where_there_is_no_disk()
    {
        var inMemory = MkCluster.Of(new ClusterSpec(), new ClusterPaths("/dev/shm/mk"), TimeProvider.System);
        Assert.Equal(
            ["drill \"store-slow-disk\" cannot run here: /dev/shm/mk/store-1 is on tmpfs, where the writes of one process cannot be slowed down"],
            DrillCatalogue.All.Select(d => d.Obstacle(inMemory)).OfType<string>());
    }

    [Fact]
    public void The_same_seed_draws_the_same_faults()
    {
        var processes = new ClusterSpec().Plan.Processes(new ClusterPaths("/x"));
        var steps = ChaosSchedule.Draw(7, processes).Take(200).ToList();
        Assert.Equal(steps, ChaosSchedule.Draw(7, processes).Take(200));
        Assert.NotEqual(steps, ChaosSchedule.Draw(8, processes).Take(200));
        Assert.Equal(["cut", "kill", "pause", "slow-disk"],
            steps.Select(s => s.Break.Split(' ')[0]).Distinct().Order(StringComparer.Ordinal));
    }

    private static TimeSpan Seconds(double seconds) => TimeSpan.FromSeconds(seconds);
}
