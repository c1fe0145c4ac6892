using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules.ContainerInputs;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Protections.PodDisks;
using MiniKube.Node.Kubelet.Volumes;
using MiniKube.Node.Kubelet.Volumes.Claims;
using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Protections.PodDisks;

/// <summary>Mounts real loop devices, so it runs as root. Every step is made by a newly started kubelet.</summary>
[Collection(nameof(LoopDevices))]
public sealed class LoopVolumeTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-loop-").FullName;

    private string Image => Path.Combine(_folder, "pv", "disk.img");

    private ResolvedVolume Volume => VolumeSamples.All["disk image by claim"](Path.Combine(_folder, "pv"));

    private VolumeManager Kubelet => TestVolumes.Manager(Paths, VolumeSamples.Objects(Volume), new LoopType(Paths));

    private KubeletPaths Paths => new(Path.Combine(_folder, "kubelet"), _folder);

    public void Dispose() => VolumeFolders.Remove(_folder);

    [Fact]
    public async Task The_size_is_enforced_and_the_data_survives_a_remount()
    {
        const int noSpace = 28;
        var path = await SetUpAsync("a");
        Assert.Empty(Directory.GetFileSystemEntries(path));
        await File.WriteAllTextAsync(Path.Combine(path, "kept"), "x");
        Assert.Equal(noSpace, Assert.Throws<IOException>(() =>
        {
            for (var i = 0; i < 1000; i++) File.Create(Path.Combine(path, $"f{i}")).Dispose();
        }).HResult);
        Assert.Equal(noSpace, Assert.Throws<IOException>(() => File.AppendAllBytes(Path.Combine(path, "f0"), new byte[1 << 20])).HResult);
        Assert.Equal(1 << 20, new FileInfo(Image).Length);

        await Kubelet.TearDownAsync("a", default);
        Assert.DoesNotContain(_folder, await File.ReadAllTextAsync("/proc/self/mounts"), StringComparison.Ordinal);
        Assert.Equal("x", await File.ReadAllTextAsync(Path.Combine(await SetUpAsync("b"), "kept")));
    }

    [Fact]
    public async Task Pods_share_one_mount()
    {
        Assert.Equal(await SetUpAsync("a"), await SetUpAsync("b"));
        await Kubelet.TearDownAsync("a", default);
        var mount = Assert.Single(await File.ReadAllLinesAsync("/proc/self/mounts"), m => m.Contains(_folder, StringComparison.Ordinal));
        Assert.Contains("nosuid,nodev", mount, StringComparison.Ordinal);
        Assert.Equal("1\n", await File.ReadAllTextAsync($"/sys/block/{Path.GetFileName(mount.Split(' ')[0])}/loop/autoclear"));
    }

    [Fact]
    public async Task A_damaged_image_is_reported_and_not_formatted()
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Image)!);
        await File.WriteAllTextAsync(Image, "damaged");
        var error = await Assert.ThrowsAsync<VolumeException>(() => SetUpAsync("a"));
        Assert.Contains("cannot mount the volume on a loop device", error.Message, StringComparison.Ordinal);
        Assert.Equal("damaged", await File.ReadAllTextAsync(Image));
    }

    [Fact]
    public async Task A_namespace_that_keeps_a_deleted_volume_open_gets_no_other()
    {
        await using var held = File.Create(Path.Combine(await SetUpAsync("a"), "held"));
        await Kubelet.TearDownAsync("a", default);
        foreach (var image in Directory.GetFiles(Path.GetDirectoryName(Image)!)) File.Delete(image);

        var error = await Assert.ThrowsAsync<VolumeException>(() => SetUpAsync("b"));

        Assert.Contains("a deleted volume of this namespace is still in use", error.Message, StringComparison.Ordinal);
    }

    private async Task<string> SetUpAsync(string uid)
    {
        var pod = Pod().Mounting(Volume.Volume);
        var facts = new PodFacts([], [], new Dictionary<string, Quantity>());
        return (await Kubelet.SetUpAsync(pod with { Metadata = pod.Metadata! with { Uid = uid } }, facts, default)).ByName["v"].HostPath;
    }
}
