using MiniKube.Cli.Mk.Doctor;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Observation.Checkups;
using MiniKube.Machinery.Cluster.Observation.Trials;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Mk.Tests;

/// <summary>The connections between machines, and what the processes of a machine depend on.</summary>
public sealed partial class MachineViewsTests
{
    [Theory]
    [InlineData(2380, "store-m2 cannot reach store-m3")]
    [InlineData(6443, "m2 cannot reach apiserver-m3")]
    [InlineData(10250, "apiserver-m2 cannot reach kubelet-m3")]
    [InlineData(10260, "m2 cannot reach agent-m3")]
    public void A_port_that_is_blocked_between_two_other_machines_is_a_harm(int port, string title) =>
        Advises(Blocked(port), $"✗ {title}: no response", $"TCP port {port} from m2 to m3", "mk up");

    [Fact]
    public void A_path_that_only_stands_by_is_a_warning() => Assert.Equal(Severity.Warning, Assert.Single(Find(Blocked(2379))).Severity);

    [Fact]
    public void No_path_leads_to_or_from_a_machine_that_is_down() =>
        Assert.DoesNotContain(PathPlan.Of(Of(M1, M2, Dead)), path => path.FromNode == "m3" || path.ToNode == "m3");

    [Fact]
    public void The_console_gets_a_broken_path_with_its_ends_but_no_harm_that_it_shows_anyway()
    {
        Assert.Equal([new BrokenPath("store-m2", "store-m3")], Assert.Single(HarmWatch.HarmsOf(Blocked(2380))).Paths);
        Assert.Empty(HarmWatch.HarmsOf(Of(M1, M2, Dead)));
    }

    [Fact]
    public void A_missing_mount_comes_before_the_processes_that_require_it()
    {
        var stopped = M1 with { Processes = [.. M1.Processes.Select(p => p with { State = "absent", Reason = "not running" })] };
        var facts = WithCheckup(Of(stopped), "m1", new Checkup { MissingMounts = ["data.mount"], FailedUnits = ["data.mount"] });

        var root = Assert.Single(Examination.Of(facts).Roots());

        Assert.Equal("the mount data.mount is missing on m1", root.Title);
        Assert.StartsWith("sudo systemctl start 'data.mount' && sudo mk up", root.Fix, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("192.168.1.254", "on m2: sudo ip route replace default via 192.168.1.254")]
    [InlineData("$(reboot)", null)]
    [InlineData(null, null)]
    public void Only_a_machine_that_had_a_default_route_has_lost_it(string? gateway, string? fix)
    {
        var facts = WithCheckup(Of(M1, M2, M3), "m2", new Checkup { Uplink = new(null, HasRoute: false, gateway) });
        Assert.Equal(fix, Examination.Of(facts).Roots().SingleOrDefault()?.Fix.Split(';')[0]);
    }

    [Fact]
    public void A_machine_whose_link_is_down_is_not_told_to_recover_the_store() => Advises(
        WithCheckup(Of(M1, Off(M2), Dead), "m1", new Checkup { Uplink = new("eth0", HasRoute: false, null) }),
        "the network device eth0 of m1 is down", "sudo ip link set eth0 up", "mk store recover");

    [Fact]
    public void A_stopped_service_is_an_error_only_where_pods_do_not_start()
    {
        var facts = WithCheckup(Of(M1, M2, M3), "m2", new Checkup { StoppedServices = [new("dbus.service", 79)] });

        Assert.Empty(Examination.Of(facts).Roots());
        var harmed = facts with { PodStarts = [new("m2", "late")] };
        Assert.Equal("on m2: sudo kill -CONT 79", Assert.Single(Examination.Of(harmed).Roots()).Fix);
    }

    [Fact]
    public void A_machine_must_reach_the_pods_of_the_others()
    {
        var pod = new Pod
        {
            Metadata = new() { Namespace = "kube-system", Labels = new Dictionary<string, string> { ["app"] = "mk-local-provisioner" } },
            Spec = new() { NodeName = "m1" },
            Status = new() { Phase = "Running", PodIP = "10.244.0.2", Conditions = [new() { Type = "Ready", Status = "True" }] },
        };
        var facts = Of(M1, M2, M3) with { Api = new ApiFacts { Pods = [pod], Nodes = [new() { Metadata = new() { Name = "m1" } }] } };
        var knock = Assert.Single(TrialPlan.Of(facts, "m2"), trial => trial.Kind == TrialKind.Knock);

        Advises(facts with { Trials = [new("m2", knock, Trial.NoResponse)] }, "✗ m2 cannot reach the pods of m1", "ip route", "mk up");
    }

    private static Facts WithCheckup(Facts facts, string machine, Checkup checkup) =>
        facts with { Checkups = new Dictionary<string, Checkup?> { [machine] = checkup } };

    /// <summary>All planned paths pass, except that from m2 to a port of m3.</summary>
    private static Facts Blocked(int port) => Of(M1, M2, M3) with
    {
        Paths =
        [
            .. from path in PathPlan.Of(Of(M1, M2, M3))
               let isBlocked = (path.FromNode, path.Trial.Address, path.Trial.Port) == ("m2", "192.168.1.3", port)
               select new TriedPath(path, new TrialResult(path.FromNode, path.Trial, isBlocked ? Trial.NoResponse : "")),
        ],
    };
}
