using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.CsiDriver;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules.ContainerInputs;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Node.Kubelet.Composition;
using MiniKube.Node.Kubelet.Files;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Volumes;
using MiniKube.Node.Kubelet.Volumes.Claims;
using MiniKube.Node.Kubelet.Volumes.State;
using MiniKube.Node.Kubelet.Volumes.Types;
using MiniKube.Node.Kubelet.Volumes.Types.Csi;
using MiniKube.Node.Kubelet.Volumes.Types.Image;
using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Volumes;

/// <summary>What every type of volume must do. A new type is tested by a sample in <see cref="VolumeSamples"/>. Some types mount, so the
/// tests run as root.</summary>
[Collection(nameof(LoopDevices))]
public sealed partial class VolumeTypeSuite : IAsyncLifetime
{
    private static readonly PodFacts Facts = new([], [], new Dictionary<string, Quantity>());
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-volume-").FullName;
    private readonly CsiDrivers _drivers = new();
    private readonly WorkerWorld _world = new();
    private readonly List<string> _calls = [];
    private RunningDriver? _driver;
    private string? _root;

    private string Data => Path.Combine(_folder, "data");

    private KubeletPaths Paths => new(_root ?? Path.Combine(_folder, "kubelet"), Path.Combine(_folder, "logs"));

    public static TheoryData<string> Names => new(VolumeSamples.All.Keys);

    public async ValueTask InitializeAsync()
    {
        Directory.CreateDirectory(Paths.PluginRegistry);
        _driver = await RunningDriver.StartAsync(Paths.PluginRegistry, Data);
        _driver.Called += _calls.Add;
        var plugins = new PluginRegistrations(Paths, _drivers, (_, _) => Task.CompletedTask, TimeProvider.System, NullLogger.Instance);
        Assert.True(await plugins.LookAsync(CancellationToken.None));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var driver in _drivers.List()) driver.Dispose();
        await _driver!.DisposeAsync();
        await _world.DisposeAsync();
        VolumeFolders.Remove(_folder);
    }

    [Theory]
    [MemberData(nameof(Names))]
    public async Task A_volume_can_be_set_up_and_removed_again_and_again(string name)
    {
        var (volume, pod) = Sample(name);
        var kubelet = Kubelet(volume);
        var path = (await kubelet.SetUpAsync(pod, Facts, CancellationToken.None)).ByName["v"].HostPath;
        Assert.True(Directory.Exists(path));
        Assert.Equal(path, (await kubelet.SetUpAsync(pod, Facts, CancellationToken.None)).ByName["v"].HostPath);
        await kubelet.TearDownAsync(pod.Uid, CancellationToken.None);
        AssertNothingLeft(pod);
        await kubelet.TearDownAsync(pod.Uid, CancellationToken.None);
        Assert.True(Directory.Exists((await kubelet.SetUpAsync(pod, Facts, CancellationToken.None)).ByName["v"].HostPath));
        await kubelet.TearDownAsync(pod.Uid, CancellationToken.None);
    }

    /// <summary>Ends the kubelet before and after each step, there and back. Another one finishes or undoes what it left.</summary>
    [Theory]
    [MemberData(nameof(Names))]
    public async Task A_kubelet_can_be_killed_at_any_moment(string name)
    {
        foreach (var resumes in new[] { true, false })
        {
            var (volume, pod) = Sample(name);
            for (var (moment, killed) = (1, true); killed; moment++)
            {
                killed = await DiesAsync(Kubelet(volume, moment), pod);
                if (resumes)
                {
                    var path = (await Kubelet(volume).SetUpAsync(pod, Facts, CancellationToken.None)).ByName["v"].HostPath;
                    Assert.True(Directory.Exists(path));
                    if (volume.Persistent is not null) await File.WriteAllTextAsync(Path.Combine(path, "kept"), "x");
                }
                await Kubelet(volume).TearDownAsync(pod.Uid, CancellationToken.None);
                AssertNothingLeft(pod);
            }
            if (resumes && volume.Persistent is not null)
                Assert.True(File.Exists(Path.Combine(Data, "disk", volume.IsDiskImage ? "disk.img" : "kept")));
        }
    }

    [Fact]
    public async Task An_inline_volume_does_not_take_the_place_of_a_PersistentVolume_of_its_name()
    {
        var (volume, pod) = Sample("csi by claim");
        pod = pod.Mounting(Sample("csi in the pod").Volume.Volume with { Name = volume.SpecName }, volume.Volume);
        var kubelet = Kubelet(volume);
        var refusal = await Assert.ThrowsAsync<VolumeException>(() => kubelet.SetUpAsync(pod, Facts, CancellationToken.None));
        Assert.EndsWith("rename the inline volume", refusal.Message, StringComparison.Ordinal);
        await kubelet.TearDownAsync(pod.Uid, CancellationToken.None);
        AssertNothingLeft(pod);
    }

    [Fact]
    public async Task A_device_is_staged_once_and_unstaged_when_its_last_pod_has_gone()
    {
        var (volume, first) = Sample("csi by claim");
        var second = first with { Metadata = first.Metadata! with { Uid = "u-2" } };
        var kubelet = Kubelet(volume);
        await kubelet.SetUpAsync(first, Facts, CancellationToken.None);
        await kubelet.SetUpAsync(second, Facts, CancellationToken.None);
        Assert.Equal([$"kubernetes.io/csi/{RunningDriver.Name}^disk"], kubelet.InUse());
        await kubelet.TearDownAsync(first.Uid, CancellationToken.None);
        Assert.DoesNotContain("unstage disk", _calls);
        await kubelet.TearDownAsync(second.Uid, CancellationToken.None);
        Assert.Equal("unstage disk", _calls[^1]);
        Assert.Empty(kubelet.InUse());
    }

    [Fact]
    public async Task A_volume_for_one_pod_is_not_given_to_another()
    {
        var (volume, first) = Sample("local by claim");
        var persistent = volume.Persistent!;
        volume = volume with { Persistent = persistent with { Spec = persistent.Spec! with { AccessModes = ["ReadWriteOncePod"] } } };
        var second = first with { Metadata = first.Metadata! with { Uid = "u-2" } };
        var kubelet = Kubelet(volume);
        await kubelet.SetUpAsync(first, Facts, CancellationToken.None);
        var refusal = await Assert.ThrowsAsync<VolumeException>(() => kubelet.SetUpAsync(second, Facts, CancellationToken.None));
        Assert.Equal("MountVolume.SetUp failed for volume \"pv\" : volume uses the ReadWriteOncePod access mode and is already in use by "
            + "another pod", refusal.Message);
        await kubelet.TearDownAsync(first.Uid, CancellationToken.None);
        await kubelet.SetUpAsync(second, Facts, CancellationToken.None);
    }

    [Fact]
    public async Task The_group_of_a_pod_gets_the_volume_but_not_what_links_lead_to()
    {
        var (volume, pod) = Sample("local by claim");
        var outside = Directory.CreateDirectory(Path.Combine(_folder, "outside")).FullName;
        Directory.CreateDirectory(Path.Combine(Data, "disk", "inner"));
        Directory.CreateSymbolicLink(Path.Combine(Data, "disk", "inner", "link"), outside);
        pod = pod.With(s => s with { SecurityContext = new PodSecurityContext { FsGroup = 1234 } });
        await Kubelet(volume).SetUpAsync(pod, Facts, CancellationToken.None);
        string[] folders = [Path.Combine(Data, "disk"), Path.Combine(Data, "disk", "inner"), outside];
        Assert.Equal([1234L, 1234L, 0L], folders.Select(GroupOf));
    }

    [Fact]
    public async Task A_restarted_kubelet_leaves_the_files_of_a_running_pod_as_they_are()
    {
        var (volume, pod) = Sample("local by claim");
        pod = pod.With(s => s with { SecurityContext = new PodSecurityContext { FsGroup = 1234 } });
        await Kubelet(volume).SetUpAsync(pod, Facts, CancellationToken.None);
        var file = Path.Combine(Data, "disk", "key");
        await File.WriteAllTextAsync(file, "x");
        File.SetUnixFileMode(file, UnixFileMode.UserRead);
        await Kubelet(volume).SetUpAsync(pod, Facts, CancellationToken.None);
        Assert.Equal(UnixFileMode.UserRead, File.GetUnixFileMode(file));
    }

    [Fact]
    public async Task The_end_of_an_old_socket_does_not_remove_the_driver_that_has_replaced_it()
    {
        var plugins = new PluginRegistrations(Paths, _drivers, (_, _) => Task.CompletedTask, TimeProvider.System, NullLogger.Instance);
        await plugins.LookAsync(CancellationToken.None);
        await using var second = await RunningDriver.StartAsync(Paths.PluginRegistry, Data, "second.sock");
        await plugins.LookAsync(CancellationToken.None);
        var driver = Assert.Single(_drivers.List());
        File.Delete(Path.Combine(Paths.PluginRegistry, RunningDriver.Name + "-reg.sock"));
        await plugins.LookAsync(CancellationToken.None);
        Assert.Same(driver, Assert.Single(_drivers.List()));
        File.Delete(Path.Combine(Paths.PluginRegistry, "second.sock"));
        await plugins.LookAsync(CancellationToken.None);
        Assert.Empty(_drivers.List());
    }

    private static long GroupOf(string path)
    {
        using var inode = Inode.At(path);
        return inode.Group;
    }

    private (ResolvedVolume Volume, Pod Pod) Sample(string name)
    {
        var volume = VolumeSamples.All[name](Path.Combine(Data, "disk"));
        return (volume, Pod().Mounting(volume.Volume));
    }

    private static async Task<bool> DiesAsync(VolumeManager kubelet, Pod pod)
    {
        try
        {
            await kubelet.SetUpAsync(pod, Facts, CancellationToken.None);
            await kubelet.TearDownAsync(pod.Uid, CancellationToken.None);
            return false;
        }
        catch (KilledException)
        {
            return true;
        }
    }

    /// <summary>A kubelet that has just been started.</summary>
    /// <param name="killedAt">The moment at which it ends without any cleaning up; 0 for never.</param>
    private VolumeManager Kubelet(ResolvedVolume volume, int killedAt = 0)
    {
        var objects = VolumeSamples.Objects(volume);
        var types = VolumeTypes.All(new VolumeServices
        {
            Paths = Paths,
            Objects = new OneConfigMap(),
            Tokens = null!,
            Storage = objects,
            Drivers = _drivers,
            Images = _world.Images,
            ImageContents = new FakeImageContents(),
            NodeName = "node-1",
            MountNfs = BindExportAsync,
            IsReportedInUse = _ => false,
            Time = TimeProvider.System,
        });
        var moments = new Moments(killedAt);
        return TestVolumes.Manager(Paths, objects, [.. types.Select(t => new MortalType(t, moments))]);
    }

    private void AssertNothingLeft(Pod pod)
    {
        Assert.DoesNotContain(_folder, File.ReadAllText("/proc/self/mountinfo"), StringComparison.Ordinal);
        Assert.False(Directory.Exists(Paths.Pod(pod.Uid)) || Directory.Exists(Paths.PodInMemory(pod.Uid)));
        Assert.Empty(Directory.GetFiles(Paths.VolumeRecords));
        Assert.Empty(Directory.GetDirectories(Paths.Root, "globalmount", SearchOption.AllDirectories));
    }

    private sealed class KilledException : Exception;

    private sealed class Moments(int last)
    {
        private int _now;

        public void Pass()
        {
            if (++_now == last) throw new KilledException();
        }
    }

    private sealed class MortalType(IVolumeType type, Moments moments) : IVolumeType
    {
        public string Name => type.Name;

        public bool SupportsMountOptions => type.SupportsMountOptions;

        public bool Handles(ResolvedVolume volume) => type.Handles(volume);

        public string? DeviceOf(ResolvedVolume volume) => type.DeviceOf(volume);

        public Task StageAsync(VolumeContext context, CancellationToken cancellationToken) =>
            RunAsync(() => type.StageAsync(context, cancellationToken));

        public async Task<MountedVolume> PublishAsync(VolumeContext context, CancellationToken cancellationToken)
        {
            moments.Pass();
            var mounted = await type.PublishAsync(context, cancellationToken);
            moments.Pass();
            return mounted;
        }

        public Task UnpublishAsync(VolumeRecord record, CancellationToken cancellationToken) =>
            RunAsync(() => type.UnpublishAsync(record, cancellationToken));

        public Task UnstageAsync(VolumeRecord record, CancellationToken cancellationToken) =>
            RunAsync(() => type.UnstageAsync(record, cancellationToken));

        private async Task RunAsync(Func<Task> step)
        {
            moments.Pass();
            await step();
            moments.Pass();
        }
    }

    private sealed class OneConfigMap : IReferencedObjects
    {
        public Task<ConfigMap?> ConfigMapAsync(Pod pod, string name, CancellationToken cancellationToken) =>
            Task.FromResult<ConfigMap?>(new ConfigMap { Data = new Dictionary<string, string> { ["k"] = "v" } });

        public Task<Secret?> SecretAsync(Pod pod, string name, CancellationToken cancellationToken) => Task.FromResult<Secret?>(null);
    }
}
