using MiniKube.Cli.Mk.Commands;
using MiniKube.Cli.Mk.Doctor;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Observation.Machines;
using MiniKube.Machinery.Cluster.Pki;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Mk.Tests;

/// <summary>Faults that no restart repairs. Both commands must name the cause, and give no fix that fails in that state.</summary>
public sealed partial class MachineViewsTests
{
    private const string DamagedLog = "exit code 1: the log is damaged: it ends at entry 0, but this member has acknowledged entry 7";

    [Theory]
    [InlineData("failed", DamagedLog, "")]
    [InlineData("failed", "exit code 1: the log of this member is missing", "")]
    [InlineData("running", "no response: Connection refused", DamagedLog)]
    [InlineData("running", "", DamagedLog)]
    public void A_damaged_member_leaves_and_joins_again(string state, string reason, string last) => Advises(
        Of(M1, WithStore(M2, state, reason, last), M3), "the data of store-m2 is damaged or lost", "on m2: run `mk leave`", "mk logs");

    [Fact]
    public void A_damaged_member_cannot_leave_without_a_quorum()
    {
        var damaged = WithStore(M1, "failed", DamagedLog);
        Advises(Of(damaged), "the data of store-m1", "snapshot restore", "mk start");
        Advises(Of(damaged, M2), "the data of store-m1", "on m2: sudo mk store recover", "mk leave");
        Advises(Of(damaged, M2, Dead), "the data of store-m1", "first start store-m3", "mk leave m3");
    }

    [Fact]
    public void Two_lost_machines_of_three_need_a_recovery() =>
        Advises(Of(M1, Off(M2), Dead), "no quorum: 1 of 3", "lost for good: sudo mk store recover", "mk leave");

    [Fact]
    public void A_member_that_has_not_entered_the_control_plane_is_an_unfinished_join()
    {
        var joining = new StoreMembers([M1.Machine, M2.Machine], IsCurrent: false).Correct(Off(M2), [M1.Machine.Address]);
        Advises(Of(M1, joining), "the join of m2 has not finished", "repeat the `mk join` command on m2", "mk leave");
        Advises(Of(WithStore(M1, "absent", "not running") with { IsJoining = true }, M2), "the join of m1", "repeat", "mk start");
    }

    [Fact]
    public void After_a_recovery_the_lost_machines_do_not_count_for_the_quorum()
    {
        var members = new StoreMembers([M1.Machine], IsCurrent: true);
        Advises(Of(M1, members.Correct(Off(M2), []), members.Correct(Dead, [])), "m2 is no longer a member", "mk leave m2", "quorum");
        Assert.False((members with { IsCurrent = false }).Correct(M2, []).IsRemoved);
    }

    [Fact]
    public void A_removed_machine_is_reset() => Advises(
        Of(new StoreMembers([M2.Machine], IsCurrent: true).Correct(M1 with { IsReady = false }, []), M2),
        "this machine was removed from the cluster", "sudo mk reset", "kubectl describe");

    [Fact]
    public void A_machine_whose_Node_was_deleted_registers_again()
    {
        var facts = Of(M1, M2, M3 with { IsReady = false, LacksNode = true });
        var deleted = FactsReader.FindUnregistered(facts.Plan, new MachineSurvey(facts.Machines, ""), facts.Processes, facts.Api);
        Advises(facts with { NodesWithoutObject = [.. deleted] }, "the Node m3 was deleted", "on m3: sudo mk up", "kubectl describe");
    }

    [Theory]
    [InlineData(false, "run `mk leave m3` on the control plane, `sudo mk reset` on m3, and join again")]
    [InlineData(true, "on m3: sudo mk certs renew")]
    public void An_expired_certificate_of_another_machine_is_not_blamed_on_its_firewall(bool isControlPlane, string fix)
    {
        var expired = M3 with
        {
            Machine = M3.Machine with { IsControlPlane = isControlPlane },
            IsReady = false,
            Failure = "tls: failed to verify certificate: x509: certificate has expired or is not yet valid: current time is after",
        };
        var finding = Assert.Single(Find(Of(M1, M2, expired)), f => f is { Severity: Severity.Error, IsSymptom: false });
        Assert.StartsWith("the certificate of m3 is refused", finding.Title, StringComparison.Ordinal);
        Assert.Contains(fix, finding.Fix, StringComparison.Ordinal);
    }

    [Fact]
    public void A_machine_of_another_cluster_is_not_told_to_leave()
    {
        const string Failure = "tls: failed to verify certificate: x509: certificate signed by unknown authority";
        var foreign = M3 with { IsReady = false, Failure = Failure };
        var finding = Assert.Single(Find(Of(M1, M2, foreign)), f => f is { Severity: Severity.Error, IsSymptom: false });
        Assert.Contains("reset only the machine whose cluster no longer exists", finding.Fix, StringComparison.Ordinal);
    }

    [Fact]
    public void Only_a_lone_control_plane_moves_to_a_new_address()
    {
        var (own, moved) = (WithStore(M1, "failed", "cannot listen"), new MachineFacts { Standing = Standing.Moved });
        const string Title = "no longer has the address 192.168.1.1";
        Advises(Of(own) with { Spec = Spec(1), Machine = moved }, Title, "sudo mk init --address NEW", "mk start");
        Advises(Of(own, M2, M3) with { Spec = Spec(1), Machine = moved }, Title, "sudo mk reset", "mk init");
    }

    [Fact]
    public void A_copy_is_told_to_clear_only_itself()
    {
        var facts = Of(WithStore(M1, "failed", "not prepared"), M2, M3) with { Spec = Spec(1) };
        Advises(facts with { Machine = new() { Standing = Standing.Copy } }, "is a copy of m1", "sudo mk reset", "mk leave");
        Advises(facts with { Machine = new() { Standing = Standing.Unproven } }, "no longer has the address",
            "if this is a copy of m1, only run `sudo mk reset`", "mk init");
    }

    [Fact]
    public void An_interrupted_change_comes_before_the_stopped_processes() => Advises(
        Of(WithStore(M1, "stopped", "not running")) with { Unfinished = ("a restore was interrupted", "repeat it") },
        "a restore was interrupted", "repeat it", "mk start");

    [Fact]
    public void A_stopped_machine_is_started_as_a_whole() => Advises(
        Of(M1 with { Processes = [.. M1.Processes.Select(p => p with { State = "absent", Reason = "not running" })] }),
        "nothing runs on this machine", "mk up", "mk start");

    [Fact]
    public void A_clock_before_the_authority_is_named()
    {
        var facts = Of(M1) with { Api = null, ApiFailure = "the certificate is not yet valid" };
        Advises(facts with { CertificateFiles = [new("ca", facts.Now.AddYears(2), facts.Now.AddYears(12))] },
            "before the start of the cluster's authority", "set the clock", "✓ no certificate expires soon");
    }

    [Fact]
    public void Damaged_certificates_and_keys_are_named()
    {
        var paths = new ClusterPaths(Directory.CreateTempSubdirectory("mk-views-").FullName);
        paths.CreateFolders();
        new ClusterPki(paths, TimeProvider.System).Ensure(Spec(1).Plan.Certificates);
        string[] damaged = [paths.AdminKubeconfig, paths.PkiFile("apiserver.crt"), paths.PkiFile("etcd/peer.key")];
        foreach (var file in damaged) File.WriteAllText(file, "");
        var files = CertificateFiles.Read(paths);
        Directory.Delete(paths.Root, recursive: true);
        Assert.Equal(damaged, files.Select(f => f.Damaged).OfType<string>());
        var facts = Of(M1) with { Now = DateTimeOffset.UtcNow, CertificateFiles = files };
        Assert.Empty(Examination.Of(facts).Roots());
        Advises(facts with { Api = null, ApiFailure = "no certificate" }, $"✗ {damaged[1]} is damaged", "mk up", "mk reset");
    }

    [Fact]
    public void A_machine_that_has_lost_its_keys_is_not_told_to_restart()
    {
        var paths = new ClusterPaths(Directory.CreateTempSubdirectory("mk-views-").FullName);
        paths.CreateFolders();
        new ClusterPki(paths, TimeProvider.System).Ensure(Spec(1).Plan.Certificates);
        Directory.Delete(paths.Pki, recursive: true);
        var own = Of(M1) with { Now = DateTimeOffset.UtcNow, CertificateFiles = CertificateFiles.Read(paths) };
        Directory.Delete(paths.Root, recursive: true);

        Advises(own, $"✗ {paths.Pki} is missing", "put that folder back", "mk reset");
        Advises(Of(M1, M2, M3 with { Failure = MachineStatus.EndsHandshake }), "✗ the agent of m3", "`sudo mk doctor` on m3", "mk stop");
    }

    [Fact]
    public void Nothing_passes_for_a_machine_that_does_not_respond() => Assert.Contains("? the machines' clocks agree (unknown for m3)",
        Diagnosis.Text(Examination.Of(Of(M1, M2, Dead))), StringComparison.Ordinal);

    private static void Advises(Facts facts, string cause, string fix, string never)
    {
        var (status, isHealthy) = StatusCommand.Describe(facts, hidesReasons: false);
        Assert.False(isHealthy);
        foreach (var text in (string[])[status, Diagnosis.Text(Examination.Of(facts), listsAll: true)])
        {
            Assert.Contains(cause, text, StringComparison.Ordinal);
            Assert.Contains(fix, text, StringComparison.Ordinal);
            Assert.DoesNotContain(never, text, StringComparison.Ordinal);
        }
    }

    private static MachineStatus Off(MachineStatus machine) => machine with
    {
        Failure = "no response within 2s",
        Processes = [.. machine.Processes.Select(p => p with { State = "unreachable", Role = "", Reason = "no response" })],
    };

    private static MachineStatus WithStore(MachineStatus machine, string state, string reason, string last = "") => machine with
    {
        Processes = [.. machine.Processes.Select(p => p.Process.Kind != ProcessKind.Store ? p
            : p with { State = state, Reason = reason, LastFailure = last, Uptime = TimeSpan.FromSeconds(1) })],
    };
}
