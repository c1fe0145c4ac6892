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

    private Pod WithVolumeThatNeverComes()
    {
        _world.Storage.Binds = false;
        _world.Storage.Put(Make.Class("fast"));
        _world.Storage.Put(Make.Claim("data", "fast"));
        return Make.Pod("p", cpu: "1").Using("data");
    }
}
