using System.Text.Json.Nodes;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ControllerManager.Tests.World;
using MiniKube.ControlPlane.ControllerManager;
using MiniKube.ControlPlane.ControllerManager.Controllers.NodeLifecycle;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers.NodeLifecycle;

public sealed class NodeFlowTests
{
    /// <summary>The clock must move, because the names of events are made from the time.</summary>
    private readonly FakeTimeProvider _time = new(Now) { AutoAdvanceAmount = TimeSpan.FromTicks(1) };

    [Fact]
    public async Task PodsThatCannotBeWrittenDoNotHideTheFailureOfTheirNode()
    {
        await using var world = new ControllerWorld();
        var spec = new PodSpec { NodeName = "node-1", Containers = [new Container { Name = "c" }] };
        foreach (var name in new[] { "a", "b", "c" })
            await world.CreateAsync(new Pod { Metadata = new ObjectMeta { Namespace = "default", Name = name }, Spec = spec });
        world.Api.OnWrite = (type, _) => { if (type.Kind == "Pod") throw ApiErrors.RequestEntityTooLarge("refused"); };
        var down = new NodeStatus { Conditions = [new NodeCondition { Type = "Ready", Status = "False" }] };
        await world.CreateAsync(new Node { Metadata = new ObjectMeta { Name = "node-1" }, Status = down });
        await world.Api.UntilAsync(() => world.Api.All("nodes")[0]["spec"]?["taints"] is JsonArray { Count: > 0 }, "a taint");
    }

    [Fact]
    public async Task An_eviction_is_counted()
    {
        await using var world = new ControllerWorld(time: _time);
        await world.CreateAsync(NodeWith("True") with { Metadata = new() { Name = "well" } });
        await world.UntilMetricAsync("node_collector_evictions_total{zone=\"\"} 0");
        await world.CreateAsync(NodeWith("False"));
        await world.UntilMetricAsync("node_collector_evictions_total{zone=\"\"} 1");
    }

    [Theory]
    [InlineData(2)]
    [InlineData(9)]
    public async Task A_repeated_condition_does_not_keep_a_silent_node_ready(int repetitions)
    {
        await using var world = new ControllerWorld(new ControllerManagerOptions { NodeMonitorGracePeriod = TimeSpan.FromSeconds(1) });
        var ready = new NodeCondition { Type = "Ready", Status = "True" };
        await world.CreateAsync(NodeWith("True") with { Status = new() { Conditions = [.. Enumerable.Repeat(ready, repetitions)] } });

        await world.Api.UntilAsync(() => !world.All<Node>()[0].IsReady, "the node marked");

        Assert.Single(world.All<Node>()[0].Status!.Conditions!, c => c.Type == "Ready");
    }

    [Fact]
    public async Task SilentNodeIsMarkedTaintedAndEmptied()
    {
        var options = new ControllerManagerOptions { NodeMonitorGracePeriod = TimeSpan.FromSeconds(1), AllocateNodeCidrs = true };
        await using var world = new ControllerWorld(options);
        await AddNodeAsync("node-1");
        await AddNodeAsync("node-2");
        await world.Api.UntilAsync(
            () => world.Api.All("nodes")
                .Select(n => Text(n["spec"]?["podCIDR"]))
                .Order(StringComparer.Ordinal)
                .SequenceEqual(["10.244.0.0/24", "10.244.1.0/24"]), "a CIDR each");
        await world.CreateAsync(
            new Pod
            {
                Metadata = new ObjectMeta { Namespace = "default", Name = "p", Labels = App },
                Spec = new PodSpec { NodeName = "node-1", Containers = [new Container { Name = "c" }] },
            });
        using var stop = new CancellationTokenSource();
        var beating = BeatAsync("node-2", stop.Token);
        await world.Api.UntilAsync(() => world.Pods.Count == 0, "the pod evicted");
        var taints = (JsonArray)world.Api.All("nodes")[0]["spec"]!["taints"]!;
        Assert.Equal(["NoExecute", "NoSchedule"],
            taints.Where(t => Text(t!["key"]) == "node.kubernetes.io/unreachable")
                .Select(t => Text(t!["effect"]))
                .Order(StringComparer.Ordinal));
        // On a slow machine the other node may have been silent for a moment, too; it is forgiven once it is heard again.
        await world.Api.UntilAsync(() => world.Api.All("nodes")[1]["spec"]?["taints"] is null or JsonArray { Count: 0 },
            "no taint on the node that is heard");
        await stop.CancelAsync();
        await beating;

        Task AddNodeAsync(string name) => world.CreateAsync(new Node
        {
            Metadata = new ObjectMeta { Name = name },
            Status = new() { Conditions = [new() { Type = "Ready", Status = "True", LastHeartbeatTime = DateTimeOffset.UtcNow }] },
        });

        async Task BeatAsync(string name, CancellationToken cancellationToken)
        {
            for (var beat = 0; !cancellationToken.IsCancellationRequested; beat++)
            {
                var time = new Time(DateTimeOffset.UtcNow.AddHours(beat));
                var patch = $$$"""{"status":{"conditions":[{"type":"Ready","status":"True","lastHeartbeatTime":"{{{time}}}"}]}}""";
                await world.Client.Resource<Node>().PatchAsync(null, name, PatchKind.StrategicMerge,
                    System.Text.Encoding.UTF8.GetBytes(patch), "status", CancellationToken.None);
                await Task.Delay(100, CancellationToken.None);
            }
        }
    }

    [Fact]
    public async Task Pods_stay_ready_while_their_node_reports_that_it_is_not_ready()
    {
        await using var world = new ControllerWorld(time: _time);
        await world.CreateAsync(WholePod("a"));
        await world.CreateAsync(NodeWith("False"));
        await world.Api.UntilAsync(() => world.All<Node>()[0].Spec?.Taints is { Count: > 0 }, "a taint");

        await world.CreateAsync(NodeWith("Unknown", "silent"));
        await world.CreateAsync(WholePod("b", node: "silent"));

        await world.Api.UntilAsync(() => !world.All<Pod>().Single(p => p.Name == "b").IsReady, "a mark");
        Assert.True(world.All<Pod>().Single(p => p.Name == "a").IsReady);
    }

    [Fact]
    public async Task The_deprecated_labels_of_a_node_follow_the_stable_ones()
    {
        await using var world = new ControllerWorld(time: _time);
        var labels = new Dictionary<string, string> { [WellKnownLabels.Architecture] = "arm64", ["beta.kubernetes.io/arch"] = "amd64" };

        await world.CreateAsync(NodeWith("True") with { Metadata = new() { Name = "n", Labels = labels } });

        await world.UntilCachedAsync<Node>(n => n.Labels["beta.kubernetes.io/arch"] == "arm64");
    }

    [Fact]
    public void The_deprecated_label_of_a_zone_takes_precedence()
    {
        var labels = new Dictionary<string, string> { [WellKnownLabels.Zone] = "new", ["failure-domain.beta.kubernetes.io/zone"] = "old" };
        Assert.Equal(("", "old"), EvictionPace.ZoneOf(new Node { Metadata = new() { Labels = labels } }));
    }

    [Fact]
    public void A_silent_node_is_late_although_the_clock_was_set_back()
    {
        var time = new AdjustableTime();
        var health = new NodeHealth(time);
        health.LastHeard("n1");

        time.SetBack(TimeSpan.FromHours(1));
        time.Advance(TimeSpan.FromMinutes(2));

        var status = new NodeStatus { Conditions = [new() { Type = "Ready", Status = "True", LastHeartbeatTime = Now }] };
        Assert.True(health.Reported(new Node { Metadata = new() { Name = "n1" }, Status = status }, TimeSpan.FromMinutes(1)));
    }

    [Fact]
    public async Task A_pod_on_a_silent_node_is_marked_whenever_it_is_ready()
    {
        await using var world = new ControllerWorld(time: _time);
        await world.CreateAsync(NodeWith("Unknown"));
        var pod = await world.CreateAsync(WholePod("a"));
        await world.Api.UntilAsync(() => !world.All<Pod>()[0].IsReady, "the first mark");

        _time.Advance(TimeSpan.FromMinutes(2));
        await world.PatchAsync(pod, """{"status":{"conditions":[{"type":"Ready","status":"True"}]}}""", "status");

        await world.Api.UntilAsync(() => !world.All<Pod>()[0].IsReady, "the second mark");
    }

    [Fact]
    public async Task Each_zone_has_its_own_eviction_rate()
    {
        await using var world = new ControllerWorld(paused: true, time: _time);
        foreach (var name in new[] { "a1", "a2", "b1", "b2", "c1" })
        {
            var zone = new Dictionary<string, string> { [WellKnownLabels.Zone] = name[..1] };
            await world.CreateAsync(NodeWith(name == "c1" ? "True" : "False") with { Metadata = new() { Name = name, Labels = zone } });
        }
        await world.UntilCachedAsync<Node>(n => n.Name == "c1");

        world.Resume();

        await world.Api.UntilAsync(() => world.All<Node>().Count(n => n.Spec?.Taints is { Count: > 0 }) == 4, "taints");
        Assert.Equal("ab", string.Concat(world.All<Node>().Where(NodeTaintPlan.HasNoExecute).Select(n => n.Name[0])));
    }

    [Fact]
    public async Task A_node_keeps_its_turn_for_eviction_when_its_taint_cannot_be_written()
    {
        var options = new ControllerManagerOptions { Process = new() { Controllers = ["node-lifecycle-controller"] } };
        await using var world = new ControllerWorld(options, time: _time);
        await world.CreateAsync(NodeWith("True", "ready"));
        var refused = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        world.Api.OnWrite = (_, o) => { if (o["spec"]?["taints"] is not null && refused.TrySetResult()) throw ApiErrors.BadRequest("no"); };
        var node = await world.CreateAsync(NodeWith("False"));
        await refused.Task;

        await world.PatchAsync(node, """{"metadata":{"labels":{"changed":"true"}}}""");

        await world.Api.UntilAsync(() => world.All<Node>()[0].Spec?.Taints is { Count: > 0 }, "taints");
        Assert.True(NodeTaintPlan.HasNoExecute(world.All<Node>()[0]));
    }

    [Fact]
    public async Task The_conditions_of_a_stale_node_do_not_revert_newer_ones()
    {
        await using var client = new InMemoryApi().Client("test");
        var stale = await client.Resource<Node>().CreateAsync(NodeWith("False"), default);
        await client.Resource<Node>().UpdateStatusAsync(stale with { Status = NodeWith("True").Status }, default);

        var refusal = await Assert.ThrowsAsync<StatusException>(
            () => new NodeWriter(client).WriteConditionsAsync(stale, NodeConditionPlan.WhenSilent(stale, Now)!, default));

        Assert.True(refusal.IsConflict);
    }

    [Fact]
    public async Task The_quarantine_of_a_node_starts_again_with_each_deletion()
    {
        var options = new ControllerManagerOptions { Process = new() { Controllers = ["pod-garbage-collector-controller"] } };
        await using var world = new ControllerWorld(options, time: _time);
        await world.CreateAsync(WholePod("a"));
        await CreateAndDeleteNodeAsync("first");
        _time.Advance(TimeSpan.FromSeconds(1));
        await world.CreateAsync(WholePod("marker", node: "absent"));
        await world.UntilCachedAsync<Pod>(p => p.Name == "marker");
        _time.Advance(TimeSpan.FromSeconds(38));

        await CreateAndDeleteNodeAsync("second");
        _time.Advance(TimeSpan.FromSeconds(3));

        await world.Api.UntilAsync(() => world.All<Pod>().All(p => p.Name != "marker"), "the collection of the marker");
        Assert.Equal("Running", Assert.Single(world.All<Pod>()).Phase);
        var collected = world.Api.UntilAsync(() => world.Pods.Count == 0, "the collection of the pod");
        for (; !collected.IsCompleted; await Task.Yield()) _time.Advance(TimeSpan.FromSeconds(1));
        await collected;

        async Task CreateAndDeleteNodeAsync(string marker)
        {
            var node = await world.CreateAsync(NodeWith("True"));
            await world.UntilCachedAsync<Node>(n => n.Uid == node.Uid);
            await world.DeleteAsync(node);
            await world.CreateAsync(NodeWith("True", marker));
            await world.UntilCachedAsync<Node>(n => n.Name == marker);
        }
    }

    private static Node NodeWith(string ready, string name = "node-1") => new()
    {
        Metadata = new() { Name = name },
        Status = new() { Conditions = [new() { Type = "Ready", Status = ready, Reason = $"NodeStatus{ready}" }] },
    };

    private static string Text(JsonNode? node) => node?.GetValue<string>() ?? "";
}
