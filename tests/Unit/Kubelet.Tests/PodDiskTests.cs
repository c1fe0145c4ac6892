using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Node.Kubelet.Eviction;
using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests;

/// <summary>Mounts real loop devices, so it runs as root.</summary>
public sealed class PodDiskTests : IAsyncLifetime
{
    private static readonly Pod Small = Pod(Limited("1Mi"));
    private readonly WorkerWorld _world = new();

    private KubeletPaths Paths => field ??= _world.Services().Paths;

    private string Upper => Path.Combine(Paths.Root, "snapshot", "fs");

    private string Disk => Paths.PodDisk(Small.Uid);

    private string Image => Path.Combine(Paths.Pod(Small.Uid), "disk.img");

    private PodDisks Disks => new(Paths, _world, (_, _) => Task.FromResult<string?>(Upper));

    public Task InitializeAsync() => Task.FromResult(Directory.CreateDirectory(Upper).Parent!.CreateSubdirectory("work"));

    public async Task DisposeAsync()
    {
        VolumeFolders.Unmount(Paths.Root);
        await _world.DisposeAsync();
    }

    [Fact]
    public async Task A_hidden_file_in_a_layer_is_limited_and_counted()
    {
        File.SetUnixFileMode(Upper, UnixFileMode.UserExecute);
        await Disks.SetUpAsync(Small);
        await Disks.MoveLayerAsync(Small, "main", "id", default);
        Assert.Equal(UnixFileMode.UserExecute, File.GetUnixFileMode(Upper));
        Assert.Null(await OverLimitAsync());

        using var hidden = File.OpenHandle(Path.Combine(Upper, "hidden"), FileMode.Create, FileAccess.Write);
        File.Delete(Path.Combine(Upper, "hidden"));

        Assert.Throws<IOException>(() => RandomAccess.Write(hidden, new byte[18 << 20], 0));
        Assert.Equal("Pod ephemeral local storage usage exceeds the total limit of containers 1Mi. ", await OverLimitAsync());
    }

    [Theory]
    [InlineData("0", 1)]
    [InlineData("1Gi", 1 << 30)]
    [InlineData("7Ei", 1 << 30)]
    public async Task The_disk_holds_more_than_the_limit_and_takes_little_space(string limit, long least)
    {
        await Disks.SetUpAsync(Pod(Limited(limit)));
        Assert.True(new DriveInfo(Disk).AvailableFreeSpace > least);
        Assert.InRange(DiskUsage.Of(Image).Bytes, 1, 64 << 20);
    }

    [Fact]
    public async Task A_pod_gets_no_disk_if_a_container_has_no_limit_or_if_it_has_started_without_one()
    {
        await Disks.SetUpAsync(Small.With(s => s with { InitContainers = [Container("init")] }));
        Directory.CreateDirectory(Paths.Container(Small.Uid, "main"));
        await Disks.SetUpAsync(Small);
        Assert.False(Directory.Exists(Disk));
    }

    [Fact]
    public async Task A_damaged_image_is_replaced_and_a_sound_one_is_kept()
    {
        Directory.CreateDirectory(Disk);
        await File.WriteAllTextAsync(Image, "damaged");
        await Disks.SetUpAsync(Small);
        var data = Directory.CreateDirectory(Paths.EmptyDir(Small.Uid, "data")).FullName;
        VolumeFolders.Unmount(Disk);
        Assert.False(Directory.Exists(data));
        await Disks.SetUpAsync(Small);
        Assert.True(Directory.Exists(data));
    }

    [Fact]
    public async Task A_namespace_that_keeps_a_deleted_disk_open_gets_no_other()
    {
        await Disks.SetUpAsync(Small);
        await using var held = File.Create(Paths.SystemFile(Small.Uid, "hosts"));
        VolumeFolders.Remove(Paths.Pod(Small.Uid));
        await Assert.ThrowsAsync<VolumeException>(() => Disks.SetUpAsync(Small));
        await Disks.SetUpAsync(Small with { Metadata = Small.Metadata! with { Namespace = "other", Uid = "other" } });
    }

    [Fact]
    public async Task A_pod_runs_with_another_snapshotter_and_leaves_neither_its_disk_nor_oversized_logs()
    {
        _world.Start(Small.With(s => s with { RestartPolicy = "Never" }));
        await _world.SeeAsync(s => s.Phase == "Running");
        Assert.True(_world.HasEvent("Warning StorageLimitNotEnforced: The ephemeral-storage limit is enforced only by eviction: "
            + "the runtime does not use containerd's overlayfs snapshotter"));
        var log = Path.Combine(SandboxConfig.LogDirectory(Paths.Logs, Small), "main", "0.log");
        await File.WriteAllBytesAsync(log, new byte[2 << 20]);

        _world.Runtime.Exit("main", 0);
        _world.Worker.Wake();

        using var guard = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        while (File.Exists(log) || File.Exists(Image)) await Task.Delay(10, guard.Token);
    }

    [Fact]
    public void A_pod_that_was_deleted_by_force_gives_up_its_disk_soon() =>
        Assert.Equal(PodTarget.MinimumGrace, new PodTarget(Small, Removed: true).GraceSeconds);

    private static Container Limited(string limit) => Container("main") with
    {
        Resources = new ResourceRequirements { Limits = new Dictionary<string, Quantity> { ["ephemeral-storage"] = new(limit) } },
    };

    private async Task<string?> OverLimitAsync()
    {
        var reader = new PodUsageReader(_world.Runtime, _world, "/", Paths, NullLogger.Instance, (_, _) => Task.FromResult<string?>(Upper));
        return EvictionPlan.OverLimit(Assert.Single(await reader.ReadAsync([Small], hasDisks: true, default)))?.Message;
    }
}
