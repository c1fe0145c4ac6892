using MiniKube.ControllerManager.Tests.World;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests;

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
}
