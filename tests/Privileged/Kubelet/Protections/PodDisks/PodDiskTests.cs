using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules.ContainerInputs;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Node.Kubelet.Containers;
using MiniKube.Node.Kubelet.Eviction;
using MiniKube.Node.Kubelet.Files;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Planning;
using MiniKube.Node.Kubelet.Protections.PodDisks;
using MiniKube.Node.Kubelet.Protections.Turns;
using MiniKube.Node.Kubelet.Volumes;
using MiniKube.Node.Kubelet.Volumes.State;
using MiniKube.Node.Kubelet.Volumes.Types.EmptyDir;
using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Protections.PodDisks;

/// <summary>Mounts real loop devices, so it runs as root.</summary>
[Collection(nameof(LoopDevices))]
public sealed class PodDiskTests : IAsyncLifetime
{
    private static readonly Pod Small = Pod(Limited("1Mi"));
    private readonly ConcurrentQueue<string> _displaced = new();
    private readonly WorkerWorld _world = new();

    // Scripts run in the folder of their image, so a relative entry affects only the test that creates it.
    static PodDiskTests() => Environment.SetEnvironmentVariable("PATH", "../fake-programs:" + Environment.GetEnvironmentVariable("PATH"));

    private KubeletPaths Paths => field ??= _world.Services().Paths;

    private string Upper => Path.Combine(Paths.Root, "snapshot", "fs");

    private string Disk => Paths.PodDisk(Small.Uid);

    private string Image => Path.Combine(Paths.Pod(Small.Uid), "disk.img");

    private PodDiskGuard Disks => new(Paths, _world, (_, _) => Task.FromResult<string?>(Upper));

    public async ValueTask InitializeAsync() => await Task.FromResult(Directory.CreateDirectory(Upper).Parent!.CreateSubdirectory("work"));

    public async ValueTask DisposeAsync()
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
    public async Task A_pod_gets_no_disk_if_it_is_critical_or_lacks_a_limit_or_has_started_without_one()
    {
        await Disks.SetUpAsync(Small.With(s => s with { Priority = 2_000_000_000 }));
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
        Assert.True(_world.HasEvent("Warning EphemeralStorageLost: The pod's ephemeral storage was corrupt and is now empty"));
        var data = Directory.CreateDirectory(Paths.EmptyDir(Small.Uid, "data")).FullName;
        VolumeFolders.Unmount(Disk);
        Assert.False(Directory.Exists(data));
        await Disks.SetUpAsync(Small);
        Assert.True(Directory.Exists(data));
    }

    [Theory]
    [InlineData(4, false)]
    [InlineData(8, true)]
    [InlineData(127, true)]
    [InlineData(137, true)]
    public async Task An_image_is_kept_if_the_check_itself_fails(int code, bool isKept)
    {
        Directory.CreateDirectory(Disk);
        await File.WriteAllTextAsync(Image, "data");
        Break("e2fsck", Paths.Pods, code);
        Assert.Equal(isKept, await Record.ExceptionAsync(() => Disks.SetUpAsync(Small)) is VolumeException);
        Assert.Equal(isKept, new FileInfo(Image).Length == 4);
    }

    [Fact]
    public async Task A_pod_runs_without_a_disk_only_until_the_node_has_mounted_one()
    {
        var disks = Disks;
        var broken = Break("mount", Paths.Root, 32);
        await disks.SetUpAsync(Small);
        Assert.False(Directory.Exists(Disk));
        File.Delete(broken);
        await disks.SetUpAsync(Small);
        Assert.True(File.Exists(Image));

        Break("mount", Paths.Root, 127);
        Break("mount", Paths.Pods, 127);
        await Assert.ThrowsAsync<VolumeException>(() => Disks.SetUpAsync(Another("after-restart")));
        await TearDownAsync();
        await Assert.ThrowsAsync<VolumeException>(() => disks.SetUpAsync(Another("later")));
    }

    [Fact]
    public async Task A_removed_disk_that_is_still_in_use_takes_no_space_and_blocks_no_pod()
    {
        await Disks.SetUpAsync(Small);
        using var image = Inode.At(Image);
        using (var mount = Process.Start("mount", ["--bind", Disk, Upper])) await mount.WaitForExitAsync();
        using var held = File.OpenHandle(Path.Combine(Upper, "held"), FileMode.Create, FileAccess.Write);
        RandomAccess.Write(held, new byte[4 << 20], 0);
        RandomAccess.FlushToDisk(held);
        RandomAccess.Write(held, new byte[8 << 20], 0);
        for (var i = 0; i < 500; i++) Directory.CreateDirectory(Path.Combine(Upper, $"{i}"));

        await TearDownAsync();

        Assert.Throws<IOException>(() => RandomAccess.Write(held, new byte[1 << 20], 0));
        Assert.Throws<IOException>(() => Directory.CreateDirectory(Path.Combine(Upper, "new")));
        await Disks.SetUpAsync(Another("next"));
        held.Close();
        VolumeFolders.Unmount(Upper); // writes whatever is still cached
        Assert.InRange(image.AllocatedBytes, 0, 64 << 10);
    }

    [Fact]
    public async Task A_disk_that_cannot_be_discarded_does_not_delay_the_other_unmounts()
    {
        var pod = Small.Mounting(new Volume { Name = "memory", EmptyDir = new() { Medium = "Memory" } });
        var records = new VolumeRecords(Paths, NullLogger.Instance);
        var volumes = TestVolumes.Manager(Paths, new StoredObjects(), records, _world.Time, new EmptyDirType(Paths));
        await Disks.SetUpAsync(pod);
        await volumes.SetUpAsync(pod, _world.Services().Node.Facts(pod, []), default);
        Assert.Single(records.List());
        File.Move(Image, Image + ".moved");
        File.CreateSymbolicLink(Image, "/dev/null"); // cannot be truncated

        await Assert.ThrowsAsync<VolumeException>(() => volumes.TearDownAsync(pod.Uid, default));

        Assert.Empty(records.List());
        Assert.True(File.Exists(Image));
    }

    [Fact]
    public async Task A_new_pod_waits_for_the_disk_of_a_deleted_pod_of_its_namespace()
    {
        await Disks.SetUpAsync(Small);
        var disks = new PodDiskGuard(Paths, _world, (_, _) => Task.FromResult<string?>(null)) { RemovedPods = () => [Small] };
        await Assert.ThrowsAsync<VolumeException>(() => disks.SetUpAsync(Another("next")));
        await disks.SetUpAsync(Small with { Metadata = Small.Metadata! with { Namespace = "other", Uid = "other" } });
        await TearDownAsync();
        await disks.SetUpAsync(Another("next"));
        Assert.True(Directory.Exists(Paths.PodDisk("next")));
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
        await _world.HearAsync(
            "Warning LogsRemoved: Removed the pod's logs: Container main exceeded its local ephemeral storage limit \"1Mi\".");
    }

    [Fact]
    public async Task The_largest_logs_of_a_namespace_are_removed_when_another_pod_finishes()
    {
        Finish(new Pod { Metadata = new() { Namespace = "other", Uid = "other" } }, 200_000);
        Finish(Another("small"), 1);

        var log = await FinishAfterLargeLogsAsync(300_000);

        Assert.Equal(["large"], _displaced);
        Assert.True(File.Exists(log));
        Finish(Another("next"), 1);
        await UntilAsync(() => !File.Exists(log));
        await _world.HearAsync("Warning LogsRemoved: Removed the pod's logs and containers: "
            + "the finished pods of its namespace exceed this node's limit for logs (MiniKube's limit finished-pod-logs: 1 GiB)");
    }

    [Fact]
    public async Task The_logs_of_a_deleted_pod_do_not_count_while_a_finalizer_keeps_it()
    {
        var log = await FinishAfterLargeLogsAsync(60_000);
        _world.Worker.Update(new(Small with { Metadata = Small.Metadata! with { DeletionTimestamp = Samples.Start } }));
        await UntilAsync(() => !File.Exists(log));

        Finish(Another("kept"), 70_000);
        Finish(Another("next"), 1);

        Assert.Equal(["large"], _displaced);
    }

    [Fact]
    public void A_pod_that_was_deleted_by_force_gives_up_its_disk_soon() =>
        Assert.Equal(PodTarget.MinimumGrace, new PodTarget(Small, Removed: true).LimitedBy(_world.Services().Guards).GraceSeconds);

    private static Pod Another(string uid) => Small with { Metadata = Small.Metadata! with { Uid = uid } };

    private Task TearDownAsync() => TestVolumes.Manager(Paths).TearDownAsync(Small.Uid, default);

    /// <summary>Makes a program fail for the images in the subfolders of a folder, until the returned file is deleted.</summary>
    private static string Break(string program, string folder, int code)
    {
        var file = Path.Combine(Directory.CreateDirectory(Path.Combine(folder, "fake-programs")).FullName, program);
        File.WriteAllText(file, $"#!/bin/sh\nexit {code}\n");
        File.SetUnixFileMode(file, KubeletPaths.PrivateFolder);
        return file;
    }

    private static Container Limited(string limit) => Container("main") with
    {
        Resources = new ResourceRequirements { Limits = new Dictionary<string, Quantity> { ["ephemeral-storage"] = new(limit) } },
    };

    private async Task<string?> OverLimitAsync()
    {
        var reader = new PodUsageReader(_world.Runtime, _world, "/", Paths, NullLogger.Instance, (_, _) => Task.FromResult<string?>(Upper),
            new BackgroundWalks<PodUsage>(_world.Time, NullLogger.Instance));
        return EvictionPlan.OverLimit(Assert.Single(await reader.ReadAsync([Small], hasDisks: true, default)))?.Message;
    }

    private static async Task UntilAsync(Func<bool> condition)
    {
        using var guard = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        while (!condition()) await Task.Delay(10, guard.Token);
    }

    private void Finish(Pod pod, long logBytes)
    {
        _world.Finished.Add(pod, configBytes: 0, _ => _displaced.Enqueue(pod.Uid));
        _world.Finished.SetLogs(pod, logBytes);
    }

    /// <summary>Runs a pod to its end. Its logs have been counted once an earlier pod is displaced.</summary>
    /// <returns>The path of its log.</returns>
    private async Task<string> FinishAfterLargeLogsAsync(int logBytes)
    {
        Finish(Another("large"), 300_000);
        _world.Start(Small.With(s => s with { RestartPolicy = "Never" }));
        await _world.SeeAsync(s => s.Phase == "Running");
        var log = Path.Combine(SandboxConfig.LogDirectory(Paths.Logs, Small), "main", "0.log");
        await File.WriteAllBytesAsync(log, new byte[logBytes]);
        _world.Runtime.Exit("main", 0);
        _world.Worker.Wake();
        await UntilAsync(() => !_displaced.IsEmpty);
        return log;
    }
}
