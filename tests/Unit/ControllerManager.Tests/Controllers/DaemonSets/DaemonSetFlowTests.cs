using MiniKube.ControllerManager.Tests.World;
using MiniKube.ControlPlane.ControllerManager.Controllers.DaemonSets;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers.DaemonSets;

public sealed class DaemonSetFlowTests
{
    [Fact]
    public async Task The_status_is_written_while_pods_are_refused()
    {
        await using var world = NewWorld();
        world.Api.OnWrite = (kind, _) =>
        {
            if (kind.Kind == "Pod") throw ApiErrors.BadRequest("refused");
        };

        await CreateNodeAndSetAsync(world);

        await world.Api.UntilAsync(() => world.All<DaemonSet>()[0].Status?.DesiredNumberScheduled == 1, "the status");
    }

    [Fact]
    public async Task A_revision_without_its_hash_label_is_still_used()
    {
        await using var world = NewWorld();
        world.Api.OnWrite = (_, _) => { };
        await CreateNodeAndSetAsync(world);
        await world.Api.UntilAsync(() => world.Pods.Count == 1, "the first pod");
        var first = world.All<Pod>()[0];
        var cached = world.UntilCachedAsync<ControllerRevision>(r => !r.Labels.ContainsKey(DaemonPods.HashLabel));
        await world.PatchAsync(world.All<ControllerRevision>()[0], """{"metadata":{"labels":{"controller-revision-hash":null}}}""");
        await cached;

        await world.CreateAsync(new Node { Metadata = new() { Name = "b" } });

        await world.Api.UntilAsync(() => world.Pods.Count == 2, "a pod on the new node");
        Assert.All(world.All<Pod>(), p => Assert.Equal(first.Labels[DaemonPods.HashLabel], p.Labels[DaemonPods.HashLabel]));
    }

    [Fact]
    public async Task A_pod_leaves_a_node_with_a_NoExecute_taint_and_returns_without_it()
    {
        await using var world = NewWorld();
        world.Api.OnWrite += (kind, o) => { if (kind.Kind == "Pod") o["spec"]!["nodeName"] = "a"; };
        await CreateNodeAndSetAsync(world);
        await world.UntilCachedAsync<DaemonSet>(s => s.Status?.NumberReady == 1);

        await world.PatchAsync(world.All<Node>()[0], """{"spec":{"taints":[{"key":"k","effect":"NoExecute"}]}}""");
        await world.UntilCachedAsync<DaemonSet>(s => s.Status is { DesiredNumberScheduled: 0, NumberMisscheduled: 0 });
        Assert.Empty(world.Pods);

        await world.PatchAsync(world.All<Node>()[0], """{"spec":{"taints":null}}""");
        await world.Api.UntilAsync(() => world.Pods.Count == 1, "a new pod");
    }

    private static ControllerWorld NewWorld() => new(new() { Process = new() { Controllers = ["daemonset-controller"] } });

    private static async Task CreateNodeAndSetAsync(ControllerWorld world)
    {
        await world.CreateAsync(new Node { Metadata = new() { Name = "a" } });
        await world.UntilCachedAsync<Node>(_ => true);
        await world.CreateAsync(new DaemonSet
        {
            Metadata = new() { Namespace = "default", Name = "agent" },
            Spec = new() { Selector = new() { MatchLabels = App }, Template = Template("v1") },
        });
    }
}
