using System.Net;
using System.Net.Sockets;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Cluster.Packages;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cluster.Tests.Machine;

public sealed class MachineChecksTests
{
    private const long Plenty = 1L << 40;

    private static readonly ClusterSpec Spec = new();
    private static readonly ClusterPaths Paths = new("/state");

    [Theory]
    [InlineData("10.89.0.0/24", true, "✗ the network of nodes, 10.89.0.0/24, overlaps 10.89.0.0/24 of it")]
    [InlineData("10.89.0.0/24", false, "✗ the network of nodes, 10.89.0.0/24, overlaps 10.89.0.0/24 of it")]
    [InlineData("10.244.9.0/24", true, "✗ the network of pods, 10.244.0.0/16, overlaps 10.244.9.0/24 of it")]
    [InlineData("10.244.9.0/24", false, "! the network of pods, 10.244.0.0/16, overlaps 10.244.9.0/24 of it")]
    [InlineData("10.96.0.0/12", true, "! the network of Services, 10.96.0.0/16, overlaps 10.96.0.0/12 of it")]
    [InlineData("10.88.0.0/16", true, "")]
    public void An_overlap_is_fatal_if_it_hides_the_network(string used, bool isNew, string expected) =>
        Assert.Equal(expected, Text(NetworkChecks.Overlaps(Spec.Plan, [new UsedNetwork(IPNetwork.Parse(used), "it")], isNew)));

    [Theory]
    [InlineData("127.0.0.1:2379", "✗ port 2379 is in use")]
    [InlineData("127.0.0.1:2390", "✗ port 2390 is in use")]
    [InlineData("127.0.0.1:6443", "✗ port 6443 is in use")]
    [InlineData("[::]:6443", "✗ port 6443 is in use")]
    [InlineData("0.0.0.0:8080", "! port 8080 is in use")]
    [InlineData("192.0.2.1:2379", "")]
    public void A_port_in_use_is_named(string listener, string expected) => Assert.Equal(expected,
        Text(NetworkChecks.Ports(Spec.Plan, Spec.Plan.Processes(Paths).Where(p => p.Node == 0), [IPEndPoint.Parse(listener)], "mk up")));

    [Theory]
    [InlineData("up", "mk up --console-port PORT")]
    [InlineData("init", "mk init --console-port PORT")]
    [InlineData("join", "repeat `mk join` with --console-port PORT")]
    public void The_advice_for_the_port_of_the_console_names_the_typed_command(string command, string fix)
    {
        var spec = command == "up" ? Spec : Joining.MachineFolderFixture.Spec;
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        spec = spec with { ConsolePort = ((IPEndPoint)listener.LocalEndpoint).Port };
        var cluster = new LocalCluster(TestKinds.Table.Of(spec), spec, Paths, TimeProvider.System) { IsJoin = command == "join" };
        var problems = NetworkChecks.Ports(cluster).Where(problem => !problem.IsFatal);
        Assert.Equal(fix, Assert.Single(problems).Fix);
    }

    [Fact]
    public void The_advice_for_an_overlap_keeps_the_data() => Assert.DoesNotContain("--wipe",
        Assert.Single(NetworkChecks.Overlaps(Spec.Plan, [new(IPNetwork.Parse(Spec.PodCidr), "it")], isNew: false)).Fix,
        StringComparison.Ordinal);

    [Theory]
    [InlineData("btrfs rw,relatime", Plenty, "")]
    [InlineData("ext4 rw,errors=remount-ro", Plenty, "")]
    [InlineData("overlay rw", Plenty, "✗ /state is on a file system of type overlay")]
    [InlineData("ext4 rw,noexec", Plenty, "✗ /state is mounted with the option noexec")]
    [InlineData("xfs rw", 300 << 20, "! the disk of /state has only 300 MiB free")]
    public void The_state_folder_must_hold_containers(string mount, long free, string expected) =>
        Assert.Equal(expected, Text(FolderChecks.Of(Spec.Plan, Paths, mount, free)));

    [Fact]
    public void The_state_folder_must_leave_room_for_the_names_of_sockets() =>
        Assert.EndsWith("is 12 bytes too long", Text(FolderChecks.Of(Spec.Plan, new("/" + new string('x', 80)), "ext4 rw", Plenty)),
            StringComparison.Ordinal);

    [Theory]
    [InlineData("cpuset cpu io memory pids\n", "")]
    [InlineData("cpuset cpu io pids\n", "✗ the cgroup controller memory is not available")]
    public void The_kernel_must_have_the_controllers_of_pods(string controllers, string expected) =>
        Assert.Equal(expected, Text(new KernelChecks(file => file == "/sys/fs/cgroup/cgroup.controllers" ? controllers : null).Cgroups()));

    [Theory]
    [InlineData("000001ffffffffff", "0 0 4294967295", true, false)]
    [InlineData("000001fffeffffff", "0 0 4294967295", false, false)]
    [InlineData("000001ffffffffff", "0 1000000 65536", false, false)]
    [InlineData("00000000a80425fb", "0 0 4294967295", false, true)]
    public void Capabilities_decide_about_OOM_scores_and_namespaces(string capabilities, string users, bool mayLower, bool isRefused)
    {
        var kernel = new KernelChecks(file => file == "/proc/self/status" ? $"CapPrm:\t0\nCapEff:\t{capabilities}\n" : users);
        var config = ContainerdProcess.Config(1, Paths, RuntimeMachine.Container with { MayLowerOomScores = kernel.MayLowerOomScores });
        Assert.Contains(mayLower ? "restrict_oom_score_adj = false" : "restrict_oom_score_adj = true", config, StringComparison.Ordinal);
        Assert.Equal(isRefused, kernel.Privileges().Any());
    }

    [Theory]
    [InlineData("nameserver 192.168.1.1\nsearch lan", false, "")]
    [InlineData("# stub\nnameserver 127.0.0.53\r\n", true, "127.0.0.53")]
    [InlineData("nameserver fe80::1%eth0\nnameserver 192.168.1.1", true, "")]
    [InlineData("", true, "127.0.0.1")]
    public void Name_servers_that_only_the_machine_reaches_need_the_resolver(string text, bool isNeeded, string redirected) =>
        Assert.Equal((isNeeded, redirected), (new NameServers(text).NeedResolver, string.Join(' ', new NameServers(text).OnLoopback)));

    [Fact]
    public void Pods_keep_the_search_domains_of_the_machine() => Assert.Equal("nameserver 10.89.0.1\nsearch corp.example\noptions edns0\n",
        new NameServers("nameserver 127.0.0.53\nsearch\tcorp.example\n# search old\noptions edns0").With("10.89.0.1"));

    [Theory]
    [InlineData("/usr/libexec/cni")]
    [InlineData("/opt/cni/bin")]
    public void Another_distribution_needs_only_the_programs(string plugins)
    {
        bool Exists(string file) => Path.GetDirectoryName(file) is var folder && (folder == "/opt/bin" || folder == plugins);
        Assert.Empty(DebianPackages.Missing(Spec.Plan, "/opt/bin", Exists));
        Assert.Equal(plugins, DebianPackages.CniFolder(Exists));
    }

    [Fact]
    public void Without_apt_the_missing_programs_are_listed()
    {
        string[] absent = ["crun", "portmap", "ptp", "kubectl", "dnsmasq"];
        var missing =
            DebianPackages.Missing((Spec with { HasResolver = true }).Plan, "/usr/bin", file => !absent.Contains(Path.GetFileName(file)));
        Assert.Equal("✗ programs are missing: crun, the CNI plugins (in /usr/lib/cni or /usr/libexec/cni or /opt/cni/bin), dnsmasq; "
            + "! programs are missing: kubectl", Text(DebianPackages.Problems(missing)));
    }

    private static string Text(IEnumerable<MachineProblem> problems) =>
        string.Join("; ", problems.Select(p => $"{(p.IsFatal ? '✗' : '!')} {p.Title}"));
}
