using MiniKube.Cli.Mk.Printing;
using MiniKube.Testing;
using MiniKube.Testing.Evidence;
using MiniKube.Testing.Findings;
using MiniKube.Testing.Reporting;
using static MiniKube.Cli.Mk.Exploring.Reports.UserText;

namespace MiniKube.Cli.Mk.Exploring.Reports;

/// <summary>A search as a page that needs no other file and no script.</summary>
internal sealed class SearchPage(SearchReport report)
{
    private ExploreResult Result => report.Result;

    /// <summary>Only a search that did not finish has suspects.</summary>
    private List<Finding> Shown => [.. Result.Findings, .. Result.Suspects ?? []];

    private string Title => report.Error is not null ? report.HasResult ? "The search did not finish" : "The search failed"
        : Result.Findings.Count == 0 ? Result.Accepted.Count == 0 ? "No findings" : "No new findings"
        : Report.Count(Result.Findings.Count, "finding");

    public string Text() => PageFrame.Text(ReportFolder.Mark, $"{Title} · {report.Program} · mk explore", $"""
        <p class="quiet">mk explore · {Markup(report.Program)} · {report.StartedAt.UtcDateTime:yyyy-MM-dd HH:mm} UTC</p>
        <h1 id="verdict" class="{(report.ExitCode == 0 ? "passed" : "failed")}">{Title}</h1>
        {(report.Error is { } error ? $"<pre class=\"problem\">{Markup(error)}</pre>{Logs(report.FailedRun, "log", "")}" : "")}
        {(report.HasResult ? Overview() : "")}
        {List("warnings", "Warnings", "These are not findings, but deserve a look.", Result.Warnings)}
        {string.Concat(Shown.Select((finding, index) => Section(finding, index + 1)))}
        {List("accepted", "Accepted findings", "These are known, and do not fail the search.", Result.AcceptedLines)}
        {(Result.Steps is [] ? "" : GoodRun())}
        {Reservations()}
        {(report.HasResult ? Faults() : "")}
        """);

    private string Overview() => $"""
        <dl>
        {Number("faults tried", $"{Result.Results.Count - report.Count(Verdict.NotRun)}")}
        {Number("passed", $"{report.Count(Verdict.Passed)}")}
        {Number("failed", $"{report.Count(Verdict.Failed)}")}
        {(Result.Accepted.Count == 0 ? "" : Number("accepted", $"{report.Count(Verdict.Accepted)}"))}
        {Number("did not fire", $"{report.Count(Verdict.NotFired)}")}
        {Number("unconfirmed", $"{report.Count(Verdict.Unconfirmed) + report.Count(Verdict.Suspect)}")}
        {(Result.Suspects is null ? "" : Number("not run", $"{report.Count(Verdict.NotRun)}"))}
        {Number("duration", Age.Short(report.Duration))}
        </dl>
        {(Shown.Count > 1 ? $"<ol>{string.Concat(Shown.Select(f => $"<li>{Link(f, f.Faults[0])}</li>"))}</ol>" : "")}
        """;

    private string Section(Finding finding, int number) => $"""
        <section class="finding" id="finding-{number}">
        <h2><small>{(number > Result.Findings.Count ? "Suspect" : "Finding")} {number}</small> {Markup(finding.Faults[0])}
        {(finding.Heals ? "<small>heals with a restart</small>" : "")}</h2>
        <p>{Report.Title(finding.Kind)}:</p>
        <pre class="problem">{Markup(finding.Problem)}</pre>
        {Folded("new", "A part of this is accepted. What is not", finding.NewSymptoms)}
        {(finding.Note is "" ? "" : $"<p class=\"quiet\">{Markup(finding.Note)}</p>")}
        {Folded("same", $"The same happens with {Report.Count(finding.Faults.Count - 1, "other fault")}", [.. finding.Faults.Skip(1)])}
        <h3>To repeat it</h3>
        <pre class="repeat">{Markup(finding.Repeat)}</pre>
        {(finding.BadRun == RunRecord.Empty ? "<p>See the last step of <a href=\"#good-run\">the run</a>.</p>" : TwoRuns(finding, number))}
        </section>

        """;

    private string TwoRuns(Finding finding, int number)
    {
        // The fields of a race are left out of all other comparisons.
        List<string> noise = [.. Result.Noise.Where(field => !finding.Problem.Contains(field, StringComparison.Ordinal))];
        var runs = RunComparison.Of(Result.GoodRun, finding.BadRun, finding.Problem, noise);
        var table = new RunsTable(runs, number, isRace: finding.Kind == FindingKind.Race);
        return $"""
            <h3>The two runs</h3>
            {table.Text()}
            {Logs(finding.BadRun, "log", $" {table.InBadRun}")}
            <p><a href="#good-log">The log {table.InGoodRun}</a></p>
            """;
    }

    private string GoodRun() => $"""
        <section id="good-run">
        <h2>The run without faults</h2>
        <p class="quiet">The other runs are compared with this one. Check that the operator does its work in each step.</p>
        {string.Concat(Result.Steps.Select(RunsTable.Of))}
        <div id="good-log">{Logs(Result.GoodRun, "good-log", " without faults")}</div>
        </section>
        """;

    private static string Logs(RunRecord run, string style, string which) =>
        Folded(style, $"The operator's log{which} ({Report.Count(run.Log.Count, "line")})", run.Log)
        + Folded("output", $"The output of your commands{which}", run.ScenarioOutput);

    private string Reservations() => string.Concat(
        List("without-faults", "Failures without faults", "A finding like these may need no fault.", Result.FailuresWithoutFaults),
        List("unconfirmed", "Unconfirmed", "These runs failed, but not when they were repeated.", Result.Unconfirmed),
        List("not-fired", "Faults that never fired", "Their runs took another course, so they tested nothing.", Result.NotFired),
        List("not-applicable", "Kinds of fault that did not apply", "These were not tried.", Result.NotApplied),
        List("not-compared", "Not compared",
            "These differ even without faults, or you have left them out. A random value that is written once must still stay.",
            [.. Result.Noise, .. report.Ignored.Select(rule => $"--ignore {rule}")]),
        List("permissions", "Permissions that no run used",
            "The operator's roles allow these. Another scenario may need them.", Result.UnusedPermissions),
        List("notices", "Notices", "These were printed during the search.", report.Notices));

    private string Faults() => $"""
        <section id="faults">
        <h2>All faults</h2>
        <table><tr><th>fault<th>result<th class="n">time</tr>
        {string.Concat(Result.Results.Select(Row))}</table>
        </section>
        """;

    private string Row(FaultResult result) => $"<tr><td>{Markup(result.Name)}" + result switch
    {
        { Verdict: not Verdict.Accepted, Finding: { } finding } =>
            $"<td class=\"failed\">{Link(finding, $"{Noun(result)} {NumberOf(finding)}")}",
        _ => $"<td class=\"{(result.Verdict == Verdict.Passed ? "passed" : "quiet")}\">{SearchReport.Describe(result.Verdict)}",
    } + $"<td class=\"n\">{result.Duration.TotalSeconds:F1} s</tr>\n";

    private static string Noun(FaultResult result) => result.Verdict == Verdict.Suspect ? "suspect" : "finding";

    private string Link(Finding finding, string text) => $"<a href=\"#finding-{NumberOf(finding)}\">{Markup(text)}</a>";

    private int NumberOf(Finding finding) => Shown.IndexOf(finding) + 1;

    private static string List(string id, string title, string meaning, IReadOnlyList<string> items) => items is [] ? "" : $"""
        <section id="{id}"><h2>{title}</h2><p class="quiet">{meaning}</p>
        <ul>{string.Concat(items.Select(item => $"<li>{Markup(item)}</li>"))}</ul></section>

        """;

    private static string Folded(string style, string title, IReadOnlyList<string> lines) => lines is [] ? ""
        : $"<details class=\"{style}\"><summary>{title}</summary><pre>{Markup(string.Join('\n', lines))}</pre></details>\n";

    private static string Number(string name, string value) => $"<div><dt>{name}</dt><dd>{value}</dd></div>";
}
