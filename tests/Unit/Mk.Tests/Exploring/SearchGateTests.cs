using MiniKube.Cli.Mk;
using MiniKube.Cli.Mk.Exploring.Reports;
using MiniKube.Cli.Mk.Rehearsing;
using MiniKube.Testing;
using MiniKube.Testing.Evidence;
using MiniKube.Testing.Reporting;

namespace MiniKube.Mk.Tests.Exploring;

public sealed class SearchGateTests : IDisposable
{
    private const string Crash = "crash after create secrets", Down = "operator down during the scenario's delete widgets";
    private const string Missing = "configmaps all: data.NAME is missing", Awkward = "scenario fails: \"a\\b\" <?> # 'c'";

    private static readonly Finding Known = new(FindingKind.DifferentState, "", [Crash], [], [])
    {
        Symptoms = [new(Crash, Missing), new(Down, Missing), new(Down, Awkward), new(Down, Symptom.Transient + "pods a is missing")],
    };

    private readonly Workspace _files = new();

    public void Dispose() => _files.Dispose();

    [Fact]
    public void The_written_entry_accepts_its_finding_but_no_other_fault_or_damage()
    {
        var gate = SearchGate.Of(_files.Write("accepted.yaml", SearchGate.Text([Known])));

        Assert.All(Known.Symptoms, symptom => Assert.True(gate.Accepts(symptom)));
        Assert.True(gate.Accepts(new(Crash, Symptom.Transient + Missing)));
        Assert.False(gate.Accepts(new("error at get secrets", Missing)));
        Assert.False(gate.Accepts(new(Crash, Awkward)));
        Assert.False(gate.Accepts(new(Down, "pods a is missing")));
    }

    [Theory]
    [InlineData(null, true, 1)]
    [InlineData("lasting", true, 0)]
    [InlineData("Lasting", false, 1)]
    [InlineData("never", false, 0)]
    public void A_finding_that_heals_can_be_left_out(string? failOn, bool heals, int exitCode)
    {
        var finding = new Finding(FindingKind.DifferentState, Missing, [Crash], [], []) { Heals = heals };
        var report = new SearchReport("operator", DateTimeOffset.UnixEpoch)
        {
            Result = new() { Findings = [finding], Results = [new(Crash, Verdict.Failed, TimeSpan.Zero, finding)] },
            Gate = SearchGate.Of(null, failOn),
        };

        Assert.Equal(exitCode, report.ExitCode);
        Assert.Contains($"failures=\"{exitCode}\"", JUnitReport.Text(report), StringComparison.Ordinal);
    }

    [Fact]
    public void An_entry_is_unused_only_if_its_fault_has_fired_without_its_damage()
    {
        var gate = SearchGate.Of(_files.Write("accepted.yaml", SearchGate.Text([Known])));

        Assert.Empty(gate.Unused(new() { FiredKinds = [Crash, Down], Accepted = [Known] }));
        Assert.Equal([$"{Crash}: {Missing}"], gate.Unused(new() { FiredKinds = [Crash] }));
    }

    [Fact]
    public void One_file_serves_a_search_and_a_rehearsal()
    {
        var file = _files.Write("accepted.yaml", """
            accepted:
              - {workload: Deployment shop/web, weakness: one replica, harm: Outage}
              - {fault: "*", damage: secrets NAME is missing, note: issue 7}
            """);

        Assert.True(SearchGate.Of(file).Accepts(new(Crash, "secrets NAME is missing")));
        Assert.Single(RehearsalGate.Of(null, file).Accepted);
    }

    [Theory]
    [InlineData("accepted: [{fault: crash}]", "entry 1: \"damage\" is missing")]
    [InlineData("accepted: [{fault: crash, damage: [pods a: too many]}]", "quote a text with a colon")]
    [InlineData("accepted: [{faults: crash, damage: a}]", "\"faults\" is unknown")]
    public async Task A_malformed_entry_is_refused_before_the_search(string text, string message)
    {
        string[] words = ["--scenario", _files.Write("step.yaml"), "--accept", _files.Write("accepted.yaml", text), "--", "true"];

        var error = await Assert.ThrowsAsync<CommandException>(() => _files.ReadAsync(words));

        Assert.Contains(message, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(SearchGate.Mark, "out/findings.yaml", true)]
    [InlineData("# mine", "other.yaml", true)]
    [InlineData(SearchGate.Mark, "other.yaml", false)]
    public void A_search_replaces_its_own_file_of_findings_unless_that_is_the_accepted_one(string text, string accepted, bool isKept)
    {
        var file = _files.Write("out/findings.yaml", text);
        var folder = new ReportFolder(_files.At("out"), _files.At(accepted));

        folder.Prepare();
        folder.Write(new SearchReport("operator", default) { Result = new() { Findings = [Known] } });

        Assert.Equal(isKept ? text : SearchGate.Text([Known]), File.ReadAllText(file));
    }
}
