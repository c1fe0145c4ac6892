using MiniKube.Cli.Mk.Exploring.Reports;
using MiniKube.Machinery.Cluster.Simulated;
using MiniKube.Machinery.Hosting;
using static MiniKube.Cli.Mk.Exploring.Reports.UserText;

namespace MiniKube.Cli.Mk.Rehearsing;

/// <summary>A rehearsal as a page that needs no other file and no script.</summary>
internal sealed class RehearsalPage(RehearsalReport report)
{
    public const string Mark = "<!-- Written by mk rehearse, and replaced by its next rehearsal. -->";

    private readonly List<RehearsalFinding> _shown = [.. report.Findings, .. report.NotJudged, .. report.AtRisk];

    public string Text() => PageFrame.Text(Mark, $"{report.Title} · {report.Source} · mk rehearse", $"""
        <p class="quiet">mk rehearse · {Markup(report.Source)}</p>
        <h1 id="verdict" class="{(report.Findings.Count == 0 ? "passed" : "failed")}">{report.Title}</h1>
        <p>{report.Totals}</p>
        {(_shown.Count > 0 ? Grid() : "")}
        <details id="unharmed"><summary>Unharmed by all faults ({report.Unharmed.Count})</summary>{List(report.Unharmed)}</details>
        {string.Concat(_shown.Select(Section))}
        <section id="notes"><h2>About the copy</h2>{List([.. report.Notes, RehearsalReport.Assumptions])}</section>
        """, typeof(RehearsalPage).Assembly.ReadText("rehearsal.css"));

    private string Grid()
    {
        var verdicts = report.Outcomes.Select(o => o.Verdicts.ToDictionary(v => v.Workload, StringComparer.Ordinal)).ToList();
        var sections = _shown.Index().ToDictionary(shown => (shown.Item.Worst.Workload, shown.Item.Worst.Weakness), shown => shown.Index);
        var rows = _shown.Select(finding => finding.Worst.Workload).Distinct(StringComparer.Ordinal).Select(workload =>
            $"<tr><th>{Markup(workload)}{string.Concat(verdicts.Select(all => Cell(all.GetValueOrDefault(workload), sections)))}</tr>\n");
        return $"""
            <div class="scroll"><table id="grid">
            <tr><td>{string.Concat(report.Outcomes.Select(outcome => $"<th><span>{Markup(outcome.Fault)}</span>"))}</tr>
            {string.Concat(rows)}</table></div>
            <p class="legend"><b class="Down">down</b> until somebody acts <b class="BlocksDrain">block</b> blocks the drain
            <b class="Degraded">2/3</b> degraded <b class="Outage">gap</b> down for a while <b class="NotJudged">?</b> not judged
            <b>*</b> at risk, or may differ. Empty: unharmed.</p>
            """;
    }

    private static string Cell(WorkloadVerdict? verdict, Dictionary<(string, string?), int> sections)
    {
        if (verdict is null or { Harm: Harm.Unharmed }) return "<td>";
        var sign = verdict.Harm switch
        {
            Harm.Down => "down",
            Harm.BlocksDrain => "block",
            Harm.Degraded => $"{verdict.After}/{verdict.Before}",
            Harm.Outage => "gap",
            Harm.NotJudged => "?",
            _ => "",
        };
        return $"<td class=\"{verdict.Harm}\"><a href=\"#finding-{sections[(verdict.Workload, verdict.Weakness)] + 1}\" "
            + $"title=\"{Markup(verdict.Summary)}\">{sign}{(verdict.MayDiffer ? "*" : "")}</a>";
    }

    private static string Section(RehearsalFinding finding, int index) => $"""
        <section class="finding" id="finding-{index + 1}">
        <h2>{Markup(finding.Worst.Workload)} <span class="{finding.Worst.Harm}">{Markup(finding.Worst.Summary)}</span></h2>
        {(finding.Worst.Reason is { } reason ? $"<pre class=\"reason\">{Markup(reason.TrimEnd('.'))}.</pre>" : "")}
        {(finding.Worst.MayDiffer ? $"<p class=\"quiet\">{RehearsalReport.MayDiffer}</p>" : "")}
        {(finding.Worst.Advice is { } advice ? $"<p class=\"advice\"><b>Try:</b> {Markup(advice)}</p>" : "")}
        {List([.. finding.Effects.Select(effect => $"{string.Join(", ", effect.Faults)}: {effect.Summary}")])}
        </section>

        """;

    private static string List(IReadOnlyList<string> items) =>
        $"<ul>{string.Concat(items.Select(item => $"<li>{Markup(item)}</li>"))}</ul>";
}
