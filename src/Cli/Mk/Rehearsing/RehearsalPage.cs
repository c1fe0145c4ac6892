using MiniKube.Cli.Mk.Exploring.Reports;
using MiniKube.Machinery.Cluster.Simulated;
using MiniKube.Machinery.Hosting;
using MiniKube.Testing.Reporting;
using static MiniKube.Cli.Mk.Exploring.Reports.UserText;

namespace MiniKube.Cli.Mk.Rehearsing;

/// <summary>A rehearsal as a page that needs no other file and no script.</summary>
internal sealed class RehearsalPage(RehearsalReport report)
{
    public const string Mark = "<!-- Written by mk rehearse, and replaced by its next rehearsal. -->";

    private const int MaxUnfolded = 3, MaxHarmlessTiles = 12;

    private readonly Dictionary<string, int> _numbers =
        report.Causes.Index().ToDictionary(cause => cause.Item.Title, cause => cause.Index + 1);

    public string Text() => PageFrame.Text(Mark, $"{report.Title} · {report.Source} · mk rehearse", $"""
        <p class="quiet">mk rehearse · {Markup(report.Source)}</p>
        <h1 id="verdict" class="{(report.Fails ? "failed" : "passed")}">{report.Title}</h1>
        <div id="answers">{Answers()}</div>
        <p class="quiet">{report.Totals}</p>
        {Faults("drains", "The upgrade", [.. report.Outcomes.Where(outcome => outcome.IsDrain)])}
        {Faults("losses", "The losses", [.. report.Outcomes.Where(o => !o.IsDrain && o.Fault != FaultOutcome.OfChange)])}
        {string.Concat(report.Causes.GroupBy(cause => cause.Category).Select(Category))}
        <h2>The other workloads</h2>
        {Folded("down-already", "Not ready before any fault", [.. report.Unready.Select(RehearsalText.Describe)])}
        {Folded("not-judged", "Not judged", [.. report.NotJudged.Select(finding => $"{finding.Worst.Workload}: {finding.Worst.Reason}.")])}
        {Folded("at-risk", "At risk, because pods compete for room", [.. report.AtRisk.Select(finding => finding.Worst.Workload)])}
        {Folded("accepted", "Accepted findings", [.. report.Findings.Where(finding => finding.IsAccepted).Select(Describe)])}
        {Folded("unused", "Accepted, but no longer found", report.UnusedEntries)}
        {Folded("unharmed", "Unharmed by all faults", report.Unharmed)}
        <section id="notes"><h2>About the copy</h2>{List([.. report.Notes, RehearsalReport.Assumptions])}</section>
        """, typeof(RehearsalPage).Assembly.ReadText("rehearsal.css"));

    private static string Describe(RehearsalFinding finding) =>
        $"{finding.Worst.Workload}: {finding.Worst.Summary} ({finding.Worst.Weakness})";

    private static string HeadingOf(CauseCategory category) => category switch
    {
        CauseCategory.LosesData => "What loses its data",
        CauseCategory.StopsUpgrade => "What stops an upgrade",
        CauseCategory.AffectsCluster => "What takes the cluster with it",
        CauseCategory.BuiltToSurvive => "What was built to survive, and does not",
        CauseCategory.StaysDown => "What stays down until somebody acts",
        CauseCategory.NoBudget => "What a drain does not wait for",
        _ => "What has no second pod",
    };

    private static string NameOf(Harm harm) => harm switch
    {
        Harm.LosesData => "data lost",
        Harm.Down => "down",
        Harm.BlocksDrain => "blocked",
        Harm.Degraded => "degraded",
        Harm.WaitsForOperator => "waits",
        Harm.Outage => "outage",
        Harm.NotJudged => "not judged",
        Harm.AtRisk => "at risk",
        _ => "no harm",
    };

    /// <summary>The nodes or the zone, without "losing" or "draining".</summary>
    private static string SubjectOf(FaultOutcome outcome) => outcome.Fault[(outcome.Fault.IndexOf(' ', StringComparison.Ordinal) + 1)..];

    private static string Row(Consequence one)
    {
        var manager = one.ManagedBy is null ? "" : $"<small>managed by {Markup(one.ManagedBy)}</small>";
        return $"""
            <tr><th>{Markup(one.Workload)}{manager}<td><b class="{one.Harm}"></b>{Markup(one.Summary)}
            <td class="quiet">{Markup(RehearsalText.Listed(one.Faults))}</tr>

            """;
    }

    private static string Folded(string id, string title, IReadOnlyList<string> items) =>
        items.Count == 0 ? "" : $"<details id=\"{id}\"><summary>{title} ({items.Count})</summary>{List(items)}</details>";

    private static string List(IReadOnlyList<string> items) =>
        $"<ul>{string.Concat(items.Select(item => $"<li>{Markup(item)}</li>"))}</ul>";

    private string Answers() => report.HasOneNode
        ? $"<p>{Markup(RehearsalAnswers.OfOneNode(report))}</p>"
        : $"<p>{Markup(report.Answers.Upgrade)}</p><p>{Markup(report.Answers.Loss)}</p>";

    /// <summary>A tile for each fault, in the color of its worst harm. The tiles wrap, and each opens to show its workloads.</summary>
    private string Faults(string id, string title, List<FaultOutcome> outcomes)
    {
        if (outcomes.Count == 0) return "";
        var harmless = outcomes.FindAll(outcome => outcome.Verdicts.All(verdict => verdict.Harm == Harm.Unharmed));
        var tiles = harmless.Count <= MaxHarmlessTiles
            ? outcomes.Select(Tile)
            : outcomes.Except(harmless).Select(Tile).Append($"""
                <details class="tile"><summary class="Unharmed">{harmless.Count} more <small>{NameOf(Harm.Unharmed)}</small></summary>
                <p>{Markup(string.Join(", ", harmless.Select(SubjectOf)))}</p></details>
                """);
        return $"""<section id="{id}"><h2>{title}</h2><div class="tiles">{string.Concat(tiles)}</div></section>""";
    }

    private string Tile(FaultOutcome outcome)
    {
        // Only lost data matters more in a drain than a block.
        var harmed = outcome.Verdicts.Where(verdict => verdict.Harm != Harm.Unharmed)
            .OrderByDescending(verdict => verdict.Harm is Harm.LosesData or Harm.BlocksDrain)
            .ThenByDescending(verdict => verdict.Harm).ToList();
        var worst = harmed.Count == 0 ? Harm.Unharmed : harmed[0].Harm;
        var count = worst is Harm.Unharmed or Harm.BlocksDrain ? "" : $": {harmed.Count(verdict => verdict.Harm == worst)}";
        var items = harmed.Count == 0 ? "<li>No workload falls below its need.</li>" : string.Concat(harmed.Select(Item));
        return $"""
            <details class="tile"><summary class="{worst}">{Markup(SubjectOf(outcome))} <small>{NameOf(worst)}{count}</small></summary>
            <ul>{items}</ul></details>

            """;
    }

    private string Item(WorkloadVerdict verdict)
    {
        var link = _numbers.TryGetValue(verdict.Cause ?? "", out var number) ? $" <a href=\"#cause-{number}\">cause {number}</a>" : "";
        return $"<li>{Markup(verdict.Workload)}: {Markup(verdict.Summary)}{link}</li>";
    }

    private string Category(IGrouping<CauseCategory, RehearsalCause> causes) =>
        $"<h2>{HeadingOf(causes.Key)}</h2>\n{string.Concat(causes.Select(Section))}";

    private string Section(RehearsalCause cause)
    {
        var number = _numbers[cause.Title];
        var rest = cause.Consequences.Skip(MaxUnfolded).ToList();
        var subject = cause.Consequences.Count > 1 ? $"{cause.Consequences[0].Workload}: " : "";
        var more = rest.Count == 0 ? "" : $"""
            <details><summary>{Report.Count(rest.Count, "more workload")}</summary>
            <table>{string.Concat(rest.Select(Row))}</table></details>
            """;
        return $"""
            <section class="cause" id="cause-{number}">
            <h3>{number}. {Markup(cause.Title)}</h3>
            <table>{string.Concat(cause.Consequences.Take(MaxUnfolded).Select(Row))}</table>{more}
            <p><b>Why:</b> {Markup(subject + cause.Reason)} {(cause.MayDiffer ? RehearsalReport.MayDiffer : "")}</p>
            {string.Concat(cause.Advice.Select(advice => $"<p class=\"advice\"><b>Try:</b> {Markup(advice)}</p>"))}
            </section>

            """;
    }
}
