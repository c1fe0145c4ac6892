using System.Collections.Concurrent;
using MiniKube.Node.Kubelet.Probes;
using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Containers;

public sealed class ContainerKillerTests
{
    [Fact]
    public async Task Sidecars_do_not_wait_for_each_other_after_the_grace_period()
    {
        await using var world = new WorkerWorld();
        Container[] sidecars = [Sidecar("a"), Sidecar("b"), Sidecar("c")];
        var (stops, all, ended) = (0, new TaskCompletionSource(), new TaskCompletionSource());
        world.Runtime.Stopping = _ =>
        {
            if (Interlocked.Increment(ref stops) == 3) all.SetResult();
            return ended.Task;
        };
        var pod = Pod(Container("main")).With(s => s with { InitContainers = sidecars });
        var kill = world.Services().Killer.KillContainersAsync(pod, State([.. sidecars.Select(s => Running(s))]), 30, default);
        Assert.Equal(1, stops);
        world.Time.Advance(30);
        await all.Task.WaitAsync(TimeSpan.FromMinutes(2));
        ended.SetResult();
        await kill;
    }

    [Fact]
    public async Task The_hook_of_a_sidecar_runs_at_once_and_its_signal_comes_after_the_main_container()
    {
        await using var world = new WorkerWorld();
        var proxy = Sidecar("proxy") with { Lifecycle = new() { PreStop = new() { Exec = new() { Command = ["drain"] } } } };
        var pod = Pod(Container("main")).With(s => s with { InitContainers = [proxy] });
        world.Start(pod);
        await world.SeeAsync(s => s.Phase == "Running");
        var (stops, ended) = (0, new TaskCompletionSource());
        world.Runtime.Stopping = _ => Interlocked.Increment(ref stops) == 1 ? ended.Task : Task.CompletedTask;

        var state = await world.Services().State.ReadAsync(pod, default);
        var kill = world.Services().Killer.KillContainersAsync(pod, state, 30, default);

        Assert.Equal((1, true), (stops, world.Runtime.Calls.Contains("exec proxy drain")));
        ended.SetResult();
        await kill;
        Assert.Equal(2, stops);
    }

    [Fact]
    public async Task A_shorter_grace_period_does_not_repeat_a_hook_that_has_returned()
    {
        await using var world = new WorkerWorld();
        var pod = Pod(Container("main") with { Lifecycle = new() { PreStop = new() { Exec = new() { Command = ["leave"] } } } });
        world.Start(pod);
        var id = (await world.SeeAsync(s => s.Phase == "Running")).ContainerStatuses![0].ContainerID!.Split("://")[1];
        var (killer, state) = (world.Services().Killer, State(Running(pod.Spec!.Containers[0], id)));
        ConcurrentBag<string> finished = [];

        foreach (var grace in (long[])[30, 4]) await killer.KillContainersAsync(pod, state, grace, finished, default);

        Assert.Equal(["exec main leave", "stop main 30", "stop main 4"], world.Runtime.Calls.TakeLast(3));
    }

    [Theory]
    [InlineData(20, 20)]
    [InlineData(3600, 3600)]
    [InlineData(1, 2)]
    public async Task A_container_whose_postStart_hook_fails_gets_its_preStop_hook_and_a_grace_period(long ofPod, long given)
    {
        await using var world = new WorkerWorld();
        world.Runtime.ExecResponse.ExitCode = 1;
        var stop = new TaskCompletionSource<TimeSpan>(TaskCreationOptions.RunContinuationsAsynchronously);
        world.Runtime.Stopping = grace =>
        {
            stop.TrySetResult(grace);
            return null;
        };
        static LifecycleHandler Run(string command) => new() { Exec = new() { Command = [command] } };
        var main = Container("main") with { Lifecycle = new() { PostStart = Run("join"), PreStop = Run("leave") } };

        world.Start(Pod(main).With(s => s with { TerminationGracePeriodSeconds = ofPod }));

        Assert.Equal(TimeSpan.FromSeconds(given), await stop.Task.WaitAsync(TimeSpan.FromMinutes(2)));
        Assert.Contains("exec main leave", world.Runtime.Calls);
    }

    [Fact]
    public async Task The_status_is_reported_while_a_container_that_failed_its_probe_is_stopped()
    {
        await using var world = new WorkerWorld { Verdict = ProbeVerdict.Failure };
        var (stopping, ended) = (new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), new TaskCompletionSource());
        world.Runtime.Stopping = _ =>
        {
            stopping.TrySetResult();
            return ended.Task;
        };
        var probe = new Probe { Exec = new() { Command = ["x"] }, FailureThreshold = 1 };
        world.Start(Pod(Container("main") with { LivenessProbe = probe }, Container("other")));
        await stopping.Task.WaitAsync(TimeSpan.FromMinutes(2));

        world.HearExit(world.Runtime.Exit("other", 1));

        try
        {
            await world.SeeAsync(s => s.ContainerStatuses?[1].State?.Terminated is not null);
        }
        finally
        {
            world.Runtime.Stopping = null;
            ended.SetResult();
        }
    }
}
