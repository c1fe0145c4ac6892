using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Observation;
using MiniKube.Machinery.Cluster.Simulated;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cluster.Tests.Observation;

public sealed class NodeSummaryTests
{
    private static readonly DateTimeOffset Noon = new(2026, 5, 1, 12, 0, 0, TimeSpan.Zero);

    [Fact]
    public void Nodes_that_die_together_are_one_problem_and_one_entry()
    {
        var timeline = new Timeline { Summarizes = true };
        timeline.Next(Noon, Nodes(1000, dead: 0));

        var (problems, changes) = timeline.Next(Noon, Nodes(1000, dead: 400));
        var problem = Assert.Single(problems);
        Assert.Equal(("400 nodes are dead: node-1, node-2, node-3 and 397 more", "mk up"), (problem.Title, problem.RepairElsewhere));
        Assert.Equal(["node-1 was killed or stopped (and 399 more nodes)", problem.Title], changes.Select(c => c.Text));

        (problems, changes) = timeline.Next(Noon, Nodes(1000, dead: 2));
        Assert.Equal("mk start node-1 node-2", Assert.Single(problems).Repair);
        Assert.Equal("node-3 was started (and 397 more nodes)", Assert.Single(changes).Text);

        (problems, changes) = timeline.Next(Noon, Nodes(1000, dead: 1));
        Assert.Equal(("node-1 is dead", "node-2"), (Assert.Single(problems).Title, Assert.Single(changes).Process));
    }

    [Theory]
    [InlineData(NodeSummary.MaxListed, true)]
    [InlineData(1000, false)]
    public void Otherwise_each_node_has_its_own_problem(int count, bool summarizes) =>
        Assert.Equal(10, new Timeline { Summarizes = summarizes }.Next(Noon, Nodes(count, dead: 10)).Problems.Count);

    private static List<ProcessStatus> Nodes(int count, int dead) =>
    [
        .. Enumerable.Range(1, count).Select(n => SimulatedNodes.StatusOf(SimulatedNodes.Essentials(new Node
        {
            Metadata = new()
            {
                Name = $"node-{n}",
                Annotations = new Dictionary<string, string> { [SimulatedNodes.DeadAnnotation] = n <= dead ? "true" : "false" },
            },
            Status = new() { Conditions = [new() { Type = "Ready", Status = "True" }] },
        }), hostResponds: true)),
    ];
}
