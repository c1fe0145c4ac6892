using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Scheduler.Tests;

/// <summary>Pods that are deleted after they were taken from the queue.</summary>
public sealed class DeletedPodTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);
    private readonly World _world = new World().Nodes(Make.Node("a", cpu: "1"));

    public void Dispose() => _world.Dispose();

    [Fact]
    public async Task The_wait_for_a_volume_ends_with_the_pod()
    {
        var pod = WithVolumeThatNeverComes();
        _world.Watch.PodAdded(pod);
        var binding = await _world.ScheduleNextAsync();
        _world.Watch.PodDeleted(pod);
        await binding.WaitAsync(Patience);
        Assert.Empty(_world.Statuses);
    }

    [Fact]
    public async Task A_binding_is_not_cancelled_by_its_own_event()
    {
        var pod = WithVolumeThatNeverComes();
        _world.Storage.Binds = true;
        _world.BindFails = _ =>
        {
            _world.Watch.PodUpdated(pod, pod with { Spec = pod.Spec! with { NodeName = "a" } });
            return null;
        };
        Assert.Equal("a", await _world.ScheduleAsync(pod));
        Assert.StartsWith("Normal Scheduled", Assert.Single(_world.Messages));
    }

    [Fact]
    public async Task A_pod_that_is_deleted_during_its_cycle_takes_no_room()
    {
        await DeleteDuringCycleAsync(WithVolumeThatNeverComes());
        Assert.Empty(_world.Cache.Snapshot().Nodes[0].Pods);
    }

    [Fact]
    public async Task A_pod_that_is_deleted_during_its_cycle_is_not_nominated()
    {
        _world.Watch.PodAdded(Make.Pod("low", cpu: "1", node: "a"));
        await DeleteDuringCycleAsync(Make.Pod("vip", cpu: "1", priority: 1));
        Assert.True(_world.Queue.Nominated.IsEmpty);
    }

    [Fact]
    public async Task A_volume_that_was_assumed_for_a_deleted_pod_is_offered_to_others()
    {
        _world.Storage.HangsFor = "first";
        _world.Storage.Put(Make.Class("local", "kubernetes.io/no-provisioner"));
        _world.Storage.Put(Make.Volume("pv", "local"));
        _world.Storage.Put(Make.Claim("first", "local"));
        _world.Storage.Put(Make.Claim("second", "local"));
        var pod = Make.Pod("p").Using("first");
        _world.Watch.PodAdded(pod);
        var binding = await _world.ScheduleNextAsync();
        Assert.Null(await _world.ScheduleAsync(Make.Pod("q").Using("second")));
        _world.Watch.PodDeleted(pod);
        await binding.WaitAsync(Patience);
        _world.Time.Advance(TimeSpan.FromSeconds(2));
        await _world.DrainAsync();
        Assert.Equal(["q"], _world.Bound.Keys);
    }

    private async Task DeleteDuringCycleAsync(Pod pod)
    {
        using var slots = new SemaphoreSlim(1);
        _world.Watch.PodAdded(pod);
        var queued = await _world.Queue.PopAsync(default);
        _world.Watch.PodDeleted(pod);
        var binding = await _world.Loop.ScheduleOneAsync(queued, slots, default);
        await binding.WaitAsync(Patience);
    }

    private Pod WithVolumeThatNeverComes()
    {
        _world.Storage.Binds = false;
        _world.Storage.Put(Make.Class("fast"));
        _world.Storage.Put(Make.Claim("data", "fast"));
        return Make.Pod("p", cpu: "1").Using("data");
    }
}
