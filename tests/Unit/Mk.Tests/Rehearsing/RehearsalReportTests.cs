using MiniKube.Cli.Mk;
using MiniKube.Cli.Mk.Rehearsing;
using MiniKube.Machinery.Cluster.Simulated;

namespace MiniKube.Mk.Tests.Rehearsing;

public sealed class RehearsalReportTests : IDisposable
{
    private static readonly WorkloadVerdict Single = Verdict("shop/web", Harm.Outage, "one replica", CauseCategory.SingleReplica);
    private static readonly WorkloadVerdict Blocker = Verdict("bank/db", Harm.BlocksDrain, "budget", CauseCategory.StopsUpgrade);

    private readonly string _folder = Directory.CreateTempSubdirectory("mk-rehearsal-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void The_answers_come_first_and_then_one_entry_for_each_cause_in_order()
    {
        var plane = Verdict("", Harm.Down, "control plane", CauseCategory.AffectsCluster) with { Workload = "Control plane" };
        var singles = Enumerable.Range(0, 90).Select(n => Single with { Workload = $"Deployment shop/web-{n}" }).ToList();
        var victims = singles.Select(single =>
            single with { Harm = Harm.Down, Weakness = plane.Weakness, Cause = plane.Cause, IsLasting = true });
        var report = Report(
            [new("losing n1", singles), new("losing zone a", [.. victims, plane]), Drain("n1", singles[0]), Drain("n2", Blocker)]);

        var lines = new RehearsalText(report).Text().Split('\n');

        Assert.Equal("The upgrade does not finish: it stops at n2; besides, 1 workload falls below its need for a while.", lines[0]);
        Assert.Equal("The worst of 2 losses is losing zone a: the control plane fails, and 90 workloads fall below their need "
            + "until somebody acts.", lines[1]);
        Assert.Equal(["budget", "control plane", "one replica"], report.Causes.Select(cause => cause.Title));
        Assert.Equal("Control plane", report.Causes[1].Consequences[0].Workload);
        Assert.InRange(lines.Length, 1, 24);
    }

    [Fact]
    public void An_upgrade_is_called_fine_only_if_all_is_judged()
    {
        var unknown = Single with { Harm = Harm.NotJudged, Category = null };

        Assert.Equal("The upgrade finishes, and no workload falls below its need.", Report([Drain("n1")]).Answers.Upgrade);
        Assert.StartsWith("The upgrade finishes as far as it is judged", Report([Drain("n1", unknown)]).Answers.Upgrade,
            StringComparison.Ordinal);
        Assert.StartsWith("The upgrade may not finish", Report([Drain("n1", Blocker with { Harm = Harm.NotJudged })]).Answers.Upgrade,
            StringComparison.Ordinal);
        Assert.Equal("The upgrade was not tried.", Report([new("losing n1", [])]).Answers.Upgrade);
    }

    [Fact]
    public void Lost_data_comes_first_and_a_wait_for_an_operator_is_no_stop()
    {
        var waiting = Blocker with { Harm = Harm.WaitsForOperator };
        var report = Report([Drain("n1", waiting), Drain("n2", Verdict("shop/db", Harm.LosesData, "lost data", CauseCategory.LosesData))]);

        Assert.Equal("The upgrade pauses at n1, where the drain of Deployment bank/db waits for its operator; besides, the data of "
            + "Deployment shop/db is lost.", report.Answers.Upgrade);
        Assert.Equal(["lost data", "budget"], report.Causes.Select(cause => cause.Title));
    }

    [Fact]
    public void An_accepted_wait_for_an_operator_does_not_hide_a_block_and_an_accepted_block_covers_it()
    {
        var waiting = Blocker with { Harm = Harm.WaitsForOperator };

        Assert.False(Gate(RehearsalGate.Text(Report([Drain("n1", waiting)]).Findings)).Accepts(Blocker));
        Assert.True(Gate(RehearsalGate.Text(Report([Drain("n1", Blocker)]).Findings)).Accepts(waiting));
    }

    [Fact]
    public void The_answers_name_what_is_down_a_sample_and_a_missing_kind()
    {
        var report = new RehearsalReport("dump", [Single.Workload, Blocker.Workload], [Drain("n1"), new("losing n1", [])], [])
        {
            Unready = [new(Single.Workload, 0, 1, IsDown: true)],
            Limits = new() { Unread = ["Job", "PodDisruptionBudget"], ReadyNodes = 250, NotReadyNodes = 1, HasChosenLosses = true },
        };

        const string Down = "1 node and 1 of 2 workloads are down already", Kinds = "the copy lacks PodDisruptionBudgets and Jobs";
        Assert.Equal("The sampled part of the upgrade finishes as far as it is judged, and no further workload falls below its need "
            + $"({Down}; only a sample of 200 of 250 nodes was tried; {Kinds}).", report.Answers.Upgrade);
        Assert.Equal($"After losing n1, no further workload falls below its need ({Down}; {Kinds}).", report.Answers.Loss);
        Assert.Equal("No findings, but 1 workload down already", report.Title);
    }

    [Fact]
    public void The_answer_for_one_namespace_says_that_another_stops_the_upgrade() => Assert.Equal(
        "For shop: The upgrade does not finish: it stops at n1, because of another namespace.",
        Report([Drain("n1", Blocker)]).NarrowedTo(["shop"]).Answers.Upgrade);

    [Fact]
    public void A_cluster_of_one_node_gets_one_sentence()
    {
        var report = new RehearsalReport("dump", [], [Drain("n1", Single)], ["a note"]) { HasOneNode = true };

        Assert.Equal("The cluster has one node, so every workload is down while that node is lost or upgraded.",
            new RehearsalText(report).Text());
    }

    [Fact]
    public void A_workload_that_was_down_is_not_counted_as_unharmed()
    {
        var report = new RehearsalReport("dump", [Single.Workload], [Drain("n1")], [])
        {
            Unready = [new(Single.Workload, 0, 1, IsDown: true)],
        };

        Assert.EndsWith("1 down already, 0 unharmed by all.", report.Totals, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, "shop", true)]
    [InlineData("blocks-drain", "shop", false)]
    [InlineData("BlocksDrain", "bank", true)]
    [InlineData("Down", "bank", false)]
    [InlineData("never", "bank", false)]
    public void The_gate_fails_from_the_chosen_harm_on_in_the_chosen_namespace(string? failOn, string ns, bool fails) =>
        Assert.Equal(fails, Report([Drain("n1", Single, Blocker)], RehearsalGate.Of(failOn, null)).NarrowedTo([ns]).Fails);

    [Fact]
    public void Accepted_findings_hide_no_new_or_worse_one_and_unused_entries_are_named()
    {
        var odd = Blocker with { Workload = "Pod bank/a: \"b\" #c" };
        var gate = Gate(RehearsalGate.Text(Report([Drain("n1", Single, odd)]).Findings));

        Assert.False(Report([Drain("n2", Single, odd)], gate).Fails);
        Assert.Empty(Report([Drain("n2", Single, odd)], gate).Causes);
        Assert.True(Report([Drain("n1", Single with { Harm = Harm.Down })], gate).Fails);
        Assert.True(Report([Drain("n1", Single with { Weakness = "no room" })], gate).Fails);
        Assert.Equal(["Deployment shop/web (one replica)"], gate.Unused([Drain("n1", odd)]));
        Assert.True(Gate("accepted: [{workload: Deployment shop/*, weakness: one replica, harm: Outage, note: fine}]").Accepts(Single));
    }

    [Theory]
    [InlineData("- workload: a", "must have one list")]
    [InlineData("accepted: [{workload: a, weakness: b}]", "entry 1: \"harm\" is missing")]
    [InlineData("accepted: [{workload: a, weakness: b, harm: Down, why: c}]", "\"why\" is unknown")]
    [InlineData("accepted: [{workload: a, weakness: b, harm: bad}]", "the harm \"bad\" is not one of")]
    [InlineData("accepted: [", "cannot read")]
    public void A_malformed_file_of_accepted_findings_is_refused(string text, string expected) =>
        Assert.Contains(expected, Assert.Throws<CommandException>(() => Gate(text)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("the user's own", false)]
    [InlineData(RehearsalGate.Mark + "\naccepted:\n  - note: mine", false)]
    [InlineData(RehearsalGate.Mark + "\naccepted:", true)]
    public void The_list_of_findings_never_replaces_the_work_of_a_user(string text, bool isInUse)
    {
        var files = new RehearsalFiles(_folder, savedCopy: null);
        File.WriteAllText(files.Findings, text);

        Assert.DoesNotContain(files.Findings, files.Write(Report([Drain("n1", Single)]), isInUse ? files.Findings : null));
        Assert.Equal(text, File.ReadAllText(files.Findings));
    }

    [Fact]
    public void Workers_are_drained_together_and_replaced_but_the_control_plane_is_not()
    {
        string[] roles = ["control-plane", "master", "worker", "worker", "worker", "worker"];
        File.WriteAllLines($"{_folder}/dump.json", roles.Select((role, n) => $$"""
            {"apiVersion": "v1", "kind": "Node", "metadata": {"name": "n{{n}}", "labels": {"node-role.kubernetes.io/{{role}}": ""} },
             "status": {"conditions": [{"type": "Ready", "status": "True"}]} }
            """).Append("""{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "p", "namespace": "shop"} }"""));
        var copy = CopyReader.Read([$"{_folder}/dump.json"]);

        var faults = FaultPlan.For(copy, [], drains: true, [], new UpgradeStyle(Surge: true, MaxUnavailable: "75%"));

        Assert.Equal([("draining n0", false), ("draining n1", false), ("draining n2+n3+n4", true), ("draining n5", true)],
            faults.Select(fault => (fault.Name, fault.ReplacesNodes)));
        Assert.All(["0", "-1", "101%", "two"], text => Assert.Throws<CommandException>(() => new UpgradeStyle(false, text).NodesAtOnce(3)));
    }

    private static WorkloadVerdict Verdict(string name, Harm harm, string weakness, CauseCategory category) =>
        new($"Deployment {name}", harm, 1, 1, "harmed") { Weakness = weakness, Cause = weakness, Category = category, Reason = "Because" };

    private static FaultOutcome Drain(string node, params WorkloadVerdict[] verdicts) =>
        new($"draining {node}", verdicts) { IsDrain = true };

    private static RehearsalReport Report(FaultOutcome[] outcomes, RehearsalGate? gate = null) =>
        new("dump", [], outcomes, []) { Gate = gate ?? RehearsalGate.Default };

    private RehearsalGate Gate(string text)
    {
        File.WriteAllText($"{_folder}/accepted.yaml", text);
        return RehearsalGate.Of(null, $"{_folder}/accepted.yaml");
    }
}
