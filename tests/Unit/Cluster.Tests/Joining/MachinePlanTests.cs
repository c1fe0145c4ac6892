using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Addons;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Kinds.Machine;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Network;

namespace MiniKube.Cluster.Tests.Joining;

public sealed class MachinePlanTests
{
    private static readonly ClusterPaths Paths = new("/state");
    private static readonly MachineSpec Worker = new() { Name = "w", Address = "192.0.2.9" };

    [Fact]
    public void A_worker_has_no_server_and_no_address_of_the_store()
    {
        var processes = Processes(Worker);

        Assert.Equal(["containerd-w", "haproxy-w", "agent-w", "kubelet-w", "proxy-w"], processes.Select(p => p.Name));
        Assert.DoesNotContain(processes.SelectMany(p => p.Arguments), flag => flag.Contains("etcd", StringComparison.Ordinal));
        Assert.All(processes, p => Assert.Equal((null, null), (p.NetworkNamespace, p.Unit)));
    }

    [Fact]
    public void A_lone_control_plane_has_the_Leases_of_Kubernetes() => Assert.DoesNotContain(
        Processes(Worker with { IsControlPlane = true }).SelectMany(p => p.Arguments),
        flag => flag.Contains("lone-lease", StringComparison.Ordinal));

    [Fact]
    public void A_member_that_joins_advertises_its_address_and_names_the_others()
    {
        var processes = Processes(Worker with { IsControlPlane = true, Supervisor = "systemd", InitialCluster = "a=x,store-w=y" });

        Assert.Superset(new HashSet<string>
        {
            "--initial-cluster=a=x,store-w=y", "--initial-cluster-state=existing", "--advertise-client-urls=https://192.0.2.9:2379",
        }, processes.Single(p => p.Name == "store-w").Arguments.ToHashSet());
        Assert.Contains("--cgroup-driver=systemd", processes.Single(p => p.Name == "kubelet-w").Arguments);
        Assert.All(processes, p => Assert.StartsWith("mk-", p.Unit, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("Upper", "192.0.2.9", "auto", "--name")]
    [InlineData("kubernetes", "192.0.2.9", "auto", "--name")]
    [InlineData("w", "192.0.2", "auto", "--address")]
    [InlineData("w", "10.96.0.7", "auto", "--service-cidr")]
    [InlineData("w", "192.0.2.9", "flannel", "--pod-network")]
    public void Bad_settings_name_their_flag(string name, string address, string podNetwork, string flag)
    {
        var spec = new ClusterSpec().On(new MachineSpec { Name = name, Address = address, PodNetwork = podNetwork });

        Assert.Contains(flag, Assert.Throws<ClusterException>(spec.Plan.Validate).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, null, null, "has no IPv6 address")]
    [InlineData(true, "fe80::1", null, "second value of --address")]
    [InlineData(false, "2001:db8::9", null, "without --dual-stack")]
    [InlineData(false, null, "2001:db8::9", "without --dual-stack")]
    [InlineData(false, null, "shop.test", "--node-external-ip must be")]
    [InlineData(false, null, "198.51.100.1,198.51.100.2", "at most one")]
    public void Bad_further_addresses_are_explained(bool isDualStack, string? addressV6, string? external, string error)
    {
        var spec = new ClusterSpec { DualStack = isDualStack }.On(Worker with { AddressV6 = addressV6, ExternalAddresses = external });

        Assert.Contains(error, Assert.Throws<ClusterException>(spec.Plan.Validate).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_machine_joins_with_dual_stack_and_its_kubelet_gets_all_its_addresses()
    {
        var machine = Worker with { AddressV6 = "2001:db8::9", ExternalAddresses = "198.51.100.1" };
        var settings = ClusterSettings.Parse(ClusterSettings.Of(new ClusterSpec { DualStack = true }.On(Worker), Paths).ToJson());
        var joined = settings.ApplyTo(new ClusterSpec().On(machine));

        var flags = TestKinds.Cluster(joined, Paths, TimeProvider.System).Processes.Single(p => p.Spec.Name == "kubelet-w").Spec.Arguments;

        Assert.True(joined.DualStack);
        Assert.Contains("--node-ip=192.0.2.9,2001:db8::9", flags);
        Assert.Contains("--node-external-ip=198.51.100.1", flags);
    }

    [Fact]
    public void A_machine_keeps_its_server_in_the_balancer_when_others_come_and_go()
    {
        ControlPlaneMachine a = new("a", "192.0.2.1"), b = new("b", "192.0.2.2"), c = new("c", "192.0.2.3");
        var list = ControlPlaneList.Empty.With([a, b]).With([b]);
        Assert.Contains("set server apiservers/apiserver-1 state maint", MachineBalancer.Commands(list));

        list = list.With([b, c]);
        Assert.Equal([c, b], list.Machines);
        Assert.Contains("set server apiservers/apiserver-1 addr 192.0.2.3", MachineBalancer.Commands(list));
        Assert.Contains("server apiserver-2 192.0.2.2:6443 ", MachineBalancer.Config(list, Paths), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("192.0.2.224/28", "192.0.2.224/28")]
    [InlineData("192.0.2.7", "192.0.2.7/32")]
    [InlineData("192.0.2.239-192.0.2.250", "192.0.2.239/32 192.0.2.240/29 192.0.2.248/31 192.0.2.250/32")]
    [InlineData("192.0.2.9-192.0.2.8", null)]
    [InlineData("192.0.2.241/28", null)]
    [InlineData("10.0.0.0/8", null)]
    [InlineData("192.0.2.240-250", null)]
    public void A_pool_becomes_networks_with_exactly_its_addresses(string pool, string? networks)
    {
        if (networks is null) Assert.Throws<ClusterException>(() => AddressPools.Networks(pool));
        else Assert.Equal(networks.Split(' '), AddressPools.Networks(pool));
    }

    [Theory]
    [InlineData("0.2.9+abc", 0)]
    [InlineData("0.1.7", -1)]
    [InlineData("0.10.0", 1)]
    public void Patch_releases_count_as_the_same_version(string version, int order)
    {
        var settings = ClusterSettings.Parse(ClusterSettings.Of(new ClusterSpec().On(Worker with { Version = "0.2.0" }), Paths).ToJson());

        Assert.Equal(order, Math.Sign(settings.CompareVersion(version)));
    }

    [Fact]
    public void An_add_on_that_can_start_on_a_full_node_preempts_no_pod()
    {
        var image = new ProgramImage("image", "/dotnet", []);
        var objects = AddonManifest.Names.SelectMany(name => AddonManifest.Read(name, image, "/volumes")).ToLookup(o => (string?)o["kind"]);

        var provisioner = ApiJson.FromDocument<DaemonSet>(objects["DaemonSet"].Single()).Spec!.Template!.Spec!;
        Assert.All(provisioner.Containers!.Single().Resources!.Requests!.Values, request => Assert.Equal(0, request.Value));
        var gateway = objects["PodTemplate"].Single()["template"]!["spec"]!;
        var priority = objects["PriorityClass"].Single(c => (string?)c["metadata"]!["name"] == (string?)gateway["priorityClassName"]);
        Assert.Equal("Never", (string?)priority["preemptionPolicy"]);
    }

    [Fact]
    public void DNS_runs_on_every_machine_of_the_control_plane_and_other_add_ons_leave_a_dead_one_early()
    {
        var image = new ProgramImage("image", "/dotnet", []);
        var objects = AddonManifest.Names.SelectMany(name => AddonManifest.Read(name, image, "/volumes")).Select(MachineAddons.Adapt)
            .ToLookup(item => (string?)item["kind"]);

        var dns = objects["DaemonSet"].Select(ApiJson.FromDocument<DaemonSet>).Single(set => set.Name == "mk-dns");
        Assert.Equal([MachineAddons.ControlPlaneLabel], dns.Spec!.Template!.Spec!.NodeSelector!.Keys);
        var provisioner = objects["DaemonSet"].Select(ApiJson.FromDocument<DaemonSet>).Single(set => set.Name == "mk-local-provisioner");
        Assert.Null(provisioner.Spec!.Template!.Spec!.Affinity);
        Assert.NotEmpty(objects["Deployment"]);
        Assert.All(objects["Deployment"].Select(ApiJson.FromDocument<Deployment>), deployment =>
            Assert.Contains(deployment.Spec!.Template!.Spec!.Tolerations!, t => t.Key == "node.kubernetes.io/unreachable"));
    }

    private static List<Machinery.Cluster.Processes.ProcessSpec> Processes(MachineSpec machine) =>
        [.. TestKinds.Cluster(new ClusterSpec().On(machine), Paths, TimeProvider.System).Processes.Select(p => p.Spec)];
}
