using MiniKube.Cli.Mk;
using MiniKube.Cli.Mk.Commands;
using MiniKube.Cli.Mk.Doctor;
using MiniKube.Cli.Mk.Kinds;
using MiniKube.Cli.Mk.Resources.Kubeconfigs;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Observation.Machines;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Mk.Tests;

/// <summary>What <c>mk status</c>, <c>mk doctor</c> and the faults say on the first of three machines.</summary>
public sealed partial class MachineViewsTests
{
    private static readonly MachineStatus M1 = Healthy(1), M2 = Healthy(2), M3 = Healthy(3);

    private static readonly MachineStatus Dead = M3 with
    {
        Version = "",
        IsReady = false,
        Failure = "no response within 2s",
        Processes = [.. M3.Processes.Select(p => p with { State = "unreachable", Role = "", Reason = "no response" })],
    };

    [Fact]
    public void The_status_starts_with_the_machines_and_the_quorum()
    {
        var text = MachineTable.Full([M1, M2, Dead]);
        Assert.StartsWith("""
            MACHINE     ADDRESS       ROLE            NODE       VERSION   STORE      HEALTH
            m1 (here)   192.168.1.1   control-plane   Ready      0.2.0     follower   ok
            m2          192.168.1.2   control-plane   Ready      0.2.0     follower   ok
            m3          192.168.1.3   control-plane   NotReady   -         -          does not respond: no response within 2s
            2 of 3 machines are healthy. The store has its quorum with 2 of 3 members; if one more fails, all writes are refused.

            PROCESS
            """, text, StringComparison.Ordinal);
        Assert.Contains("store-m2", text, StringComparison.Ordinal);
        Assert.DoesNotContain("store-m3", text, StringComparison.Ordinal);
        Assert.Contains("of memory.\nThis leaves out m3, which does not respond.\n", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(30L << 20, "use 60Mi of memory.")]
    [InlineData(null, "use 200Mi of memory, counting shared pages repeatedly.")]
    public void The_status_counts_shared_memory_once_if_it_can(long? proportional, string expected)
    {
        var process = M1.Processes[0] with { ResidentBytes = 100 << 20, ProportionalBytes = proportional, CpuPercent = null };
        Assert.Contains(expected, Cli.Mk.Commands.StatusTable.Full([process, process]), StringComparison.Ordinal);
    }

    [Fact]
    public void Nothing_is_wrong_with_healthy_machines() => Assert.Empty(Find(Of(M1, M2, M3)));

    [Fact]
    public void A_worker_without_an_API_says_where_it_looks_for_it()
    {
        var worker = new ClusterSpec().On(Spec(1).Machine! with { IsControlPlane = false });
        var facts = new Facts
        {
            Kinds = MkKinds.Table,
            Now = DateTimeOffset.UnixEpoch,
            Spec = worker,
            Machines = [M1 with { Machine = M1.Machine with { IsControlPlane = false }, Processes = [] }],
            ApiFailure = "reset",
            ControlPlane = "m2 (192.168.1.2)",
        };

        var finding = Assert.Single(Find(facts), f => f.Title == "the API does not respond at m2 (192.168.1.2)");
        Assert.Contains("repeat `mk join`", finding.Fix, StringComparison.Ordinal);
    }

    [Fact]
    public void A_dead_machine_is_one_finding() => Assert.Equal(
        "the machine m3 (192.168.1.3) does not respond: no response within 2s", Assert.Single(Find(Of(M1, M2, Dead))).Title);

    [Fact]
    public void Two_members_clocks_and_versions_are_risks() => Assert.Equal(
        [
            "the clock of m2 is 90 s behind this machine's", "the machines run different versions: 0.2.0 on m1; 0.3.0 on m2",
            "the store has 2 members",
        ],
        Find(Of(M1, M2 with { ClockOffset = TimeSpan.FromSeconds(-90), Version = "0.3.0" })).Select(f => f.Title));

    [Fact]
    public void A_process_is_repaired_on_its_machine()
    {
        var stopped = M2.Processes
            .Select(p => p.Process.Kind == ProcessKind.Proxy ? p with { Reason = "start it with `mk start proxy-m2`" } : p);
        Assert.Equal("on m2: mk start proxy-m2", Assert.Single(Find(Of(M1, M2 with { Processes = [.. stopped] }, M3))).Fix);
    }

    [Fact]
    public void Lost_large_packets_explain_an_API_that_does_not_respond()
    {
        PodPath[] paths = [new(M1.Machine, M2.Machine, PodRoute.Vxlan, 1450, true, false)];
        var facts = Of(M1, M2) with { Api = null, ApiFailure = "no response", PodNetwork = new(paths, new Dictionary<string, string>()) };

        Assert.StartsWith("large packets", Assert.Single(Examination.Of(facts).Roots()).Title, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(PodRoute.Vxlan, false, false, "no packets get from the pods of m1 to those of m2", "UDP port 8472")]
    [InlineData(PodRoute.Vxlan, false, true, "no packets get between the pods of m1 and m2", "UDP port 8472")]
    [InlineData(PodRoute.Direct, false, true, "no packets get between the pods of m1 and m2", "firewall")]
    [InlineData(PodRoute.None, false, false, "no packets get from the pods of m1 to those of m2", "m1 has no route")]
    [InlineData(PodRoute.Vxlan, true, true, "large packets (1450 bytes) do not get between the pods of m1 and m2", "MTU")]
    public void A_broken_path_is_named_with_its_likely_cause(PodRoute route, bool small, bool bothWays, string title, string cause)
    {
        PodPath[] paths =
        [
            new(M1.Machine, M2.Machine, route, 1450, small, false),
            new(M2.Machine, M1.Machine, route, 1450, small || !bothWays, !bothWays),
        ];
        var finding = Assert.Single(Find(Of(M1, M2, M3) with { PodNetwork = new(paths, new Dictionary<string, string>()) }));
        Assert.Equal((Severity.Error, title), (finding.Severity, finding.Title));
        Assert.Contains(cause, finding.Why, StringComparison.Ordinal);
    }

    [Fact]
    public void The_checks_of_machines_are_not_shown_for_other_clusters() => Assert.DoesNotContain("all machines",
        Diagnosis.Text(Examination.Of(new Facts { Kinds = MkKinds.Table, Now = DateTimeOffset.UnixEpoch }), listsAll: true),
        StringComparison.Ordinal);

    [Theory]
    [InlineData("store-m2", "store-m2 is on another machine; type this on m2 (192.168.1.2): mk kill store-m2")]
    [InlineData("console-m2", "console-m2 is on another machine; type this on m2 (192.168.1.2): mk kill console")]
    [InlineData("m2", "m2 is another machine; type this on m2 (192.168.1.2): mk kill m2")]
    [InlineData("store", null)]
    [InlineData("m1", null)]
    public void A_fault_for_another_machine_says_where_to_type_it(string name, string? error)
    {
        var paths = new ClusterPaths(Directory.CreateTempSubdirectory("mk-views-").FullName);
        paths.CreateFolders();
        File.WriteAllText(Path.Combine(paths.Conf, "machines.json"),
            """[{"name": "m2", "address": "192.168.1.2", "isControlPlane": true}]""");
        var cluster = MkCluster.Of(Spec(1), paths, TimeProvider.System);
        var thrown = Record.Exception(() => cluster.Kind.Targets().RequireOwn(cluster, "kill", name));
        Directory.Delete(paths.Root, recursive: true);
        Assert.Equal(error, thrown is null ? null : Assert.IsType<CommandException>(thrown).Message);
    }

    [Fact]
    public void A_worker_says_why_it_has_no_kubeconfig()
    {
        var paths = new ClusterPaths(Directory.CreateTempSubdirectory("mk-views-").FullName);
        paths.CreateFolders();
        var without = KubeconfigSet.DescribeMissing(paths);
        File.WriteAllText(paths.SpecFile, """{"machine": {"name": "m4", "address": "192.168.1.4"}}""");
        var onWorker = KubeconfigSet.DescribeMissing(paths);
        Directory.Delete(paths.Root, recursive: true);
        Assert.EndsWith("start a cluster with `mk up`", without, StringComparison.Ordinal);
        Assert.StartsWith("no kubeconfig found: m4 is a worker", onWorker, StringComparison.Ordinal);
    }

    private static ClusterSpec Spec(int n) =>
        new ClusterSpec().On(new MachineSpec { Name = $"m{n}", Address = $"192.168.1.{n}", IsControlPlane = true });

    private static MachineStatus Healthy(int n) => new(new KnownMachine($"m{n}", $"192.168.1.{n}", true))
    {
        IsLocal = n == 1,
        IsReady = true,
        Version = "0.2.0",
        Processes =
        [
            .. Spec(n).Plan.Processes(new ClusterPaths("/state")).Select(p => new ProcessStatus
            {
                Process = p,
                Machine = $"m{n}",
                IsRemote = n != 1,
                State = "running",
                Role = p.Kind == ProcessKind.Store ? "follower" : "",
            }),
        ],
    };

    private static Facts Of(params MachineStatus[] machines) => new()
    {
        Kinds = MkKinds.Table,
        Now = DateTimeOffset.UnixEpoch,
        Spec = Spec(1),
        Machines = machines,
        Processes = [.. machines.SelectMany(m => m.Processes)],
        AreBackupsHidden = true,
        Api = new ApiFacts(),
    };

    private static List<Finding> Find(Facts facts) => [.. Examination.Of(facts).SelectMany(r => r.Findings)];
}
