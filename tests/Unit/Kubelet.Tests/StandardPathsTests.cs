using MiniKube.Node.Kubelet.Configuration;

namespace MiniKube.Kubelet.Tests;

public sealed class StandardPathsTests
{
    private static readonly KubeletOptions Flags = new() { Kubeconfig = "k", RootDir = "/n/kubelet", CniConfFile = "/n/cni/10.conflist" };

    private static readonly StandardPaths Paths =
        KubeletSettings.From(Flags with { StandardPaths = true, CniBinDir = "/n/cni-bin/" }, "m").ToPaths().Standard;

    [Theory]
    [InlineData("/var/lib/kubelet", "/n/kubelet")]
    [InlineData("/var/lib/kubelet/plugins/x/csi.sock", "/n/kubelet/plugins/x/csi.sock")]
    [InlineData("/var/log/pods/a/0.log", "/n/kubelet/logs/a/0.log")]
    [InlineData("/var/log/containers", "/n/kubelet/container-logs")]
    [InlineData("/etc/cni/net.d", "/n/cni")]
    [InlineData("/opt/cni/bin", "/n/cni-bin")]
    [InlineData("/var/lib/kubelet-plugins/", "/var/lib/kubelet-plugins/")]
    [InlineData("", "")]
    public void Paths_are_translated_in_both_directions(string standard, string own) =>
        Assert.Equal((own, standard), (Paths.ToOwn(standard), Paths.ToStandard(own)));

    [Fact]
    public void The_spelling_of_a_path_does_not_matter()
    {
        Assert.Equal("/n/kubelet/pods", Paths.ToOwn("/var/./lib//kubelet/pods/"));
        Assert.Equal(["/var/log/pods", "/var/log/containers"], Paths.Inside("/var/log/"));
    }

    /// <summary>Any folder that exists can stand for <c>/var/log/pods</c>.</summary>
    [Theory]
    [InlineData("/usr/share/x", "None", "/own/x /host True")]
    [InlineData("/usr", "None", "/usr /host True, /own /host/share True")]
    [InlineData("/usr", "Bidirectional", "/usr /host True")]
    public async Task A_host_path_gets_the_folders_of_the_node(string path, string propagation, string expected)
    {
        var source = new ResolvedVolume(new Volume { Name = "v", HostPath = new() { Path = path } });
        var volume = await new HostPathType(new(("/usr/share", "/own"), ("/usr/missing", "/other")))
            .PublishAsync(new VolumeContext(Samples.Pod(), source, new PodFacts([], [], new Dictionary<string, Quantity>())), default);
        var mount = new VolumeMount { Name = "v", MountPath = "/host", ReadOnly = true, MountPropagation = propagation };
        var mounts = ContainerMounts.Build(Samples.Container("c") with { VolumeMounts = [mount] },
            new Dictionary<string, MountedVolume> { ["v"] = volume }, new Dictionary<string, string>(), subPaths: null!);
        Assert.Equal(expected, string.Join(", ", mounts.Select(m => $"{m.HostPath} {m.ContainerPath} {m.Readonly}")));
    }

    [Fact]
    public void Nothing_is_translated_without_the_flag() =>
        Assert.Equal("/var/lib/kubelet", KubeletSettings.From(Flags, "m").ToPaths().Standard.ToOwn("/var/lib/kubelet"));
}
