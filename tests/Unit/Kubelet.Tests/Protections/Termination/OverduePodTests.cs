using MiniKube.Node.Kubelet.Protections.Termination;
using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Protections.Termination;

public sealed class OverduePodTests : IAsyncLifetime
{
    private readonly WorkerWorld _world = new();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _world.DisposeAsync();

    [Fact]
    public async Task A_pod_that_blocks_the_runtime_is_killed_without_waiting_for_it()
    {
        var pod = Pod(Container("main"));
        _world.Start(pod);
        await _world.SeeAsync(s => s.Phase == "Running");
        var blocked = new TaskCompletionSource();
        _world.Runtime.Stopping = _ => blocked.Task;
        _world.Worker.Update(new PodTarget(pod, Removed: true));
        for (var i = 0; i < 2000 && _world.Cgroups.Count > 0; i++)
        {
            _world.Time.Advance(1);
            await Task.Delay(10);
        }
        var cgroupsWhileBlocked = _world.Cgroups.Count;
        _world.Runtime.Stopping = null;
        blocked.SetResult();
        Assert.Equal(0, cgroupsWhileBlocked);
    }

    [Fact]
    public async Task A_pod_that_blocks_its_worker_is_killed_after_the_grace_period()
    {
        var pod = Pod(Container("main"));
        _world.Start(pod);
        await _world.SeeAsync(s => s.Phase == "Running");
        var (reached, blocked) = (new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), new TaskCompletionSource());
        _world.Reporting = () =>
        {
            reached.TrySetResult();
            blocked.Task.Wait();
        };
        _world.Worker.Wake();
        await reached.Task;
        _world.Worker.Update(new PodTarget(pod, Removed: true));
        _world.Time.Advance(30);
        var cgroupsInTime = _world.Cgroups.Count;
        _world.Worker.Update(new PodTarget(pod, Removed: true));
        _world.Time.Advance(OverduePods.Overdue.Max);
        var cgroupsWhenOverdue = _world.Cgroups.Count;
        blocked.SetResult();
        Assert.Equal((1, 0), (cgroupsInTime, cgroupsWhenOverdue));
    }

    [Fact]
    public async Task A_pod_that_the_runtime_cannot_stop_is_killed_by_its_cgroup_after_the_grace_period()
    {
        var pod = Pod(Container("main"));
        _world.Start(pod);
        await _world.SeeAsync(s => s.Phase == "Running");
        var hadCgroup = new List<bool>();
        _world.Runtime.Stopping = grace =>
        {
            if (grace > TimeSpan.Zero) hadCgroup.Add(_world.Cgroups.Count > 0);
            if (hadCgroup.Count == 2) _world.Time.Advance(150);
            return Task.FromException(new RuntimeException("Unknown", "failed to kill container"));
        };
        _world.Worker.Update(new PodTarget(pod, Removed: true));
        await _world.SeeLaterAsync((_, _) => hadCgroup.Count > 2);
        Assert.Equal([true, true, false], hadCgroup.Take(3));
    }
}
