using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Observation;
using MiniKube.Machinery.Cluster.Simulated;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cluster.Tests.Observation;

public sealed class NodeStrainTests
{
    private static readonly Node Strained = new()
    {
        Metadata = new ObjectMeta { Name = "m2" },
        Status = new NodeStatus
        {
            Conditions =
            [
                new() { Type = "Ready", Status = "True" }, new() { Type = "MemoryPressure", Status = "False" },
                new() { Type = "DiskPressure", Status = "True", Message = "kubelet has disk pressure: it lacks inodes" },
            ],
        },
    };

    [Fact]
    public void Views_have_an_outage_while_a_node_refuses_pods()
    {
        var view = new ClusterView(DateTimeOffset.UnixEpoch, [], [], [], []) { Nodes = [NodeStrain.Essentials(Strained)] };
        var timeline = new Timeline();
        var problem = Assert.Single(timeline.Next(view.Time, [], Problems.OfNodes(view)).Problems);
        Assert.Equal(("m2 lacks inodes", true), (problem.Title, problem.IsOutage));
        Assert.Equal(ChangeKind.Recovery, Assert.Single(timeline.Next(view.Time, []).Changes).Kind);
    }

    [Fact]
    public void Neither_a_machine_nor_a_simulated_node_is_healthy_then()
    {
        var machine = new MachineStatus(new KnownMachine("m2", "192.0.2.2", false));
        Assert.Equal("lacks inodes", machine.With(new Dictionary<string, Node> { ["m2"] = Strained }).Reason);
        Assert.Equal("has no Node", machine.With(new Dictionary<string, Node>()).Reason);
        Assert.Equal("lacks inodes", SimulatedNodes.StatusOf(SimulatedNodes.Essentials(Strained), hostResponds: true).Reason);
    }
}
