using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Node.Kubelet.Eviction;
using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Eviction;

/// <summary>Evictions while the measurement of the pod "slow" does not finish.</summary>
public sealed class SlowWalkTests : IAsyncLifetime, IPodCgroups
{
    private readonly WorkerWorld _world = new();
    private readonly CancellationTokenSource _stop = new(TimeSpan.FromMinutes(1));
    private readonly TaskCompletionSource _walkBegan = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _walkMayEnd = new();
    private readonly KubeletPaths _paths;
    private readonly PodManager _pods;
    private readonly EvictionLoop _eviction;
    private NodePressures _pressures = new(false, false, false);

    public SlowWalkTests()
    {
        var services = _world.Services();
        _paths = services.Paths;
        _pods = new PodManager(services, new PodCheckpoint(_paths, NullLogger.Instance), () => null);
        var usages = new PodUsageReader(_world.Runtime, this, "/", _paths, NullLogger.Instance,
            (_, _) => Task.FromResult<string?>(null),
            new BackgroundWalks<PodUsage>(_world.Time, NullLogger.Instance));
        _eviction = new EvictionLoop(_pods, usages, () => _pressures, _ => Task.FromResult(false), _world.Time, NullLogger.Instance);
    }

    public async ValueTask InitializeAsync()
    {
        _pods.Start(_stop.Token);
        await StartAsync("slow");
        await StartAsync("other");
    }

    public async ValueTask DisposeAsync()
    {
        _walkMayEnd.TrySetResult();
        await _stop.CancelAsync();
        await _pods.DrainAsync();
        await _world.DisposeAsync();
        _stop.Dispose();
    }

    [Theory]
    [InlineData(true, "memory")]
    [InlineData(false, "pids")]
    public async Task A_lack_of_memory_or_process_ids_does_not_wait(bool lacksMemory, string resource)
    {
        await RoundAsync();
        await _walkBegan.Task.WaitAsync(_stop.Token);
        _pressures = new NodePressures(lacksMemory, Disk: true, Pids: !lacksMemory);
        await RoundAsync();
        Assert.True(_world.HasEvent($"Warning Evicted: The node was low on resource: {resource}. "));
    }

    [Fact]
    public async Task Limits_are_enforced_in_other_namespaces_and_when_the_measurement_has_finished()
    {
        await File.WriteAllBytesAsync(Path.Combine(_paths.EmptyDir("other", "v"), "file"), new byte[2 << 20]);
        await File.WriteAllBytesAsync(Path.Combine(_paths.EmptyDir("slow", "v"), "file"), new byte[2 << 20]);
        while (!IsEvicted("other")) await RoundAsync();
        for (var round = 0; round < 40; round++) await RoundAsync();
        Assert.False(IsEvicted("slow"));
        _walkMayEnd.SetResult();
        while (!IsEvicted("slow")) await RoundAsync();
    }

    [Fact]
    public async Task A_full_disk_waits_for_the_measurement_and_then_evicts_the_pod_that_has_none()
    {
        _pressures = new NodePressures(false, Disk: true, false);
        for (var round = 0; round < 30; round++) await RoundAsync();
        Assert.False(_world.HasEvent("Warning Evicted: The node was low on resource: ephemeral-storage. "));
        await RoundAsync();
        while (!IsEvicted("slow") && !IsEvicted("other")) await Task.Delay(10, _stop.Token);
        Assert.False(IsEvicted("other"));
    }

    [Fact]
    public async Task A_pod_that_has_just_started_is_not_assumed_to_have_filled_the_disk()
    {
        await File.WriteAllBytesAsync(Path.Combine(_paths.EmptyDir("other", "v"), "file"), new byte[100_000]);
        _pressures = new NodePressures(false, Disk: true, false);
        for (var round = 0; round < 31; round++) await RoundAsync();
        while (!IsEvicted("slow")) await Task.Delay(10, _stop.Token);
        await StartAsync("new-slow");
        await RoundAsync();
        while (!IsEvicted("new-slow") && !IsEvicted("other")) await Task.Delay(10, _stop.Token);
        Assert.False(IsEvicted("new-slow"));
    }

    CgroupUsage IPodCgroups.Measure(string path) => new(0, 0, path.EndsWith("slow", StringComparison.Ordinal) ? SlowProcesses() : []);

    NamespaceMemory IPodCgroups.MeasureNamespace(string path) => default;

    bool IPodCgroups.Ensure(string path, CgroupLimits limits) => throw new NotSupportedException();

    bool IPodCgroups.Remove(string path) => throw new NotSupportedException();

    IReadOnlyList<(string Uid, string Path)> IPodCgroups.List(string cgroupRoot) => throw new NotSupportedException();

    void IPodCgroups.LimitNamespaces(string cgroupRoot, long pids) => throw new NotSupportedException();

    /// <summary>The processes are read as the last step of measuring the disks of a pod.</summary>
    private IEnumerable<string> SlowProcesses()
    {
        _walkBegan.TrySetResult();
        _walkMayEnd.Task.Wait();
        yield break;
    }

    private async Task StartAsync(string name)
    {
        var volume = new Volume { Name = "v", EmptyDir = new EmptyDirVolumeSource { SizeLimit = new Quantity("1Mi") } };
        _pods.Apply(Pod().Mounting(volume) with { Metadata = new ObjectMeta { Namespace = name, Name = name, Uid = name } });
        while (_world.Latest(name)?.Phase != "Running") await Task.Delay(10, _stop.Token);
    }

    private bool IsEvicted(string uid) => _world.Latest(uid)?.Reason == PodFailure.Evicted;

    private async Task RoundAsync()
    {
        var round = Task.Run(() => _eviction.RunOnceAsync(_stop.Token));
        while (await Task.WhenAny(round, Task.Delay(20)) != round)
        {
            _stop.Token.ThrowIfCancellationRequested();
            _world.Time.Advance(1);
        }
        await round;
        await Task.Delay(10, _stop.Token);
        _world.Time.Advance(10);
    }
}
