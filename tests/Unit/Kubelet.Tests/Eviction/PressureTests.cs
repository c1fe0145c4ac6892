using System.Threading.Channels;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Node.Kubelet.Eviction;
using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Eviction;

/// <summary>Pressure over time, and what it means for new and running pods.</summary>
public sealed class PressureTests
{
    private const long Gi = 1L << 30;
    private const string Soft = "--eviction-soft=memory.available<1Gi --eviction-soft-grace-period=memory.available=1m";

    private static readonly NodeRoom Plenty = new(2 * Gi, 4 * Gi, 50 * Gi, 100 * Gi, 1, 1000);
    private static readonly Dictionary<string, Quantity> Allocatable = new() { ["cpu"] = new("4") };

    private readonly TestTime _time = new();

    [Fact]
    public void A_pressure_is_reported_for_five_more_minutes_and_evicts_nothing_meanwhile()
    {
        var tracker = Tracker("");
        Assert.True(tracker.Observe(Plenty with { MemoryAvailable = 0 }).Memory);
        _time.Advance(299);
        Assert.Equal((false, true), (tracker.Observe(Plenty).IsAny, tracker.Reported.Memory));
        _time.Advance(1);
        Assert.Equal((false, false), (tracker.Observe(Plenty).IsAny, tracker.Reported.Memory));
    }

    [Fact]
    public void A_lack_of_inodes_is_not_reported_as_one_of_space()
    {
        var tracker = Tracker("");
        tracker.Observe(Plenty with { FilesAvailable = 0, FilesTotal = 524_288 });
        tracker.Observe(Plenty);
        Assert.Equal((false, true), (tracker.Reported.Disk, tracker.Reported.Files));
    }

    [Fact]
    public void Without_a_transition_period_a_pressure_ends_at_once()
    {
        var tracker = Tracker("--eviction-pressure-transition-period=0s");
        tracker.Observe(Plenty with { DiskAvailable = 0 });
        Assert.True(tracker.Reported.HasFullDisk);
        tracker.Observe(Plenty);
        Assert.False(tracker.Reported.IsAny);
    }

    [Theory]
    [InlineData(80_000, false)]
    [InlineData(26_000, true)]
    public void Inodes_go_by_their_share(long free, bool isPressure) =>
        Assert.Equal(isPressure, Tracker("").Observe(Plenty with { FilesAvailable = free, FilesTotal = 524_288 }).Files);

    [Fact]
    public void A_soft_threshold_evicts_when_it_has_been_met_for_its_whole_grace_period()
    {
        var (tracker, low) = (Tracker(Soft + " --eviction-max-pod-grace-period=20"), Plenty with { MemoryAvailable = Gi / 2 });
        Assert.Equal((false, true), (tracker.Observe(low).IsAny, tracker.Reported.Memory));
        _time.Advance(50);
        tracker.Observe(Plenty);
        tracker.Observe(low);
        _time.Advance(50);
        Assert.False(tracker.Observe(low).IsAny);
        _time.Advance(10);
        Assert.Equal(new NodePressures(true, false, false) { MaxGraceSeconds = 20 }, tracker.Observe(low));
        Assert.Equal(new NodePressures(true, false, false), tracker.Observe(low with { MemoryAvailable = 0 }));
    }

    [Fact]
    public void Evictions_continue_until_the_minimum_is_reclaimed()
    {
        var tracker = Tracker("--eviction-hard=nodefs.available<10% --eviction-minimum-reclaim=nodefs.available=5Gi");
        long[] free = [12, 9, 12, 15, 12];
        Assert.Equal([false, true, true, false, false], free.Select(n => tracker.Observe(Plenty with { DiskAvailable = n * Gi }).Disk));
    }

    [Fact]
    public void Process_ids_can_have_a_threshold() =>
        Assert.True(Tracker("--eviction-hard=pid.available<50%").Observe(Plenty with { PidsUsed = 600 }).Pids);

    [Theory]
    [InlineData("MemoryPressure", "best effort", false)]
    [InlineData("MemoryPressure", "tolerant", true)]
    [InlineData("MemoryPressure", "burstable", true)]
    [InlineData("DiskPressure", "burstable", false)]
    [InlineData("PIDPressure", "tolerant", false)]
    [InlineData("DiskPressure", "critical", true)]
    [InlineData("Ready", "best effort", true)]
    public void A_node_under_pressure_admits_only_some_pods(string condition, string kind, bool isAdmitted)
    {
        var pod = kind switch
        {
            "tolerant" => Pod().With(s => s with { Tolerations = [new() { Operator = "Exists" }] }),
            "burstable" => Pod(Container("main") with { Resources = new() { Requests = Allocatable } }),
            "critical" => Pod().With(s => s with { Priority = 2_000_000_000 }),
            _ => Pod(),
        };
        var status = new NodeStatus { Conditions = [new() { Type = condition, Status = "True" }] };
        Assert.Equal(isAdmitted ? null : new PodFailure("Evicted", $"Pod was rejected: The node had condition: [{condition}]. "),
            PodAdmission.Check(pod, [], Allocatable, new() { Status = status }));
    }

    [Fact]
    public async Task A_new_pressure_starts_a_round_before_its_time()
    {
        await using var world = new WorkerWorld();
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        var services = world.Services();
        var pods = new PodManager(services, new PodCheckpoint(services.Paths, NullLogger.Instance), () => null);
        pods.Start(stop.Token);
        pods.Apply(Pod());
        await world.SeeAsync(s => s.Phase == "Running");
        var usages = new PodUsageReader(world.Runtime, world, "/", services.Paths, NullLogger.Instance,
            (_, _) => Task.FromResult<string?>(null), new BackgroundWalks<PodUsage>(world.Time, NullLogger.Instance));
        var loop = new EvictionLoop(pods, usages, () => new(Memory: true, false, false), _ => Task.FromResult(false), _time,
            NullLogger.Instance).RunAsync(stop.Token);

        _time.Advance(2);

        await world.HearAsync("Warning Evicted: The node was low on resource: memory. ");
        await stop.CancelAsync();
        await loop.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        await pods.DrainAsync();
    }

    [Fact]
    public async Task A_soft_eviction_gives_one_pod_its_grace_period_until_a_hard_threshold_is_met()
    {
        await using var world = new WorkerWorld();
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        var services = world.Services();
        var pods = new PodManager(services, new PodCheckpoint(services.Paths, NullLogger.Instance), () => null);
        pods.Start(stop.Token);
        foreach (var name in (string[])["a", "b"])
        {
            pods.Apply(Pod() with { Metadata = new ObjectMeta { Namespace = name, Name = name, Uid = name } });
            while (world.Latest(name)?.Phase != "Running") await Task.Delay(10, stop.Token);
        }
        var (ending, graces) = (new TaskCompletionSource(), Channel.CreateUnbounded<double>());
        world.Runtime.Stopping = grace => graces.Writer.TryWrite(grace.TotalSeconds) ? ending.Task : null;
        var pressure = new NodePressures(Memory: true, false, false) { MaxGraceSeconds = 20 };
        var usages = new PodUsageReader(world.Runtime, world, "/", services.Paths, NullLogger.Instance,
            (_, _) => Task.FromResult<string?>(null), new BackgroundWalks<PodUsage>(world.Time, NullLogger.Instance));
        var loop = new EvictionLoop(pods, usages, () => pressure, _ => Task.FromResult(false), world.Time, NullLogger.Instance);

        for (var round = 0; round < 3; round++) await loop.RunOnceAsync(stop.Token);
        Assert.Equal((20, 1), (await graces.Reader.ReadAsync(stop.Token), Evicted()));
        pressure = pressure with { MaxGraceSeconds = null };
        await loop.RunOnceAsync(stop.Token);
        Assert.Equal((2, 1), (world.Events.Count(e => e.StartsWith("Warning Evicted", StringComparison.Ordinal)), Evicted()));

        ending.SetResult();
        await stop.CancelAsync();
        await pods.DrainAsync();

        int Evicted() => pods.List().Count(p => p.Status?.Reason == PodFailure.Evicted);
    }

    [Theory]
    [InlineData(null, 1)]
    [InlineData(20L, 20)]
    [InlineData(long.MaxValue, 30)]
    public void Only_a_soft_eviction_has_a_grace_period(long? most, long seconds)
    {
        var failure = new PodFailure(PodFailure.Evicted, "") { IsSoft = most is not null, MaxGraceSeconds = most ?? long.MaxValue };
        var pod = Pod().With(s => s with { TerminationGracePeriodSeconds = 30 });
        Assert.Equal(seconds, new PodTarget(pod, Failure: failure).GraceSeconds);
    }

    private PressureTracker Tracker(string flags)
    {
        var settings = ResourceSettingsTests.Of(flags);
        return new PressureTracker(settings.Thresholds, settings.Eviction, _time);
    }
}
