using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Packages;

namespace MiniKube.Cluster.Tests;

public sealed class DebianPackagesTests
{
    [Theory]
    [InlineData("/usr/bin/kubectl", "/usr/bin/kubectl", true)]
    [InlineData("/usr/bin/kubectl", "/usr/local/bin/kubectl", true)]
    [InlineData("/usr/bin/kubectl", "/opt/kubectl", false)]
    [InlineData("/usr/lib/cni/bridge", "/usr/lib/cni/bridge", true)]
    [InlineData("/usr/lib/cni/bridge", "/usr/sbin/bridge", false)]
    public void A_program_may_be_anywhere_on_the_path_and_a_plugin_in_its_folder_only(string wanted, string present, bool isThere) =>
        Assert.Equal(isThere, DebianPackages.IsInstalled(wanted, "/usr/local/bin:/usr/sbin:/usr/bin", file => file == present));

    [Fact]
    public void A_cluster_gets_only_its_own_part_of_the_list() => Assert.Equal(
        "containerd crun runc containernetworking-plugins iptables nftables conntrack haproxy util-linux mawk findutils iproute2 busybox "
            + "e2fsprogs? etcd-client? kubernetes-client?",
        string.Join(' ', DebianPackages.Missing(new ClusterSpec().Plan, "", _ => false).Select(p => p.Package + (p.IsRequired ? "" : "?"))
            .Distinct()));
}
