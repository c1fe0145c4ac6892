using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Node.Simulator.Configuration;
using MiniKube.Node.Simulator.Nodes;

namespace MiniKube.Simulator.Tests.Nodes;

public sealed class NodePlanTests
{
    private static readonly DateTimeOffset Start = DateTimeOffset.UnixEpoch, Later = Start.AddHours(1);

    private readonly NodePlan _plan = new(new SimulatorOptions { Capacity = ["cpu=4"] });

    [Fact]
    public void A_healthy_node_has_nothing_new_to_report()
    {
        var node = _plan.New("n", "198.18.0.1", [], Start);
        Assert.Equal(("4", "110"), (node.Status!.Allocatable!["cpu"].Text, node.Status.Allocatable["pods"].Text));
        Assert.True(Statuses.Same(node.Status, _plan.Reported(node, "198.18.0.1", Later).Status!));
    }

    [Fact]
    public void A_report_restores_the_conditions_and_keeps_what_others_have_added()
    {
        var node = _plan.New("n", "198.18.0.1", [], Start);
        var status = new NodeStatus
        {
            Conditions = [new() { Type = "Ready", Status = "Unknown" }, new() { Type = "KernelDeadlock", Status = "False" }],
            Capacity = new Dictionary<string, Quantity> { ["example.com/gpu"] = new("2") },
        };

        var reported = _plan.Reported(node with { Status = status }, "198.18.0.1", Later);

        Assert.True(reported.IsReady);
        Assert.Contains(reported.Status!.Conditions!, c => c.Type == "KernelDeadlock");
        Assert.Equal("2", reported.Status.Allocatable!["example.com/gpu"].Text);
    }

    [Theory]
    [InlineData("--nodes=-1", "the number of nodes must be between 0 and 10000, not -1")]
    [InlineData("--pool=Big", "--pool: ")]
    [InlineData("--capacity=cpu", "--capacity: \"cpu\" must be")]
    [InlineData("--node-cidr=10.0.0.0/32", "--node-cidr: 10.0.0.0/32 is too small")]
    [InlineData("--cluster-cidr=10", "--cluster-cidr: ")]
    [InlineData("--lease-interval=0s", "--lease-interval must be")]
    public void A_wrong_flag_is_refused_by_name(string flag, string message)
    {
        var options = FlagBinder.Bind<SimulatorOptions>("mk-simulator", ["--kubeconfig=k", flag], "MK", environment: _ => null).Options!;
        Assert.StartsWith(message, options.Validate(), StringComparison.Ordinal);
    }
}
