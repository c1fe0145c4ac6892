using MiniKube.Node.Kubelet.Images;
using MiniKube.Node.Kubelet.Volumes.Types.Local;
using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Volumes;

public sealed class SeLinuxTests
{
    [Theory]
    [InlineData(true, "/cfg /dev/termination-log /etc/hostname /etc/hosts /scratch")]
    [InlineData(false, "")]
    public async Task The_runtime_relabels_what_belongs_to_the_pod_if_the_node_has_SELinux(bool hasSeLinux, string expected)
    {
        await using var world = new WorkerWorld();
        var services = world.Services();
        var pod = Pod().Mounting(new Volume { Name = "scratch", EmptyDir = new() },
            new Volume { Name = "cfg", ConfigMap = new() { Name = "cfg" } }, new Volume { Name = "host", HostPath = new() { Path = "/" } });
        var manager = TestVolumes.Manager(services.Paths, new EmptyDirType(services.Paths), new HostPathType(),
            TestVolumes.Projected(services.Paths, new ProjectedSources(world, null!), world.Time));
        var context = new StartContext(pod, "s", SandboxConfig.Build(pod, 0, services.Node.Sandbox, null), ["10.244.1.5"],
            await manager.SetUpAsync(pod, services.Node.Facts(pod, []), default));
        var generator = new ContainerConfigGenerator(new(world), world, services.Paths, services.Node, []) { HasSeLinux = hasSeLinux };

        var config = await generator.GenerateAsync(
            context, pod.Spec!.Containers![0], 0, new PresentImage("id", new(0, ""), "busybox", ""), null!, default);

        Assert.Equal(expected,
            string.Join(' ', config.Mounts.Where(m => m.SelinuxRelabel).Select(m => m.ContainerPath).Order(StringComparer.Ordinal)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_local_volume_is_relabelled_unless_its_claim_is_read_only(bool isReadOnly)
    {
        var volume = VolumeSamples.All["local by claim"](Path.GetTempPath());
        volume = volume with { Volume = volume.Volume with { PersistentVolumeClaim = new() { ReadOnly = isReadOnly } } };
        var context = new VolumeContext(Pod(), volume, new PodFacts([], [], new Dictionary<string, Quantity>()));
        Assert.Equal(!isReadOnly, (await new LocalType(_ => false).PublishAsync(context, default)).NeedsRelabel);
    }

    [Theory]
    [InlineData("/pods/a b/mount", true)]
    [InlineData("/pods/nfs/mount", false)]
    [InlineData("/pods/nfs/mount2", true)]
    [InlineData("/pods/fixed/mount", false)]
    public void The_mount_table_tells_whether_a_file_system_has_labels(string path, bool expected) =>
        Assert.Equal(expected, SeLinux.HasLabels(path, """
            /dev/sda1 / xfs rw,seclabel 0 0
            tmpfs /pods/a\040b tmpfs rw 0 0
            /dev/sdb /pods/a\040b/mount ext4 rw,seclabel,relatime 0 0
            nas:/share /pods/nfs/mount nfs4 rw,vers=4.2 0 0
            /dev/sdc /pods/fixed/mount ext4 rw,context=system_u:object_r:container_file_t:s0 0 0
            """.Split('\n')));
}
