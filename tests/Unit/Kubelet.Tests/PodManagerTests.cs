using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Node.Kubelet.Eviction;
using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests;

public sealed class PodManagerTests : IAsyncDisposable
{
    private readonly WorkerWorld _world = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly PodManager _pods;
    private readonly PodServices _services;
    private MiniKube.Machinery.Api.Types.Core.Node _node = new() { Metadata = new ObjectMeta { Name = "node-1" } };

    public PodManagerTests()
    {
        var services = _world.Services();
        var allocatable = new Dictionary<string, Quantity> { ["cpu"] = new("4") };
        _services = services with { Node = services.Node with { Allocatable = allocatable } };
        _pods = new PodManager(_services, new PodCheckpoint(_services.Paths, NullLogger.Instance), () => _node);
        _pods.Start(_stop.Token);
    }

    private static Pod Chosen { get; } =
        Pod().With(s => s with { NodeSelector = new Dictionary<string, string> { ["disk"] = "ssd" } });

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _pods.DrainAsync();
        await _world.DisposeAsync();
        _stop.Dispose();
    }

    [Fact]
    public async Task A_pod_may_arrive_before_the_label_that_it_was_scheduled_by()
    {
        _pods.Apply(Chosen);
        _node = _node with { Metadata = _node.Metadata! with { Labels = new Dictionary<string, string> { ["disk"] = "ssd" } } };
        await _world.SeeLaterAsync((s, _) => s.Phase == "Running");
    }

    [Fact]
    public async Task A_pod_that_does_not_fit_the_node_is_refused()
    {
        _pods.Apply(Chosen);
        await _world.SeeLaterAsync((s, _) => s is { Phase: "Failed", Reason: "NodeAffinity" });
    }

    [Fact]
    public void A_pod_that_is_removed_before_it_was_judged_is_forgotten()
    {
        _pods.Apply(Chosen);
        _pods.Remove(Chosen.Uid);
        _world.Time.Advance(2);
        Assert.False(_pods.Knows(Chosen.Uid));
    }

    [Fact]
    public async Task A_restarted_kubelet_resizes_pods_only_when_it_knows_all_of_them()
    {
        static IReadOnlyDictionary<string, Quantity> Cpu(string amount) => new Dictionary<string, Quantity> { ["cpu"] = new(amount) };
        _pods.Apply(Pod(Container("main") with { Resources = new ResourceRequirements { Requests = Cpu("2") } }) with
        {
            Status = new PodStatus
            {
                StartTime = new Time(Start),
                ContainerStatuses = [new ContainerStatus { Name = "main", AllocatedResources = Cpu("1") }],
            },
        });
        var before = await _world.SeeLaterAsync((s, _) => s.Phase == "Running");
        Assert.Equal("1", before.ContainerStatuses![0].AllocatedResources!["cpu"].ToString());
        Assert.Contains(before.Conditions!, c => c is { Type: "PodResizePending", Reason: "Deferred" });
        _pods.Complete();
        await _world.SeeLaterAsync((s, _) => s.ContainerStatuses![0].AllocatedResources!["cpu"].ToString() == "2"
            && s.Conditions!.All(c => c.Type != "PodResizePending"));
    }

    [Fact]
    public void A_long_grace_period_protects_no_pod_that_is_evicted_or_deleted_by_force()
    {
        var pod = Pod() with
        {
            Metadata = new ObjectMeta { DeletionTimestamp = new Time(Start), DeletionGracePeriodSeconds = 4_000_000 },
            Status = new PodStatus { Phase = "Running", StartTime = new Time(Start) },
        };
        Assert.True(EvictionPlan.MayRun(pod));
        Assert.Equal(30, new PodTarget(pod, Removed: true).GraceSeconds);
    }

    [Fact]
    public async Task A_shorter_grace_period_never_delays_the_end()
    {
        var lifecycle = new Lifecycle { PreStop = new LifecycleHandler { Sleep = new SleepAction { Seconds = 1000 } } };
        var pod = Pod(Container("main") with { Lifecycle = lifecycle });
        Pod Deleted(long grace) =>
            pod with { Metadata = pod.Metadata! with { DeletionTimestamp = new Time(Start), DeletionGracePeriodSeconds = grace } };
        const string killing = "Normal Killing: Stopping container main";
        _pods.Apply(pod);
        await _world.SeeLaterAsync((s, _) => s.Phase == "Running");
        _pods.Apply(Deleted(10));
        await _world.HearAsync(killing);
        _world.Time.Advance(6);
        _pods.Apply(Deleted(9));
        await _world.SeeLaterAsync((s, _) => s.Phase == "Failed");
        Assert.Single(_world.Events, killing);
    }

    private PodUsageReader Usages(string? layer) =>
        new(_world.Runtime, _world, "/", _services.Paths, NullLogger.Instance, (_, _) => Task.FromResult(layer));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_writable_layer_counts_even_if_the_runtime_has_not_measured_it(bool statsTimeOut)
    {
        if (statsTimeOut) _world.Runtime.StatsError = new RuntimeException("DeadlineExceeded", "timed out");
        var layer = Directory.CreateDirectory(Path.Combine(_services.Paths.Root, "layer")).FullName;
        await File.WriteAllBytesAsync(Path.Combine(layer, "file"), new byte[1 << 20]);
        _pods.Apply(Pod());
        await _world.SeeLaterAsync((s, _) => s.Phase == "Running");
        var usages = await Usages(layer).ReadAsync([Pod()], hasDisks: true, CancellationToken.None);
        Assert.InRange(Assert.Single(usages).Disk, 1 << 20, 2 << 20);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_pod_is_evicted_with_its_containers_if_unused_images_do_not_free_the_disk(bool listFails)
    {
        var hasImages = true;
        Task<bool> FreeDisk(CancellationToken _) =>
            listFails && !hasImages ? throw new RuntimeException("ResourceExhausted", "too large") : Task.FromResult(hasImages);
        var eviction = new EvictionLoop(_pods, Usages(layer: null),
            () => new NodePressures(Memory: false, Disk: true, Pids: false), FreeDisk, _world.Time,
            NullLogger.Instance);
        _pods.Apply(Pod());
        await _world.SeeLaterAsync((s, _) => s.Phase == "Running");
        const string evicted = "Warning Evicted: The node was low on resource: ephemeral-storage. ";
        await eviction.RunOnceAsync(CancellationToken.None);
        Assert.False(_world.HasEvent(evicted));
        hasImages = false;
        await eviction.RunOnceAsync(CancellationToken.None);
        await eviction.RunOnceAsync(CancellationToken.None);
        await _world.SeeLaterAsync((s, _) => s is { Phase: "Failed", Reason: "Evicted" });
        await _world.Runtime.GoneAsync("main");
        Assert.Single(_world.Events, evicted);
    }
}
