using System.Diagnostics;
using MiniKube.CsiDriver;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules.ContainerInputs;
using MiniKube.Node.Kubelet.Stats;
using MiniKube.Node.Kubelet.Volumes;
using MiniKube.Node.Kubelet.Volumes.Types.Nfs;

namespace MiniKube.Kubelet.Tests.Volumes;

public sealed partial class VolumeTypeSuite
{
    [Theory]
    [InlineData("hostPath by claim")]
    [InlineData("local by claim")]
    [InlineData("nfs by claim")]
    public async Task A_claim_has_the_statistics_of_its_file_system(string name)
    {
        var (volume, pod) = Sample(name);
        var kubelet = Kubelet(volume);
        await kubelet.SetUpAsync(pod, Facts, CancellationToken.None);
        Assert.Equal(new DriveInfo(Data).TotalSize, (await StatsAsync(kubelet)).CapacityBytes);
    }

    [Fact]
    public async Task A_CSI_driver_grows_its_volume_and_reports_its_usage()
    {
        var (volume, pod) = Sample("csi by claim");
        var kubelet = Kubelet(volume);
        var mounted = (await kubelet.SetUpAsync(pod, Facts, CancellationToken.None)).ByName["v"];
        await File.WriteAllBytesAsync(Path.Combine(mounted.HostPath, "file"), new byte[1000]);
        await mounted.Expand!(5000, CancellationToken.None);
        var stats = await StatsAsync(kubelet);
        Assert.Equal((5000, 1000, 4000), (stats.CapacityBytes, stats.UsedBytes, stats.AvailableBytes));
    }

    [Fact]
    public async Task The_files_of_an_export_survive_a_second_mount_that_a_killed_kubelet_has_left()
    {
        var (volume, pod) = Sample("nfs");
        var (kubelet, export) = (Kubelet(volume), volume.Volume.Nfs!.Path);
        var target = (await kubelet.SetUpAsync(pod, Facts, CancellationToken.None)).ByName["v"].HostPath;
        await BindExportAsync(new NfsMount("", export, target, []), CancellationToken.None);
        await File.WriteAllTextAsync(Path.Combine(target, "kept"), "x");
        await Assert.ThrowsAsync<VolumeException>(() => kubelet.TearDownAsync(pod.Uid, CancellationToken.None));
        await kubelet.TearDownAsync(pod.Uid, CancellationToken.None);
        Assert.True(File.Exists(Path.Combine(export, "kept")));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_driver_gets_paths_below_the_folder_in_which_it_has_registered(bool isStandard)
    {
        var standard = Path.Combine(_folder, "standard");
        var root = isStandard ? standard : Paths.Root;
        using var driver = await Node.Kubelet.Volumes.Types.Csi.CsiDriver.ConnectAsync(RunningDriver.Name,
            $"{root}/plugins_registry/{RunningDriver.Name}-reg.sock", new((standard, Paths.Root)), TimeProvider.System, default);
        Assert.Equal($"{root}/pods", driver.PathOf(Paths.Pods));
    }

    /// <summary>Stands in for the kernel's NFS client, which not every machine has.</summary>
    private static async Task BindExportAsync(NfsMount mount, CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(mount.Export);
        using var process = Process.Start("mount", ["--bind", "--make-private", mount.Export, mount.Target]);
        await process.WaitForExitAsync(cancellationToken);
    }

    private async Task<VolumeStats> StatsAsync(VolumeManager kubelet)
    {
        await kubelet.Records().Single().Mounted!.Meter!.RefreshAsync();
        return PodStorage.Measure(Samples.Pod(), kubelet.Records(), Paths, new Time(Samples.Start), default).Volumes.Single();
    }
}
