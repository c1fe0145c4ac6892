using System.Diagnostics;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules.ContainerInputs;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Volumes;
using MiniKube.Node.Kubelet.Volumes.Claims;
using MiniKube.Node.Kubelet.Volumes.Types.Local;
using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Volumes;

/// <summary>The disk is a real loop device, so this runs as root. Every step is made by a newly started kubelet.</summary>
[Collection(nameof(LoopDevices))]
public sealed class DiskVolumeTests : IAsyncLifetime
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-disk-").FullName;

    /// <summary>A link to the device, like those in <c>/dev/disk/by-id</c>.</summary>
    private string Disk => Path.Combine(_folder, "disk");

    private KubeletPaths Paths => new(Path.Combine(_folder, "kubelet"), _folder);

    private ResolvedVolume Volume => VolumeSamples.Claimed(
        new PersistentVolumeSpec { Local = new LocalVolumeSource { Path = Disk }, MountOptions = ["noatime"] });

    private VolumeManager Kubelet => TestVolumes.Manager(Paths, VolumeSamples.Objects(Volume), new DiskType(Paths));

    public async ValueTask InitializeAsync() =>
        await RunAsync("""truncate -s 8M "$1.img"; ln -s "$(losetup --find --show "$1.img")" "$1" """);

    public async ValueTask DisposeAsync()
    {
        await RunAsync("""losetup --detach "$(readlink "$1")" """);
        VolumeFolders.Remove(_folder);
    }

    [Fact]
    public async Task A_blank_disk_is_formatted_once_and_mounted_for_all_its_pods()
    {
        var path = await SetUpAsync("a");
        await File.WriteAllTextAsync(Path.Combine(path, "kept"), "x");
        Assert.Equal(path, await SetUpAsync("b"));
        await Kubelet.TearDownAsync("a", default);
        Assert.Contains(" ext4 rw,noatime", Assert.Single(Mounts()), StringComparison.Ordinal);

        await Kubelet.TearDownAsync("b", default);
        Assert.Empty(Mounts());
        Assert.Equal("x", await File.ReadAllTextAsync(Path.Combine(await SetUpAsync("c"), "kept")));
    }

    [Fact]
    public async Task A_disk_is_unmounted_if_the_root_is_a_link()
    {
        Directory.CreateSymbolicLink(Path.Combine(_folder, "kubelet"), Directory.CreateDirectory(Path.Combine(_folder, "data")).FullName);

        Assert.StartsWith(Path.Combine(_folder, "kubelet"), await SetUpAsync("a"), StringComparison.Ordinal);
        Assert.Single(Mounts());
        await Kubelet.TearDownAsync("a", default);

        Assert.Empty(Mounts());
    }

    [Fact]
    public async Task A_disk_with_other_content_is_left_alone()
    {
        await RunAsync("""mkswap -q "$1" """);
        var before = await File.ReadAllBytesAsync(Disk + ".img");

        var error = await Assert.ThrowsAsync<VolumeException>(() => SetUpAsync("a"));

        Assert.StartsWith("MountVolume.MountDevice failed for volume \"pv\" : mount: ", error.Message, StringComparison.Ordinal);
        Assert.Equal(before, await File.ReadAllBytesAsync(Disk + ".img"));
    }

    private async Task RunAsync(string script)
    {
        using var shell = Process.Start("sh", ["-ec", script, "sh", Disk]);
        await shell.WaitForExitAsync();
        Assert.Equal(0, shell.ExitCode);
    }

    private IEnumerable<string> Mounts() =>
        File.ReadAllLines("/proc/self/mounts").Where(m => m.Contains(_folder, StringComparison.Ordinal));

    private async Task<string> SetUpAsync(string uid)
    {
        var pod = Pod().Mounting(Volume.Volume);
        var facts = new PodFacts([], [], new Dictionary<string, Quantity>());
        return (await Kubelet.SetUpAsync(pod with { Metadata = pod.Metadata! with { Uid = uid } }, facts, default)).ByName["v"].HostPath;
    }
}
