using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Node.Kubelet.Devices.Claims;
using MiniKube.Node.Kubelet.Volumes.Types.Csi;
using ResourceClaim = MiniKube.Machinery.Api.Types.Devices.ResourceClaim;

namespace MiniKube.Kubelet.Tests.Devices.Claims;

/// <summary>The parts of a kubelet that deal with claims, and their drivers. The API server has the claim <c>cards</c>.</summary>
internal sealed class ClaimNode : IAsyncDisposable
{
    private readonly List<CardDriver> _started = [];

    public ClaimNode()
    {
        var folder = Directory.CreateTempSubdirectory("mk-dra-").FullName;
        Paths = new KubeletPaths(folder, folder);
        Directory.CreateDirectory(Paths.PluginRegistry);
        Restart();
    }

    public KubeletPaths Paths { get; }

    /// <summary>It is ahead of the real clock, so that no call times out.</summary>
    public FakeTimeProvider Time { get; } = new(TimeProvider.System.GetUtcNow().AddDays(1));

    public StoredObjects Api { get; } = new(Claim());

    public MetricRegistry Metrics { get; private set; } = null!;

    public DraDrivers Drivers { get; private set; } = null!;

    public ClaimManager Claims { get; private set; } = null!;

    public PluginRegistrations Plugins { get; private set; } = null!;

    public IEnumerable<ClaimRecord> OnDisk => new ClaimRecords(Paths, NullLogger.Instance).All;

    public static ResourceClaim Claim(string uid = "c-1", string device = "a") => new()
    {
        Metadata = new() { Namespace = "shop", Name = "cards", Uid = uid },
        Status = new()
        {
            Allocation = new() { Devices = new() { Results = [new() { Driver = CardDriver.Name, Pool = "pool", Device = device }] } },
            ReservedFor = [new() { Uid = "u-1" }, new() { Uid = "u-2" }],
        },
    };

    public static Pod User(string uid = "u-1", string? request = null)
    {
        var pod = Samples.Pod(Samples.Container("main") with { Resources = new() { Claims = [new() { Name = "c", Request = request }] } })
            .With(spec => spec with { RestartPolicy = "Never", ResourceClaims = [new() { Name = "c", ResourceClaimName = "cards" }] });
        return pod with { Metadata = pod.Metadata! with { Uid = uid } };
    }

    /// <summary>Keeps only what is on the disk.</summary>
    public void Restart()
    {
        Drivers?.Dispose();
        Metrics = new(includeProcess: false);
        var records = new ClaimRecords(Paths, NullLogger.Instance);
        var metrics = new DraMetrics(Metrics, records, Time);
        Drivers = new DraDrivers(Paths, metrics, Time, NullLogger.Instance);
        Claims = new ClaimManager(Api, Drivers, records, metrics);
        Plugins = new(Paths, new CsiDrivers(), (_, _) => Task.CompletedTask, Time, NullLogger.Instance) { Handlers = [Drivers] };
    }

    public string Socket(string name = "card") => Path.Combine(Paths.PluginRegistry, name);

    public async Task<CardDriver> InstallAsync(string version = DraDriver.V1, string name = "card")
    {
        _started.Add(new CardDriver(version));
        await _started[^1].StartAsync(Socket(name));
        Assert.True(await Plugins.LookAsync(default));
        return _started[^1];
    }

    public async Task<string> CardsOfAsync(Pod pod) =>
        string.Concat((await Claims.EditsAsync(pod, pod.Spec!.Containers[0], default)).CdiDevices.Select(id => id.Split('=')[1]));

    /// <param name="seconds">How far the clock moves between two looks.</param>
    public async Task UntilAsync(Func<bool> holds, int seconds = 0)
    {
        using var guard = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        while (!holds())
        {
            Time.Advance(TimeSpan.FromSeconds(seconds));
            await Task.Delay(10, guard.Token);
        }
    }

    public async ValueTask DisposeAsync()
    {
        Drivers.Dispose();
        foreach (var driver in _started) await driver.StopAsync();
        Directory.Delete(Paths.Root, recursive: true);
    }
}
