using System.Net;
using MiniKube.Benchmarks.Charts;
using static MiniKube.Benchmarks.Scale.Results.Units;

namespace MiniKube.Benchmarks.Scale.Results;

/// <summary>One HTML page without scripts or links to other files.</summary>
internal static class ScalePage
{
    /// <summary>The line by which a page of an earlier run is recognized.</summary>
    public const string Title = "<title>The scale test</title>";

    private const string Style = """
        :root { color-scheme: light dark; font: 15px/1.5 system-ui, sans-serif }
        body { max-width: 1160px; margin: 2em auto; padding: 0 1em }
        h2 { margin-top: 2em } section h2 { margin: .5em 0; font-size: 1.15em }
        section { border-left: 4px solid #e5484d; padding: .1em 1em; margin: 1em 0; background: #8881 }
        section.met { border-color: #2a9d5c }
        ul { list-style: none; padding: 0 } .missed { color: light-dark(#c4262c, #ff7b7f) } .note { color: light-dark(#59616b, #a0a8b2) }
        .charts { display: grid; grid-template-columns: repeat(auto-fit, minmax(min(440px, 100%), 1fr)); gap: 2em; margin: 1.5em 0 }
        svg { width: 100%; height: auto } .table { overflow-x: auto; margin: 1.5em 0 }
        table { border-collapse: collapse; font-variant-numeric: tabular-nums }
        th, td { padding: .25em .7em; text-align: right; border-bottom: 1px solid #8884 } td { white-space: nowrap }
        th { vertical-align: bottom } th:first-child, td:first-child { text-align: left; padding-left: 0 }
        """;

    public static string Render(IReadOnlyList<RunResult> runs) => $"""
        <!doctype html>
        <html lang="en">
        <meta charset="utf-8">
        <meta name="viewport" content="width=device-width, initial-scale=1">
        {Title}
        <style>{Style}</style>
        <h1>The scale test</h1>
        {string.Concat(runs.Select(Summary))}
        <p class="note">Each point covers up to ten seconds. The verdict is on whole phases, so one point may be above an objective.
        Calls are timed by the API server, and by the driver, which is the program that makes the load.</p>
        {Charts(ScaleCharts.Of(runs))}
        {string.Concat(runs.Select(Details))}
        </html>

        """;

    private static string E(string text) => WebUtility.HtmlEncode(text);

    private static string Summary(RunResult run)
    {
        var verdict = Verdict.Of(run);
        var checks = verdict.Checks.Select(check => $"<li{(check.IsMet == false ? " class='missed'" : "")}>{E(check.ToString())}</li>");
        var style = verdict.IsMet ? " class='met'" : "";
        return $"<section{style}><h2>{E(verdict.Headline)}</h2><ul>{string.Concat(checks)}</ul></section>\n";
    }

    private static string Charts(IEnumerable<TimeChart> charts) =>
        $"<div class='charts'>{string.Concat(charts.Select(chart => chart.Draw()))}</div>";

    private static string Details(RunResult run) => $"""
        <h2>{E(run.Name)}</h2>
        <ul class="note">{string.Concat(run.Settings.Select(line => $"<li>{E(line)}</li>"))}</ul>
        {Phases(run)}
        {Charts(ScaleCharts.OfProcesses(run))}
        {Table(["process", "most memory", "CPU time"], run.Samples.SelectMany(sample => sample.Usage).GroupBy(usage => usage.Component)
            .Select(all => new[] { all.Key, Memory(all.Max(usage => usage.Megabytes)), Time(all.Max(usage => usage.CpuSeconds)) }))}
        <details><summary>All kinds of calls, at the size that was asked for</summary>
        {Table(["kind", "count", "median", "p99"], (run.Judged?.Figures ?? [])
            .Where(figure => figure.Measure is Measure.Call or Measure.List)
            .Select(figure => new[] { figure.Name, Count(figure.Count), Time(figure.P50), Time(figure.P99) }))}
        </details>

        """;

    private static string Phases(RunResult run) => Table(
    [
        "phase", "nodes", "start", "length", "nodes or pods changed", "per second", "p99 of calls", "p99 of lists", "p99 of starts",
        "requests per second", "Lease renewals per second", "429 and 5xx",
    ], run.Stages.SelectMany(stage => stage.Phases.Select(phase => new[]
    {
        phase.Name, Count(stage.Nodes), Clock(phase.Start), Clock(phase.Seconds),
        phase.Done == phase.Wanted ? Count(phase.Done) : $"{Count(phase.Done)} of {Count(phase.Wanted)}",
        Count(phase.Seconds > 0 ? phase.Done / phase.Seconds : 0), P99(phase.Slowest, Measure.Call), P99(phase.Slowest, Measure.List),
        P99(phase.Slowest, Measure.PodStart), Count(phase.RequestRate), Count(phase.RenewalRate), Count(phase.FailedRequests),
    })));

    private static string Table(string[] head, IEnumerable<string[]> rows) =>
        $"<div class='table'><table>{Row("th", head)}{string.Concat(rows.Select(row => Row("td", row)))}</table></div>";

    private static string Row(string tag, string[] cells) =>
        $"<tr>{string.Concat(cells.Select(cell => $"<{tag}>{E(cell)}</{tag}>"))}</tr>\n";
}
