using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Hosting.Files;
using MiniKube.Node.Kubelet.Protections.PodDisks;
using MiniKube.Node.Kubelet.Stats;
using MiniKube.Node.Kubelet.Volumes;
using MiniKube.Node.Kubelet.Volumes.Claims;
using MiniKube.Node.Kubelet.Volumes.Types.Local;

namespace MiniKube.Kubelet.Tests.Volumes;

/// <summary>Volumes are where Velero's node agent looks for them, and that costs none of their data.</summary>
public sealed partial class VolumeTypeSuite
{
    private string Agent => Path.Combine(_folder, "host_pods");

    private string Kept => Path.Combine(Data, "disk", "kept");

    [Theory]
    [InlineData("local by claim", "pv")]
    [InlineData("disk image by claim", "pv")]
    [InlineData("nfs by claim", "pv")]
    [InlineData("nfs", "v")]
    [InlineData("csi by claim", "pv/mount")]
    [InlineData("csi in the pod", "v/mount")]
    [InlineData("emptyDir", "v")]
    [InlineData("emptyDir in memory", "v")]
    public async Task A_backup_agent_finds_exactly_one_path_of_a_volume(string name, string folder)
    {
        await StartAgentAsync();
        var (volume, pod) = Sample(name);
        await WriteAsync(Kubelet(volume), pod);
        await Kubelet(volume).SetUpAsync(pod, Facts, default);

        Assert.Equal("data", await ShellAsync($"cat {Agent}/{pod.Uid}/volumes/*/{folder}/kept"));

        await Kubelet(volume).TearDownAsync(pod.Uid, default);
        Assert.DoesNotContain(MountTable.Read(), m => m.Point.Contains($"/{pod.Uid}/", StringComparison.Ordinal) && IsOfTest(m));
    }

    [Theory]
    [InlineData("emptyDir")]
    [InlineData("emptyDir in memory")]
    public async Task A_backup_agent_finds_a_volume_on_the_disk_of_a_pod(string name)
    {
        await StartAgentAsync();
        var (volume, pod) = Sample(name);
        pod = Limited(pod, "ephemeral-storage", "1Mi");
        await new PodDiskGuard(Paths, _world, null!).SetUpAsync(pod);
        Assert.StartsWith(Paths.PodDisk(pod.Uid), await WriteAsync(Kubelet(volume), pod), StringComparison.Ordinal);
        await Kubelet(volume).SetUpAsync(pod, Facts, default);

        Assert.Equal("data", await ShellAsync($"cat {Agent}/{pod.Uid}/volumes/*/v/kept"));
        Assert.StartsWith(Agent, await ShellAsync($"realpath {Agent}/{pod.Uid}/volumes/*/v"), StringComparison.Ordinal);

        await Kubelet(volume).TearDownAsync(pod.Uid, default);
        Assert.False(Directory.Exists(Paths.Pod(pod.Uid)));
    }

    [Theory]
    [InlineData("local by claim")]
    [InlineData("csi by claim")]
    public async Task A_backup_agent_finds_a_block_volume(string name)
    {
        await StartAgentAsync();
        var ((volume, pod), device) = (Sample(name), Path.Combine(_folder, "device"));
        await ShellAsync($"mknod {device} b 7 250");
        var spec = volume.Persistent!.Spec! with { VolumeMode = "Block" };
        spec = spec.Csi is null
            ? spec with { Local = new() { Path = device } }
            : spec with { Csi = spec.Csi with { VolumeAttributes = new Dictionary<string, string> { ["device"] = device } } };
        volume = volume with { Persistent = volume.Persistent with { Spec = spec } };
        pod = pod.With(s => s with
        {
            Containers = [Samples.Container("main") with { VolumeDevices = [new() { Name = "v", DevicePath = "/dev/v" }] }],
        });
        await Kubelet(volume).SetUpAsync(pod, Facts, default);

        Assert.Equal("7:fa", await ShellAsync($"stat -L -c %t:%T {Agent}/{pod.Uid}/volumeDevices/*/pv"));

        await Kubelet(volume).TearDownAsync(pod.Uid, default);
        Assert.Equal((false, true), (Directory.Exists(Paths.Pod(pod.Uid)), File.Exists(device)));
    }

    [Fact]
    public async Task The_pod_of_an_older_kubelet_gets_the_path_and_an_older_kubelet_can_remove_it()
    {
        var (volume, pod) = Sample("local by claim");
        var path = await WriteAsync(OlderKubelet(volume), pod);

        Assert.Equal(path, (await Kubelet(volume).SetUpAsync(pod, Facts, default)).ByName["v"].HostPath);
        Assert.Equal("data", await ShellAsync($"cat {Paths.Pod(pod.Uid)}/volumes/kubernetes.io~local-volume/pv/kept"));

        await OlderKubelet(volume).TearDownAsync(pod.Uid, default);
        AssertNothingLeft(pod);
        Assert.True(File.Exists(Kept));
    }

    [Fact]
    public async Task The_path_follows_a_folder_that_was_replaced()
    {
        var (volume, pod) = Sample("local by claim");
        await Kubelet(volume).SetUpAsync(pod, Facts, default);
        await ShellAsync($"cd {Data}; rmdir disk; mkdir disk; echo restored >disk/kept");

        await Kubelet(volume).SetUpAsync(pod, Facts, default);

        Assert.Equal("restored", await ShellAsync($"cat {Paths.Pod(pod.Uid)}/volumes/*/pv/kept"));
    }

    [Theory]
    [InlineData("data/disk")]
    [InlineData("")] // the volume contains the kubelet's folder
    public async Task A_disk_that_is_mounted_inside_a_volume_outlasts_the_pod(string folder)
    {
        await StartAgentAsync();
        var volume = VolumeSamples.All["local by claim"](Path.Combine(_folder, folder));
        var (pod, inner) = (Samples.Pod().Mounting(volume.Volume), Path.Combine(_folder, folder, "inner"));
        await Kubelet(volume).SetUpAsync(pod, Facts, default);
        await ShellAsync($"mkdir {inner}; mount -t tmpfs disk {inner}; touch {inner}/kept");

        await Kubelet(volume).TearDownAsync(pod.Uid, default);

        Assert.True(File.Exists($"{inner}/kept"));
        Assert.Equal([_folder, Agent, inner], MountTable.Read().Where(IsOfTest).Select(m => m.Point));
    }

    [Theory]
    [InlineData("an orphan without records")]
    [InlineData("the pod's folder")]
    [InlineData("the kubelet's folder")]
    [InlineData("a wipe")]
    [InlineData("a reset")]
    public async Task No_deletion_reaches_a_volume_that_is_still_mounted(string deletion)
    {
        var state = new ClusterPaths(Path.Combine(_folder, "state"));
        _root = Path.Combine(state.Node(1), "kubelet");
        state.CreateFolders();
        var (volume, pod) = Sample("local by claim");
        await WriteAsync(Kubelet(volume), pod);
        Assert.Single(MountTable.Read(), IsOfTest);

        switch (deletion)
        {
            case "an orphan without records":
                Directory.Delete(Paths.VolumeRecords, recursive: true);
                await Kubelet(volume).TearDownAsync(pod.Uid, default);
                break;
            case "the pod's folder": Assert.Throws<IOException>(() => FolderRemoval.Remove(Paths.Pod(pod.Uid))); break;
            case "the kubelet's folder": Assert.Throws<IOException>(() => FolderRemoval.Remove(Paths.Root)); break;
            case "a wipe": StateFolder.Delete(state); break;
            default: MachineFolder.Clear(state); break;
        }

        Assert.True(File.Exists(Kept));
    }

    [Fact]
    public async Task A_local_volume_is_not_ephemeral_storage()
    {
        var (volume, pod) = Sample("local by claim");
        var kubelet = Kubelet(volume);
        await WriteAsync(kubelet, pod);
        Assert.Equal(0, PodStorage.Measure(pod, kubelet.Records(), Paths, new Time(Samples.Start), default).Ephemeral.Bytes);
    }

    [Fact]
    public async Task A_volume_in_memory_is_as_large_as_the_limit_of_its_pod()
    {
        var volume = new ResolvedVolume(new Volume { Name = "v", EmptyDir = new() { Medium = "Memory" } });
        var path = await WriteAsync(Kubelet(volume), Limited(Samples.Pod().Mounting(volume.Volume), "memory", "64Mi"));
        Assert.Equal(64 << 20, new DriveInfo(path).TotalSize);
    }

    private static Pod Limited(Pod pod, string resource, string amount)
    {
        var resources = new ResourceRequirements { Limits = new Dictionary<string, Quantity> { [resource] = Quantity.Parse(amount) } };
        return pod.With(s => s with { Containers = [s.Containers![0] with { Resources = resources }] });
    }

    /// <returns>The path that containers mount.</returns>
    private static async Task<string> WriteAsync(VolumeManager kubelet, Pod pod)
    {
        var path = (await kubelet.SetUpAsync(pod, Facts, default)).ByName["v"].HostPath;
        await File.WriteAllTextAsync(Path.Combine(path, "kept"), "data");
        return path;
    }

    private static async Task<string> ShellAsync(string script) => (await Tool.RunAsync("sh", ["-ec", script])).Require().Trim();

    private bool IsOfTest(MountEntry mount) => mount.Point.StartsWith(_folder, StringComparison.Ordinal);

    private VolumeManager OlderKubelet(ResolvedVolume volume) =>
        TestVolumes.Manager(Paths, VolumeSamples.Objects(volume), new LocalType(_ => false));

    /// <summary>Mounts the folder of all pods as a hostPath volume with <c>HostToContainer</c> does.</summary>
    private Task<string> StartAgentAsync() => ShellAsync($"""
        mount --bind --make-private {_folder} {_folder}; mount --make-shared {_folder}
        mkdir -p {Paths.Pods} {Agent}; mount --rbind --make-rslave {Paths.Pods} {Agent}
        """);
}
