using System.Text.Json.Nodes;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Images;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Packages;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cluster.Tests;

public sealed class ExternalRuntimeTests
{
    private readonly LocalCluster _cluster = TestKinds.Cluster(new ClusterSpec().On(new MachineSpec
    {
        Name = "m1",
        Address = "192.0.2.1",
        Supervisor = "systemd",
        RuntimeEndpoint = ExternalRuntime.EndpointOf("/state/crio.sock"),
    }), new("/state"), TimeProvider.System);

    [Fact]
    public void Our_containerd_is_neither_installed_nor_used()
    {
        var flags = _cluster.Process("kubelet").Spec.Arguments;

        Assert.DoesNotContain(_cluster.Processes, p => p.Spec.Kind == ProcessKind.Containerd);
        Assert.DoesNotContain(DebianPackages.Missing(_cluster.Plan, "", _ => false), p => p.Package == "containerd");
        Assert.Contains("--container-runtime-endpoint=unix:///state/crio.sock", flags);
        Assert.Contains("--cni-conf-file=/etc/cni/net.d/10-mk.conflist", flags);
        Assert.DoesNotContain(flags, flag => flag.StartsWith("--registry-config-dir", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_stopped_cluster_leaves_the_pods_of_the_runtime_alone()
    {
        var stopper = new ClusterStopper(_cluster, (_, _) => Task.FromResult(3), new Progress(TextWriter.Null, TimeProvider.System));

        Assert.Equal(0, await stopper.RemovePodsAsync(CancellationToken.None));
    }

    [Fact]
    public void The_template_of_the_pod_network_is_plain_JSON()
    {
        var plugin = JsonNode.Parse(ExternalCni.Template(_cluster.Paths, 1400))!["plugins"]![0]!;

        Assert.Equal(1400, (int?)plugin["mtu"]);
        Assert.Equal("""[[{"subnet":"0.0.0.0/0"}]]""", plugin["ipam"]!["ranges"]!.ToJsonString());
        Assert.Equal("""[{"dst":"0.0.0.0/0"}]""", plugin["ipam"]!["routes"]!.ToJsonString());
    }

    [Theory]
    [InlineData("systemd", false)]
    [InlineData("cgroupfs", true)]
    public void The_configuration_of_CRI_O_gives_its_storage_and_its_cgroup_driver(string driver, bool isRefused)
    {
        var crio = Crio.Parse($"""
            [crio]
              root = "/data/images"
              runroot = "/run/images"
              storage_driver = "overlay"
              [crio.runtime]
                cgroup_manager = "{driver}"
            """);

        Assert.Equal("containers-storage:[overlay@/data/images+/run/images]", crio?.Storage);
        Assert.Equal(isRefused,
            RuntimeChecks.Problems(_cluster, crio).Any(p => p.Fix.Contains("cgroup_manager", StringComparison.Ordinal)));
    }

    [Fact]
    public void CRI_O_gets_an_image_under_each_of_its_names()
    {
        Assert.Equal([("a.tar", "x/alias:1")], Crio.PlanCopies("a.tar", "x/alias:1", new Dictionary<string, string>()));
        Assert.Equal([("a.tar:b:1", "x/b:1"), ("a.tar:c:1", "x/c:1")],
            Crio.PlanCopies("a.tar", null, new Dictionary<string, string> { ["b:1"] = "x/b:1", ["c:1"] = "x/c:1" }));
    }

    [Theory]
    [InlineData("")]
    [InlineData("crio.sock")]
    [InlineData("tcp://127.0.0.1:1")]
    public void Only_a_socket_is_an_endpoint(string text) => Assert.Throws<ClusterException>(() => ExternalRuntime.EndpointOf(text));
}
