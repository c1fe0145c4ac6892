using System.Threading.Channels;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.CsiDriver;
using MiniKube.Machinery.Api.Types.Storage;
using MiniKube.Node.Kubelet.Volumes.Types.Csi;
using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Volumes;

/// <summary>A driver registers with a limit of 100 volumes, and then has room for only 7.</summary>
public sealed class CsiVolumeLimitsTests : IAsyncLifetime
{
    private const int ResourceExhausted = 8, Internal = 13;
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-csi-").FullName;
    private readonly CancellationTokenSource _stop = new(TimeSpan.FromMinutes(2));
    private readonly Channel<int?> _reported = Channel.CreateUnbounded<int?>();
    private readonly CsiDrivers _drivers = new();
    private RunningDriver _driver = null!;
    private Task _plugins = Task.CompletedTask;

    private KubeletPaths Paths => new(_folder, _folder);

    private long Limit => _drivers.List()[0].Info.MaxVolumesPerNode;

    public async ValueTask InitializeAsync()
    {
        _driver = await RunningDriver.StartAsync(Directory.CreateDirectory(Paths.PluginRegistry).FullName, _folder);
        _plugins = new PluginRegistrations(Paths, _drivers,
            (drivers, token) => _reported.Writer.WriteAsync(CsiNodeObject.Describe(drivers).Drivers[0].Allocatable?.Count, token).AsTask(),
            TimeProvider.System, NullLogger.Instance).RunAsync(_stop.Token);
        Assert.Equal(100, await _reported.Reader.ReadAsync(_stop.Token));
        _driver.MaxVolumes = 7;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _plugins.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach (var driver in _drivers.List()) driver.Dispose();
        await _driver.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
        _stop.Dispose();
    }

    [Fact]
    public async Task The_limit_is_reported_again_at_the_period_of_the_CSIDriver()
    {
        var (time, driver) = (new TestTime(), Driver(period: null));
        var limits = new CsiVolumeLimits(_drivers, _ => driver, time, NullLogger.Instance);
        await limits.CheckAsync(default);
        time.Advance(25);
        await limits.CheckAsync(default);
        driver = Driver(period: 30);
        Assert.Equal(TimeSpan.FromSeconds(5), await limits.CheckAsync(default));
        Assert.Equal(100, Limit);

        time.Advance(5);
        await limits.CheckAsync(default);

        Assert.Equal(7, await _reported.Reader.ReadAsync(_stop.Token));
        _driver.MaxVolumes = 6;
        time.Advance(29);
        await limits.CheckAsync(default);
        Assert.Equal(7, Limit);
    }

    [Theory]
    [InlineData(null, ResourceExhausted)]
    [InlineData(60L, Internal)]
    public async Task Other_failed_attachments_leave_the_limit_as_it_is(long? period, int code)
    {
        var (volumes, pod) = FailingAttachment(period, code);
        var error = await Assert.ThrowsAsync<VolumeException>(
            () => volumes.SetUpAsync(pod, new PodFacts([], [], new Dictionary<string, Quantity>()), default));
        Assert.IsNotType<AttachLimitException>(error.GetBaseException());
        Assert.Equal(100, Limit);
    }

    [Fact]
    public async Task An_exhausted_node_reports_its_limit_at_once_and_later_rejects_the_pod()
    {
        var (volumes, pod) = FailingAttachment(period: 3600, ResourceExhausted);
        await using var world = new WorkerWorld();
        await using var worker = new PodWorker(world.Services() with { Volumes = volumes }, new PodTarget(pod));
        using var end = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        var run = worker.RunAsync(end.Token);

        Assert.Equal(7, await _reported.Reader.ReadAsync(_stop.Token));
        await world.HearAsync("Warning FailedMount: MountVolume.MountDevice failed for volume \"pv\" : no free slot");
        Assert.Null(worker.Target.Failure);
        var failed = world.SeeAsync(status => status.Phase == "Failed");
        while (await Task.WhenAny(failed, Task.Delay(20, _stop.Token)) != failed) world.Time.Advance(30);

        Assert.Equal("VolumeAttachmentLimitExceeded", (await failed).Reason);
        await end.CancelAsync();
        await run.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private static CSIDriver Driver(long? period) =>
        new() { Metadata = new() { Name = RunningDriver.Name }, Spec = new() { NodeAllocatableUpdatePeriodSeconds = period } };

    private (VolumeManager, Pod) FailingAttachment(long? period, int code)
    {
        var volume = VolumeSamples.All["csi by claim"]("disk");
        var objects = VolumeSamples.Objects(volume);
        objects.Objects.RemoveAll(o => o is CSIDriver);
        objects.Objects.AddRange(Driver(period), new VolumeAttachment
        {
            Metadata = new() { Name = VolumeAttachments.NameOf("disk", RunningDriver.Name, "node-1") },
            Status = new() { AttachError = new() { Message = "no free slot", ErrorCode = code } },
        });
        var type = new CsiType(_drivers, new CsiAttachments(objects, "node-1", _ => true, TimeProvider.System), objects, null!, Paths);
        return (TestVolumes.Manager(Paths, objects, type), Pod().Mounting(volume.Volume));
    }
}
