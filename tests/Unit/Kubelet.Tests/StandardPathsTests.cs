using MiniKube.Node.Kubelet;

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

    [Fact]
    public void Nothing_is_translated_without_the_flag() =>
        Assert.Equal("/var/lib/kubelet", KubeletSettings.From(Flags, "m").ToPaths().Standard.ToOwn("/var/lib/kubelet"));
}
