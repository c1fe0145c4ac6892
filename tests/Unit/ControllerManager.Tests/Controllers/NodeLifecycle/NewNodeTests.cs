using Microsoft.Extensions.Time.Testing;
using MiniKube.ControllerManager.Tests.World;
using MiniKube.ControlPlane.ControllerManager.Controllers.NodeLifecycle;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers.NodeLifecycle;

/// <summary>As in Kubernetes, a node without a Ready condition has not failed until its time for the first report is over.</summary>
public sealed class NewNodeTests
{
    /// <summary>The clock must move, because the names of events are made from the time.</summary>
    private readonly FakeTimeProvider _time = new(Now) { AutoAdvanceAmount = TimeSpan.FromTicks(1) };

    [Fact]
    public async Task The_pods_of_a_node_that_has_never_reported_are_not_marked()
    {
        await using var world = new ControllerWorld(
            new() { Process = new() { Controllers = ["node-lifecycle-controller"] } }, time: _time);
        await world.CreateAsync(WholePod("a", node: "new"));
        await world.UntilCachedAsync<Pod>(p => p.Name == "a");
        await AddNewNodeAsync(world);

        _time.Advance(TimeSpan.FromMinutes(2));
        await world.UntilCachedAsync<Node>(n => n.Name == "new" && n.Spec?.Taints?.Any(t => t.Key == Taints.Unreachable) == true);
        await world.CreateAsync(NodeWith("Unknown", "failed"));
        await world.CreateAsync(WholePod("b", node: "failed"));

        await world.Api.UntilAsync(() => !IsReady("b"), "the mark on the failed node");
        Assert.True(IsReady("a"));

        bool IsReady(string name) => world.All<Pod>().Single(p => p.Name == name).IsReady;
    }

    [Fact]
    public async Task A_new_node_does_not_delay_the_eviction_from_a_failed_one()
    {
        await using var world = new ControllerWorld(time: _time);
        await world.CreateAsync(NodeWith("True", "well"));
        await AddNewNodeAsync(world);

        await world.CreateAsync(NodeWith("False", "failed"));

        Assert.True(NodeTaintPlan.HasNoExecute(await TaintedAsync(world, "failed")));
    }

    /// <summary>The node is cordoned, so that its taint shows when the controller has looked at it.</summary>
    private static async Task AddNewNodeAsync(ControllerWorld world)
    {
        await world.CreateAsync(new Node { Metadata = new() { Name = "new" }, Spec = new() { Unschedulable = true } });
        await TaintedAsync(world, "new");
    }

    private static async Task<Node> TaintedAsync(ControllerWorld world, string name)
    {
        await world.Api.UntilAsync(() => Read().Spec?.Taints is { Count: > 0 }, $"a taint on {name}");
        return Read();

        Node Read() => world.All<Node>().Single(n => n.Name == name);
    }

    private static Node NodeWith(string ready, string name) => new()
    {
        Metadata = new() { Name = name },
        Status = new() { Conditions = [new() { Type = "Ready", Status = ready, Reason = $"NodeStatus{ready}" }] },
    };
}
