using MiniKube.Machinery.Hosting.Options;
using MiniKube.Node.Kubelet;
using MiniKube.Node.Kubelet.Eviction;
using MiniKube.Node.Kubelet.Registration;

namespace MiniKube.Kubelet.Tests;

/// <summary>Options with other values than those of a local cluster.</summary>
public sealed class OptionTests : IDisposable
{
    private static readonly KubeletOptions Flags = new() { Kubeconfig = "k" };

    private readonly string _folder = Directory.CreateTempSubdirectory("mk-kubelet-test-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void The_root_is_absolute_and_has_no_links_even_if_it_does_not_exist_yet()
    {
        var data = Directory.CreateDirectory(Path.Combine(_folder, "data")).FullName;
        var link = Directory.CreateSymbolicLink(Path.Combine(_folder, "link"), "data").FullName;

        Assert.Equal(data, KubeletSettings.From(Flags with { RootDir = link + "/" }, "m").RootDir);
        var relative = Path.GetRelativePath(".", link) + "/new/kubelet";
        Assert.Equal(data + "/new/kubelet", KubeletSettings.From(Flags with { RootDir = relative }, "m").RootDir);
    }

    [Theory]
    [InlineData("0%")]
    [InlineData("100%")]
    public void A_threshold_can_be_turned_off(string limit) =>
        Assert.Null(EvictionThresholds.Parse(["nodefs.available<" + limit]).NodeDisk.Text);

    [Theory]
    [InlineData("101%")]
    [InlineData("-1%")]
    [InlineData("NaN%")]
    [InlineData("-1Gi")]
    public void A_threshold_out_of_range_is_refused(string limit) =>
        Assert.Throws<FlagException>(() => EvictionThresholds.Parse(["nodefs.available<" + limit]));
}
