using Microsoft.Extensions.Time.Testing;
using MiniKube.ControllerManager.Tests.World;
using MiniKube.ControlPlane.ControllerManager;
using MiniKube.ControlPlane.ControllerManager.Controllers.NodeLifecycle;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Policy;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers.Disruption;

/// <summary>The controllers that decide when pods must or may go, through real clients and informers.</summary>
public sealed class DisruptionFlowTests
{
    [Fact]
    public async Task A_taint_without_a_time_evicts_a_pod_when_its_toleration_ends()
    {
        await using var world = new ControllerWorld();
        var pod = WholePod("p");
        await world.CreateAsync(
            pod with { Spec = pod.Spec! with { Tolerations = [new() { Key = "k", Operator = "Exists", TolerationSeconds = 1 }] } });

        await world.CreateAsync(
            new Node { Metadata = new() { Name = "node-1" }, Spec = new() { Taints = [new() { Key = "k", Effect = "NoExecute" }] } });

        await world.Api.UntilAsync(() => world.All<Pod>().All(p => p.IsBeingDeleted), "the eviction");
    }

    [Fact]
    public async Task A_failed_node_whose_taint_keeps_changing_does_not_postpone_the_eviction()
    {
        var time = new FakeTimeProvider(DateTimeOffset.UtcNow);
        var options = new ControllerManagerOptions { Process = new() { Controllers = ["taint-eviction-controller"] } };
        await using var world = new ControllerWorld(options, time: time);
        var node = await world.CreateAsync(new Node { Metadata = new() { Name = "node-1" } });
        var (pod, anyTaint) = (WholePod("p"), new Toleration { Operator = "Exists", TolerationSeconds = 300 });
        await world.CreateAsync(pod with { Spec = pod.Spec! with { Tolerations = [anyTaint] } });

        for (var change = 0; world.All<Pod>().Any(p => !p.IsBeingDeleted); change++)
        {
            Assert.True(change < 2000, "The pod was not evicted.");
            var key = change % 2 == 0 ? Taints.Unreachable : Taints.NotReady;
            await world.PatchAsync(node, $$$"""{"spec":{"taints":[{"key":"{{{key}}}","effect":"NoExecute","value":"{{{change}}}"}]}}""");
            await world.UntilCachedAsync<Node>(n => n.Spec?.Taints?[0].Value == $"{change}");
            time.Advance(TimeSpan.FromSeconds(100));
        }
    }

    [Fact]
    public async Task A_node_that_was_switched_off_with_the_control_plane_gets_time_to_boot()
    {
        var time = new FakeTimeProvider(DateTimeOffset.UtcNow);
        var options = new ControllerManagerOptions { Process = new() { Controllers = ["taint-eviction-controller"] } };
        await using var world = new ControllerWorld(options, time: time);
        var (pod, anyTaint) = (WholePod("patient"), new Toleration { Operator = "Exists", TolerationSeconds = 300 });
        await world.CreateAsync(pod with { Spec = pod.Spec! with { Tolerations = [anyTaint] } });
        await world.UntilCachedAsync<Pod>(p => p.Name == "patient");
        var taint = new Taint { Key = Taints.NotReady, Effect = "NoExecute", TimeAdded = time.GetUtcNow().AddHours(-8) };
        await world.CreateAsync(new Node { Metadata = new() { Name = "node-1" }, Spec = new() { Taints = [taint] } });
        await world.UntilCachedAsync<Node>(n => n.Name == "node-1");

        await world.CreateAsync(WholePod("hasty"));

        await world.Api.UntilAsync(() => world.All<Pod>().All(p => p.Name != "hasty" || p.IsBeingDeleted), "the eviction");
        Assert.Contains(world.All<Pod>(), p => p.Name == "patient" && !p.IsBeingDeleted);
    }

    [Fact]
    public async Task A_budget_that_is_relative_to_the_replicas_allows_no_disruption_of_pods_without_a_controller()
    {
        await using var world = new ControllerWorld();
        await world.CreateAsync(WholePod("a"));
        await world.CreateAsync(WholePod("b"));
        await world.CreateAsync(new PodDisruptionBudget
        {
            Metadata = new() { Namespace = "default", Name = "web" },
            Spec = new() { Selector = new() { MatchLabels = App }, MaxUnavailable = 1 },
        });

        await world.UntilCachedAsync<PodDisruptionBudget>(b => b.Status?.CurrentHealthy == 2);

        Assert.Equal(0, Assert.Single(world.All<PodDisruptionBudget>()).Status!.DisruptionsAllowed);
    }

    [Fact]
    public async Task A_pod_that_was_not_deleted_after_all_is_no_longer_a_target()
    {
        await using var world = new ControllerWorld();
        var pod = await world.CreateAsync(WholePod("p"));

        await world.PatchAsync(pod, """
            {"status":{"conditions":[{"type":"DisruptionTarget","status":"True","lastTransitionTime":"2020-01-01T00:00:00Z"}]}}
            """, "status");

        await world.UntilCachedAsync<Pod>(p => p.Condition("DisruptionTarget")?.Status == "False");
    }

    [Fact]
    public async Task No_node_evicts_its_pods_after_the_last_ready_node_has_failed()
    {
        static string Ready(string status) => $$$"""{"status":{"conditions":[{"type":"Ready","status":"{{{status}}}"}]}}""";
        await using var world = new ControllerWorld();
        var first = await world.CreateAsync(new Node { Metadata = new() { Name = "first" } });
        var last = await world.CreateAsync(new Node { Metadata = new() { Name = "last" } });
        await world.PatchAsync(last, Ready("True"), "status");
        await world.PatchAsync(first, Ready("False"), "status");
        await world.UntilCachedAsync<Node>(n => n.Name == "first" && NodeTaintPlan.HasNoExecute(n));

        await world.PatchAsync(last, Ready("False"), "status");

        await world.Api.UntilAsync(() => !world.All<Node>().Any(NodeTaintPlan.HasNoExecute), "the removal of the taint");
    }

    [Fact]
    public async Task The_finished_pod_of_a_job_makes_a_budget_fail()
    {
        await using var world = new ControllerWorld(new() { Process = new() { Controllers = ["disruption-controller"] } });
        var pod = WholePod("p", ready: false, phase: "Succeeded");
        var job = new OwnerReference { ApiVersion = "batch/v1", Kind = "Job", Name = "j", Uid = "j", Controller = true };
        await world.CreateAsync(pod with { Metadata = pod.Metadata! with { OwnerReferences = [job] } });

        await world.CreateAsync(new PodDisruptionBudget
        {
            Metadata = new() { Namespace = "default", Name = "web" },
            Spec = new() { Selector = new() { MatchLabels = App }, MaxUnavailable = 1 },
        });

        await world.UntilCachedAsync<PodDisruptionBudget>(b => b.Status?.Conditions?[0].Reason == "SyncFailed");
    }

    [Fact]
    public async Task A_taint_marks_a_pod_that_is_being_deleted_already()
    {
        await using var world = new ControllerWorld();
        var pod = WholePod("p");
        await world.DeleteAsync(await world.CreateAsync(pod with { Metadata = pod.Metadata! with { Finalizers = ["example.com/keep"] } }));

        await world.CreateAsync(
            new Node { Metadata = new() { Name = "node-1" }, Spec = new() { Taints = [new() { Key = "k", Effect = "NoExecute" }] } });

        await world.UntilCachedAsync<Pod>(p => p.Condition(DisruptionTarget.Type)?.Reason == "DeletionByTaintManager");
    }

    [Fact]
    public async Task The_deletion_of_a_node_does_not_cancel_an_eviction()
    {
        var time = new FakeTimeProvider(DateTimeOffset.UtcNow);
        var options = new ControllerManagerOptions { Process = new() { Controllers = ["taint-eviction-controller"] } };
        await using var world = new ControllerWorld(options, time: time);
        var pod = WholePod("p");
        await world.CreateAsync(
            pod with { Spec = pod.Spec! with { Tolerations = [new() { Operator = "Exists", TolerationSeconds = 9 }] } });
        await world.UntilCachedAsync<Pod>(p => p.Name == "p");
        var node = await world.CreateAsync(FirstNode with { Spec = new() { Taints = [new() { Key = "k", Effect = "NoExecute" }] } });
        await world.UntilCachedAsync<Node>(n => n.Name == node.Name);
        await world.DeleteAsync(node);
        await world.CreateAsync(new Node { Metadata = new() { Name = "marker" } });
        await world.UntilCachedAsync<Node>(n => n.Name == "marker");

        var evicted = world.Api.UntilAsync(() => world.All<Pod>().All(p => p.IsBeingDeleted), "the eviction");
        for (; !evicted.IsCompleted; await Task.Yield()) time.Advance(TimeSpan.FromSeconds(1));
        await evicted;
    }
}
