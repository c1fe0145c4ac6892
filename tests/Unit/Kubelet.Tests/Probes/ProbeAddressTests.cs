using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Probes;

public sealed class ProbeAddressTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Probes_stop_before_the_address_is_released(bool sandboxDies)
    {
        await using var world = new WorkerWorld();
        var pod = Pod(Container("main") with { ReadinessProbe = new Probe { HttpGet = new HTTPGetAction { Port = new IntOrString(80) } } });
        world.Start(pod);
        await world.SeeLaterAsync((s, _) => s.ContainerStatuses![0].Ready);
        var releases = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);
        world.LastProbe.Register(() => releases.SetResult(world.Runtime.Calls.ToArray().Count(c => c == "stop-sandbox")));

        if (sandboxDies) world.Runtime.KillSandbox();
        world.Worker.Update(new PodTarget(pod, Removed: !sandboxDies));

        Assert.Equal(0, await releases.Task.WaitAsync(TimeSpan.FromMinutes(1)));
    }
}
