using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Metrics;

namespace MiniKube.Scheduler.Tests;

public sealed class MetricsTests
{
    [Fact]
    public async Task Attempts_are_counted_at_each_extension_point_and_in_the_queue()
    {
        using var world = new World().Nodes(Make.Node("a", cpu: "2"), Make.Node("b", cpu: "2"));
        world.Parts.Metrics.Watch(world.Queue);

        await world.ScheduleAsync(Make.Pod("small", cpu: "1"));
        await world.ScheduleAsync(Make.Pod("large", cpu: "3"));
        world.Nodes(Make.Node("c", cpu: "4"));

        string[] expected =
        [
            "algorithm_duration_seconds_count 2", "_count.*\"Filter\".* 2", "_count.*\"Score\".* 1", "_count.*\"Bind\".*Success.* 1",
            "_count.*PostFilter.*Unschedulable.* 1", "active.*UnschedulablePodAdd.* 2", "unschedulable.*ScheduleAttemptFailure.* 1",
            "backoff.*NodeAdd.* 1",
        ];
        Assert.All(expected, pattern => Assert.Matches(pattern + "\n", world.Parts.Metrics.Registry.Render()));
    }

    [Fact]
    public void Requests_are_in_cores_and_bytes()
    {
        var text = PodResourceMetrics.Of(() => [PodInfo.Of(Make.Pod("p", cpu: "250m", memory: "1Ki", node: "a"))]).Render();
        Assert.Matches("""resource_request.*pod="p",node="a".*resource="cpu",unit="cores"} 0.25\n.*unit="bytes"} 1024\n$""", text);
    }
}
