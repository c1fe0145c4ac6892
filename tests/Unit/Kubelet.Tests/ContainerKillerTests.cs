using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests;

public sealed class ContainerKillerTests
{
    [Fact]
    public async Task Sidecars_do_not_wait_for_each_other_after_the_grace_period()
    {
        await using var world = new WorkerWorld();
        Container[] sidecars = [Sidecar("a"), Sidecar("b"), Sidecar("c")];
        var (stops, ended) = (0, new TaskCompletionSource());
        world.Runtime.Stopping = grace =>
        {
            world.Time.Advance(grace.TotalSeconds);
            return stops++ == 0 ? Task.CompletedTask : ended.Task;
        };
        var pod = Pod(Container("main")).With(s => s with { InitContainers = sidecars });
        var kill = world.Services().Killer.KillPodAsync(pod, State([.. sidecars.Select(s => Running(s))]), 30, default);
        Assert.Equal(3, stops);
        ended.SetResult();
        await kill;
    }
}
