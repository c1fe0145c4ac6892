using System.Text.Json;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Observation;
using MiniKube.Machinery.Cluster.Simulated;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cluster.Tests.Observation;

public sealed class ProblemAgeTests
{
    private static readonly DateTimeOffset Noon = new(2026, 5, 1, 12, 0, 0, TimeSpan.Zero);
    private static readonly DateTimeOffset Later = Noon.AddMinutes(19);

    private readonly Timeline _timeline = new() { Summarizes = true };

    [Theory]
    [InlineData(1)]
    [InlineData(100)]
    public void Dead_nodes_that_are_listed_after_the_first_state_count_from_their_death(int count)
    {
        _timeline.Next(Later, []);

        var (problems, changes) = _timeline.Next(Later.AddSeconds(1), [.. Enumerable.Range(1, count).Select(KilledAtNoon)]);

        Assert.Equal(Noon, Assert.Single(problems).Since);
        Assert.Equal([(ChangeKind.Fault, Noon), (ChangeKind.Outage, Noon)], changes.Select(c => (c.Kind, c.Time)));
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(60, 19)]
    public void A_strain_counts_from_its_condition_unless_that_is_in_the_future(int reportedMinute, int shownMinute)
    {
        var pressure = new NodeCondition
        {
            Type = "MemoryPressure",
            Status = "True",
            LastTransitionTime = new(Noon.AddMinutes(reportedMinute)),
        };
        var node = new Node { Metadata = new() { Name = "m2" }, Status = new() { Conditions = [pressure] } };
        var view = new ClusterView(Later, [], [], [], []) { Nodes = [NodeStrain.Essentials(node)] };
        _timeline.Next(Later, []);

        Assert.Equal(Noon.AddMinutes(shownMinute), Assert.Single(_timeline.Next(Later, [], Problems.OfNodes(view)).Problems).Since);
    }

    [Fact]
    public void The_end_of_an_outage_says_if_its_beginning_is_not_known()
    {
        _timeline.Next(Noon, ObservedProcesses.Healthy.Killed("store-1", "store-2"));

        var changes = _timeline.Next(Noon.AddSeconds(25), ObservedProcesses.Healthy).Changes;

        Assert.StartsWith("Over after at least 25 s", changes.Single(c => c.Kind == ChangeKind.Recovery).Text, StringComparison.Ordinal);
    }

    private static ProcessStatus KilledAtNoon(int number)
    {
        var fields = JsonElement.Parse("""{"f:metadata": {"f:annotations": {"f:simulator.mk.dev/dead": {}}}}""");
        var node = new Node
        {
            Metadata = new()
            {
                Name = $"node-{number}",
                Annotations = new Dictionary<string, string> { [SimulatedNodes.DeadAnnotation] = "true" },
                ManagedFields = [new() { Time = new(Later) }, new() { Time = new(Noon), FieldsV1 = fields }],
            },
        };
        return SimulatedNodes.StatusOf(SimulatedNodes.Essentials(node), hostResponds: true);
    }
}
