using System.Text.Json;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Kinds.Machine;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Planning;

namespace MiniKube.Cluster.Tests.Kinds;

public sealed class ClusterKindTests
{
    private static readonly MachineSpec Worker = new() { Name = "m1", Address = "192.0.2.1" };

    private static readonly Dictionary<string, ClusterSpec> Specs = new()
    {
        ["local"] = new(),
        ["kubeadm"] = new() { Layout = "kubeadm" },
        ["compose"] = new() { ContainerNetwork = "172.30.0" },
        ["machine"] = new ClusterSpec().On(Worker with { IsControlPlane = true, Supervisor = "systemd" }),
        ["worker"] = new ClusterSpec().On(Worker),
        ["simulated"] = new SimulationSpec { ApiPort = 7001, StorePort = 7002, StorePeerPort = 7003 }.ToCluster(),
    };

    [Fact]
    public void The_kind_follows_from_the_saved_settings_and_is_not_saved() => Assert.All(TestKinds.Table.All, kind =>
    {
        var json = JsonSerializer.SerializeToElement(Specs[kind.Name], ClusterJson.Default.ClusterSpec);
        Assert.Same(kind, TestKinds.Table.Of(json.Deserialize(ClusterJson.Default.ClusterSpec)!));
        Assert.DoesNotContain(json.EnumerateObject(), member => member.Name is "kind" or "isWorker" or "plan" or "topology");
    });

    [Theory]
    [InlineData("local", "node-1 10.89.0.11 https://127.0.0.1:2379 https://10.89.0.1:6443")]
    [InlineData("kubeadm", "control-plane-1 10.89.0.211 https://10.89.0.211:2379 https://10.89.0.1:6443")]
    [InlineData("compose", "node-1 172.30.0.11 https://127.0.0.1:2379 https://172.30.0.1:6443")]
    [InlineData("machine", "m1 192.0.2.1 https://192.0.2.1:2379 https://127.0.0.1:6444")]
    [InlineData("simulated", "node-1 10.89.0.11 https://127.0.0.1:7002 https://127.0.0.1:7001")]
    public void Each_kind_has_its_addresses(string kind, string expected)
    {
        var (spec, node) = (Specs[kind], Specs[kind].Plan.NodeNumbers[0]);
        Assert.Equal(expected,
            $"{spec.Plan.NodeName(node)} {spec.Plan.NodeIp(node)} {spec.Plan.Addresses.Store(1)} {spec.Plan.Certificates.ServerUrl}");
    }

    [Theory]
    [InlineData("local", "store-1", null, null, null)]
    [InlineData("kubeadm", "store-1", "etcd", null, null)]
    [InlineData("compose", "store-1", null, "store-1", null)]
    [InlineData("machine", "store-m1", null, null, "mk-store.service")]
    [InlineData("worker", "containerd-m1", null, null, null)]
    [InlineData("simulated", "host", null, null, null)]
    public void The_plan_chooses_the_supervisor(string kind, string name, string? pod, string? container, string? unit)
    {
        var first = Open(kind).Processes[0].Spec;
        Assert.Equal((name, pod, container, unit), (first.Name, first.StaticPod?.Name, first.Container, first.Unit));
    }

    [Theory]
    [InlineData("local", "127.0.0.1", 2390, "store-2")]
    [InlineData("kubeadm", "10.89.0.212", 2380, "store-2")]
    [InlineData("compose", "172.30.0.12", 10250, "kubelet-node-2")]
    [InlineData("worker", "192.0.2.2", 6443, "192.0.2.2:6443")]
    [InlineData("machine", "192.0.2.2", 22, null)]
    [InlineData("simulated", "127.0.0.1", 7001, null)]
    public void Connections_are_named_by_their_target(string kind, string address, int port, string? target) =>
        Assert.Equal(target, Open(kind).Monitor.ConnectionTarget(address, port));

    [Theory]
    [InlineData("local", "mk-host")]
    [InlineData("kubeadm", "mk-host")]
    [InlineData("compose", "eth0")]
    [InlineData("machine", null)]
    [InlineData("simulated", null)]
    public void Cuts_know_the_device_of_the_control_plane(string kind, string? device) =>
        Assert.Equal(device, Open(kind).Kind.FaultsOf(Open(kind)).DeviceOf(""));

    [Fact]
    public void Only_a_machine_outside_the_control_plane_is_a_worker() =>
        Assert.Equal("worker", Assert.Single(Specs, spec => spec.Value.IsWorker).Key);

    [Fact]
    public void Static_pods_in_containers_are_refused() => Assert.Contains("not available in containers",
        Assert.Throws<ClusterException>((Specs["compose"] with { Layout = "kubeadm" }).Plan.Validate).Message, StringComparison.Ordinal);

    [Fact]
    public async Task Only_a_container_may_fail_to_be_configured()
    {
        using var output = new StringWriter();
        await ConfigureAsync("compose");
        Assert.Contains("node-1 was not updated: full", output.ToString(), StringComparison.Ordinal);
        await Assert.ThrowsAsync<IOException>(() => ConfigureAsync("local"));

        Task ConfigureAsync(string kind) =>
            Open(kind).Nodes.ConfigureAsync(1, _ => throw new IOException("full"), new Progress(output, TimeProvider.System));
    }

    private static LocalCluster Open(string kind) => TestKinds.Cluster(Specs[kind], new ClusterPaths("/nonexistent"), TimeProvider.System);
}
