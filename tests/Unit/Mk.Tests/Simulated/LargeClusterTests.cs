using MiniKube.Cli.Mk.Commands;
using MiniKube.Cli.Mk.Commands.Simulated;
using MiniKube.Cli.Mk.Doctor;
using MiniKube.Cli.Mk.Kinds;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Observation;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Simulated;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Mk.Tests.Simulated;

/// <summary>What commands print of many simulated nodes.</summary>
public sealed class LargeClusterTests
{
    private static readonly ClusterPaths Paths = new("/state");

    [Theory]
    [InlineData(NodeSummary.MaxListed, false)]
    [InlineData(500, true)]
    public void Status_lists_few_nodes_and_all_on_request(int count, bool allNodes)
    {
        var lines = SimulatedTables.Text(Paths, Cluster(count), allNodes).TrimEnd().Split('\n');
        Assert.Equal(count, lines.Count(line => line.StartsWith("node-", StringComparison.Ordinal)));
        Assert.Equal($"{count} of {count} simulated nodes are healthy. No container runs.", lines[^1]);
    }

    [Fact]
    public void Status_counts_many_nodes_and_names_the_first_that_are_not_healthy()
    {
        var lines = SimulatedTables.Text(Paths, Cluster(5000, dead: 700, notReady: 2), allNodes: false).TrimEnd().Split('\n');
        Assert.Equal(["NODES   STATUS     HEALTH", "4298    Ready      ok", "700     NotReady   dead", "2       NotReady   not Ready"],
            lines[4..8]);
        Assert.Equal(["node-1", "node-2", "node-3", "node-4", "node-5"], lines[10..15].Select(line => line.Split(' ')[0]));
        Assert.Equal(["and 697 more", "", "4298 of 5000 simulated nodes are healthy. No container runs."], lines[15..^1]);
        Assert.EndsWith("status --state /state --all-nodes`.", lines[^1], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(NodeSummary.MaxListed, 7, "node-1 is not healthy")]
    [InlineData(5000, 2, "5 nodes are dead: node-1, node-2, node-3 and 2 more")]
    public void Doctor_combines_the_findings_of_many_nodes_but_counts_each(int count, int findings, string first)
    {
        var facts = new Facts { Kinds = MkKinds.Table, Now = DateTimeOffset.UnixEpoch, Spec = new SimulationSpec().ToCluster() };
        var results = Examination.Of(facts with { Processes = Cluster(count, dead: 5, notReady: 2) });
        var found = results.Single(r => r.Check.Alert == "TargetDown").Findings;
        Assert.Equal((findings, first), (found.Count, found[0].Title));
        Assert.Contains("{check=\"TargetDown\"} 7\n", Diagnosis.Metrics(results), StringComparison.Ordinal);
    }

    [Fact]
    public void Watch_has_one_row_for_all_ready_nodes()
    {
        var labels = new Dictionary<string, string> { [SimulatedNodes.Label] = "node" };
        Node[] nodes =
        [
            .. Enumerable.Range(1, 100).Select(n => new Node
            {
                Metadata = new() { Name = $"node-{n}", Labels = labels },
                Status = new() { Conditions = [new() { Type = "Ready", Status = n == 7 ? "Unknown" : "True" }] },
            }),
        ];
        Pod[] pods = [new() { Metadata = new() { Name = "web" }, Spec = new() { NodeName = "node-2" } }];
        Assert.Equal(["NODE        STATUS     READY   PODS", "node-7      NotReady   0/0", "(99 more)   Ready      0/1"],
            WatchedObjects.NodeTable(nodes, pods, summarizes: true).TrimEnd().Split('\n', StringSplitOptions.TrimEntries));
        Assert.Equal(101, WatchedObjects.NodeTable(nodes, pods, summarizes: false).Count('\n'));
    }

    private static List<ProcessStatus> Cluster(int count, int dead = 0, int notReady = 0)
    {
        var host = new ProcessStatus { Process = new SimulationSpec().ToCluster().Plan.Processes(Paths)[0], State = "running" };
        return
        [
            host,
            .. Enumerable.Range(1, count).Select(n => new ProcessStatus
            {
                Process = host.Process with { Name = $"node-{n}", Kind = ProcessKind.SimulatedNode },
                State = n <= dead ? "stopped" : "running",
                Role = n <= dead + notReady ? "NotReady" : "Ready",
                Reason = n <= dead ? "dead" : n <= dead + notReady ? "not Ready" : "",
            }),
        ];
    }
}
