using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Node.Kubelet.Shutdown;
using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Shutdown;

public sealed class NodeShutdownTests
{
    [Fact]
    public async Task Ordinary_pods_end_first_each_kind_within_its_time_and_new_ones_are_rejected()
    {
        await using var world = new WorkerWorld();
        using var stop = new CancellationTokenSource();
        var services = world.Services();
        var pods = new PodManager(services, new PodCheckpoint(services.Paths, NullLogger.Instance), () => null);
        pods.Start(stop.Token);
        foreach (var (name, priority) in new[] { ("critical", 2_000_001_000), ("ordinary", 0) })
        {
            pods.Apply(Named(name, priority));
            await world.SeeAsync(s => s.ContainerStatuses?[0] is { State.Running: not null } running && running.Name == name);
        }

        var ended = new NodeShutdown(pods, TimeSpan.FromSeconds(30), TimeSpan.FromSeconds(10), world.Time).EndPodsAsync(stop.Token);
        await world.HearAsync("Normal Killing: Stopping container ordinary");
        pods.Apply(Named("late", 0));
        while (await Task.WhenAny(ended, Task.Delay(5)) != ended) world.Time.Advance(0.2);

        Assert.Equal(["stop ordinary 20", "stop critical 10"],
            world.Runtime.Calls.Where(c => c.StartsWith("stop ", StringComparison.Ordinal)
            && !c.Contains("sandbox", StringComparison.Ordinal)));
        Assert.Equal(("Failed", "Terminated"), (world.Latest("critical")!.Phase, world.Latest("critical")!.Reason));
        Assert.True(world.HasEvent("Warning NodeShutdown: Pod was rejected as the node is shutting down."));
        await stop.CancelAsync();
        await pods.DrainAsync();
    }

    private static Pod Named(string name, int priority) =>
        Pod(Container(name)).With(s => s with { Priority = priority, TerminationGracePeriodSeconds = 300 })
            with
        { Metadata = new ObjectMeta { Namespace = "default", Name = name, Uid = name } };
}
