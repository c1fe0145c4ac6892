using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Preemption;

namespace MiniKube.Scheduler.Tests;

public sealed class NominationTests : IDisposable
{
    private readonly World _world = new World().Nodes(Make.Node("a"));

    public void Dispose() => _world.Dispose();

    [Fact]
    public async Task A_nomination_ends_with_the_last_node()
    {
        _world.Watch.PodAdded(Make.Pod("old", cpu: "3", node: "a"));
        await _world.ScheduleAsync(Make.Pod("urgent", cpu: "3", priority: 9));
        Assert.Equal("a", _world.Statuses[^1].Nominated);
        _world.Watch.NodeDeleted(Make.Node("a"));
        _world.Time.Advance(TimeSpan.FromMinutes(6));
        await _world.DrainAsync();
        Assert.Equal(("urgent", "Unschedulable", "no nodes available to schedule pods", ""), _world.Statuses[^1]);
    }

    [Fact]
    public async Task A_pod_that_waits_for_its_volume_is_nominated_and_a_preemption_returns_it_to_the_queue()
    {
        _world.Storage.Binds = false;
        _world.Storage.Put(Make.Class("fast"));
        _world.Storage.Put(Make.Claim("data", "fast"));
        var waiting = Make.Info(Make.Pod("p").Using("data"));
        _world.Watch.PodAdded(waiting);
        var binding = await _world.ScheduleNextAsync();
        Assert.Equal("a", _world.Expectations["p"]);
        while (_world.Storage.Writes.IsEmpty) await Task.Yield();

        // The writer has no client, so it cannot delete the pod.
        var writer = new PreemptionWriter(null!, null!, _ => _world, _world.Parts.Metrics, _world.Time, NullLogger.Instance)
        {
            Waiting = _world.Waiting,
        };
        await writer.EvictAsync([waiting], Make.Info(Make.Pod("urgent", priority: 9)), "a", default);
        await binding;
        Assert.Equal(("p", "SchedulerError", "preempted by DefaultPreemption", ""), Assert.Single(_world.Statuses));
        Assert.Equal(1, _world.Queue.Count(QueuePlace.Backoff));
        Assert.Empty(_world.Cache.Snapshot().Get("a")!.Pods);
    }
}
