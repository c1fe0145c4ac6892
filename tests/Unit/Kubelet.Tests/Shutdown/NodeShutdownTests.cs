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

        var ended = new NodeShutdown(pods, TimeSpan.FromSeconds(30), TimeSpan.FromSeconds(10), world.Time)
            .EndPodsAsync(PodsKept.None, stop.Token);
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

    [Fact]
    public async Task With_periods_by_priority_the_lowest_pods_end_first()
    {
        await using var world = new WorkerWorld();
        await RunKubeletAsync(world, async (pods, stop) =>
        {
            foreach (var (name, priority) in new[] { ("high", 5000), ("middle", 100), ("below", -5) })
            {
                pods.Apply(Named(name, priority));
                await world.SeeAsync(s => s.ContainerStatuses?[0] is { State.Running: not null } running && running.Name == name);
            }

            ShutdownPeriod[] periods =
                [new(1000, TimeSpan.FromSeconds(30)), new(0, TimeSpan.FromSeconds(10)), new(100, TimeSpan.FromSeconds(20))];
            var ended = new NodeShutdown(pods, TimeSpan.Zero, TimeSpan.Zero, world.Time) { ByPriority = periods }
                .EndPodsAsync(PodsKept.None, stop);
            await world.HearAsync("Normal Killing: Stopping container below");
            while (await Task.WhenAny(ended, Task.Delay(5, stop)) != ended) world.Time.Advance(0.2);
            await world.SeeAsync(s => s.ContainerStatuses?[0] is { Name: "high", State.Terminated: not null });
        });

        Assert.Equal(["stop below 10", "stop middle 20", "stop high 30"], world.Runtime.Calls
            .Where(call => call.StartsWith("stop ", StringComparison.Ordinal) && !call.Contains("sandbox", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_kept_pod_that_exits_with_0_on_its_signal_has_not_succeeded_and_runs_again_after_the_boot()
    {
        await using var world = new WorkerWorld();
        world.Runtime.StopExitCode = 0;
        var (job, late) = (Named("job", 0).With(s => s with { RestartPolicy = "OnFailure" }), Named("late", 0));
        await RunKubeletAsync(world, async (pods, stop) =>
        {
            pods.Apply(job);
            await world.SeeAsync(s => s.ContainerStatuses?[0].State?.Running is not null);
            var ended = new NodeShutdown(pods, TimeSpan.FromSeconds(30), TimeSpan.FromSeconds(10), world.Time)
                .EndPodsAsync(PodsKept.All, stop);
            pods.Apply(late);
            await world.HearAsync("Normal Killing: Stopping container job");
            while (await Task.WhenAny(ended, Task.Delay(5, stop)) != ended || !pods.IsSuspended(job) || !pods.IsSuspended(late))
                world.Time.Advance(0.2);
        });

        Assert.Contains("stop job 20", world.Runtime.Calls);
        Assert.DoesNotContain("start late", world.Runtime.Calls);
        Assert.Equal(("Running", "Pending"), (world.Latest("job")!.Phase, world.Latest("late")!.Phase));
        Assert.Equal(0, world.Latest("job")!.ContainerStatuses![0].LastState!.Terminated!.ExitCode);
        await RunKubeletAsync(world, async (pods, _) =>
        {
            pods.Apply(job with { Status = world.Latest("job") });
            await world.SeeLaterAsync((s, _) => s.ContainerStatuses?[0] is { Name: "job", State.Running: not null, RestartCount: 1 });
            pods.Apply(late with { Status = world.Latest("late") });
            await world.SeeLaterAsync((s, _) => s.ContainerStatuses?[0] is { Name: "late", State.Running: not null });
        });
    }

    [Theory]
    [InlineData(null, "Always", "Irreplaceable,All")]
    [InlineData(null, "OnFailure", "Irreplaceable,All")]
    [InlineData(null, "Never", "")]
    [InlineData("DaemonSet", "Always", "Irreplaceable,All")]
    [InlineData("ReplicaSet", "Always", "All")]
    [InlineData("Job", "OnFailure", "All")]
    [InlineData("Job", "Never", "")]
    public void A_pod_is_kept_if_it_can_run_again_and_has_nowhere_else_to_go(string? owner, string policy, string keptWith) =>
        Assert.Equal(keptWith, string.Join(',', Enum.GetValues<PodsKept>().Where(kept => ShutdownPlan.Keeps(Owned(owner, policy), kept))));

    [Theory]
    [InlineData("ReplicaSet", "Always", "Terminated", true)]
    [InlineData("ReplicaSet", "Always", "NodeShutdown", true)]
    [InlineData("ReplicaSet", "Always", "Evicted", false)]
    [InlineData("ReplicaSet", "Always", null, false)]
    [InlineData("Job", "Never", "Terminated", false)]
    [InlineData(null, "Always", "Terminated", false)]
    public void Only_replaced_pods_of_services_are_deleted_after_the_boot(string? owner, string policy, string? reason, bool expected) =>
        Assert.Equal(expected, ShutdownPlan.IsLeftover(Owned(owner, policy) with { Status = new PodStatus { Reason = reason } }));

    private static async Task RunKubeletAsync(WorkerWorld world, Func<PodManager, CancellationToken, Task> use)
    {
        using var stop = new CancellationTokenSource();
        var services = world.Services();
        var pods = new PodManager(services, new PodCheckpoint(services.Paths, NullLogger.Instance), () => null);
        pods.Start(stop.Token);
        await use(pods, stop.Token).WaitAsync(TimeSpan.FromMinutes(2));
        await stop.CancelAsync();
        await pods.DrainAsync();
    }

    private static Pod Owned(string? owner, string policy) => Named("a", 0).With(s => s with { RestartPolicy = policy }) with
    {
        Metadata = new ObjectMeta
        {
            OwnerReferences = owner is null ? null : [new() { ApiVersion = "v1", Kind = owner, Name = "o", Uid = "o", Controller = true }],
        },
    };

    private static Pod Named(string name, int priority) =>
        Pod(Container(name)).With(s => s with { Priority = priority, TerminationGracePeriodSeconds = 300 })
            with
        { Metadata = new ObjectMeta { Namespace = "default", Name = name, Uid = name } };
}
