using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Observation;
using MiniKube.Machinery.Cluster.Observation.Machines;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cluster.Tests.Observation;

/// <summary>Three machines of the control plane and the worker m4, as m1 sees them.</summary>
public sealed class MachineProblemsTests
{
    private static readonly IReadOnlyList<ProcessStatus> Healthy = [.. Own(1), .. Reported(2), .. Reported(3), .. Reported(4)];

    [Fact]
    public void Healthy_machines_have_no_problem() => Assert.Empty(Problems.Find(Healthy));

    [Fact]
    public void The_names_of_reported_processes_are_those_of_the_plan() =>
        Assert.Equal(Own(2).Select(p => p.Process.Name == "console" ? "console-m2" : p.Process.Name),
            Reported(2).Select(p => p.Process.Name));

    [Fact]
    public void A_dead_machine_is_one_problem_besides_the_quorum()
    {
        var problems = Problems.Find(Silent(Healthy, 2));
        Assert.Equal([("m2 does not respond", true), ("store-m2 does not respond", false)], problems.Select(p => (p.Title, p.IsOutage)));
        Assert.Equal("Nothing yet. If one more member fails, all writes are refused.", problems[1].Fails);
    }

    [Fact]
    public void Two_dead_machines_take_the_quorum() => Assert.Equal("The store has no quorum: 1 of 3 members respond, and 2 are required",
        Problems.Find(Silent(Silent(Healthy, 2), 3))[0].Title);

    [Fact]
    public void Agents_that_do_not_respond_are_no_outage()
    {
        var problems = Problems.Find(Silent(Silent(Healthy, 2, 2379, 6443, 10250), 3, 2379, 6443, 10250));
        Assert.Equal(["on m2: mk start agent-m2", "on m3: mk start agent-m3"], problems.Select(p => p.RepairElsewhere));
        Assert.DoesNotContain(problems, p => p.IsOutage || p.Repair.Length > 0);
    }

    [Fact]
    public void Each_repair_is_typed_on_its_machine()
    {
        var problem = Problems.Find(Healthy.Killed("store-m1", "store-m3"))[0];
        Assert.Equal(("mk start store-m1", "on m3: mk start store-m3"), (problem.Repair, problem.RepairElsewhere));
    }

    [Fact]
    public void The_balancer_of_one_machine_does_not_freeze_the_cluster()
    {
        var processes = Healthy.Killed("haproxy-m4");
        Assert.Empty(Problems.OfApi(processes));
        Assert.Equal("haproxy-m4 does not respond", Assert.Single(Problems.Find(processes)).Title);
    }

    [Fact]
    public void A_machine_that_is_cut_off_says_so_first()
    {
        var cut = new Fault(FaultKind.Cut, "m1") { IsMachine = true };
        IReadOnlyList<ProcessStatus> own =
            [.. Healthy.Select(p => p.IsRemote ? p : p with { Faults = [cut], Reason = cut.Describe("m1") })];
        var problem = Problems.Find(Silent(Silent(Silent(own, 2), 3), 4))[0];
        Assert.Equal(("m1 is cut off from the other machines", "mk heal m1"), (problem.Title, problem.Repair));
        Assert.StartsWith("the machine is cut off from the others",
            new MachineStatus(Known(1)) { Processes = [.. own.Where(p => !p.IsRemote)] }.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_machine_that_dies_and_returns_is_two_entries_of_the_timeline()
    {
        var (timeline, time) = (new Machinery.Cluster.Observation.Timeline(), DateTimeOffset.UnixEpoch);
        timeline.Next(time, Healthy);
        Assert.Equal("m4 does not respond", Assert.Single(timeline.Next(time.AddSeconds(1), Silent(Healthy, 4)).Changes).Text);
        Assert.Equal("Over after 9 s: m4 does not respond", Assert.Single(timeline.Next(time.AddSeconds(10), Healthy).Changes).Text);
    }

    [Fact]
    public void A_worker_cannot_report_a_member_of_the_store() =>
        Assert.DoesNotContain(MachineProcesses.Reported(Known(4), Own(1).Select(ProcessReport.Of)),
            p => p.Process.Kind == ProcessKind.Store);

    [Fact]
    public void Connections_lead_to_the_processes_of_other_machines()
    {
        Connection[] open =
            [new("haproxy-m4", "192.168.1.2:6443", 3), new("kubelet-m4", "127.0.0.1:6444", 1), new("proxy-m4", "10.0.0.1:6443", 1)];
        Assert.Equal([new("haproxy-m4", "apiserver-m2", 3), new Connection("kubelet-m4", "haproxy-m4", 1)], MachineProcesses.Connections(
            [new(Known(2)) { Processes = Reported(2) }, new(Known(4)) { Processes = Reported(4), Connections = open }]));
    }

    private static KnownMachine Known(int n) => new($"m{n}", $"192.168.1.{n}", n < 4);

    private static List<ProcessStatus> Own(int n)
    {
        var machine = new MachineSpec { Name = Known(n).Name, Address = Known(n).Address, IsControlPlane = Known(n).IsControlPlane };
        return [.. new ClusterSpec().On(machine).Plan.Processes(new ClusterPaths("/state")).Select(p => new ProcessStatus
        {
            Process = p,
            Machine = machine.Name,
            Pid = 100 + n,
            State = "running",
            Role = p.Kind is ProcessKind.Store or ProcessKind.Scheduler or ProcessKind.ControllerManager
                ? n == 1 ? "leader" : "standby" : "",
        })];
    }

    private static List<ProcessStatus> Reported(int n) => MachineProcesses.Reported(Known(n), Own(n).Select(ProcessReport.Of));

    private static List<ProcessStatus> Silent(IReadOnlyList<ProcessStatus> processes, int n, params int[] openPorts) =>
        [.. processes.Where(p => p.Machine != $"m{n}"), .. MachineProcesses.Guess(Known(n), [.. openPorts])];
}
