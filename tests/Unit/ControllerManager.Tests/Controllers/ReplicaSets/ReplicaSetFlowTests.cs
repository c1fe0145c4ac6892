using Microsoft.Extensions.Time.Testing;
using MiniKube.ControllerManager.Tests.World;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers.ReplicaSets;

public sealed class ReplicaSetFlowTests
{
    [Fact]
    public async Task A_ReplicaSet_does_not_adopt_a_pod_that_has_ended()
    {
        await using var world = new ControllerWorld();
        await world.CreateAsync(WholePod("migrate", phase: "Succeeded"));
        await world.UntilCachedAsync<Pod>(_ => true);

        await world.CreateAsync(ReplicaSet(1));

        await world.UntilCachedAsync<ReplicaSet>(s => s.Status?.Replicas == 1);
        Assert.Null(world.All<Pod>().Single(p => p.Name == "migrate").ControllerRef);
    }

    [Fact]
    public async Task A_ReplicaSet_backs_off_when_it_releases_every_new_pod()
    {
        await using var world =
            new ControllerWorld(Composed.ForTenants, time: new FakeTimeProvider(Now) { AutoAdvanceAmount = TimeSpan.FromTicks(1) });
        world.Api.OnWrite = (type, o) => { if (type.Kind == "Pod") o["metadata"]!["labels"]!["app"] = "other"; };

        await world.CreateAsync(ReplicaSet(1));

        await world.Api.UntilAsync(
            () => world.Pods.Count > 2 || world.All<ReplicaSet>()[0].Status?.Conditions is [{ Reason: "FailedCreate" }], "a failure");
        Assert.Equal(2, world.Pods.Count);
    }
}
