using System.Net;
using System.Text;

namespace MiniKube.Cli.Mk.Drills.Report;

/// <summary>A page that needs no other file and no network.</summary>
public static class HtmlReport
{
    private static readonly string Style = ReadStyle();

    public static string Page(IReadOnlyList<DrillReport> reports) => $"""
        <!doctype html>
        <html lang="en">
        <meta charset="utf-8">
        <meta name="viewport" content="width=device-width">
        <title>Drills</title>
        <style>
        {Style}
        </style>
        <h1>{reports.Count(r => r.Passed)} of {reports.Count} drills passed</h1>
        <p class="quiet">{reports[0].StartedAt:yyyy-MM-dd HH:mm} UTC. Blue: requests that were answered. Red: requests that failed. The numbers refer to the events below each chart.</p>
        {(reports.Count > 1 ? Overview(reports) : "")}
        {string.Concat(reports.Select(Section))}
        </html>

        """;

    private static string ReadStyle()
    {
        using var reader = new StreamReader(typeof(HtmlReport).Assembly.GetManifestResourceStream("report.css")!);
        return reader.ReadToEnd();
    }

    private static string Overview(IReadOnlyList<DrillReport> reports) => $"""
        <table><tr><th>drill<th>verdict<th class="n">noticed<th class="n">recovered<th class="n">requests failed<th class="n">writes lost</tr>
        {string.Concat(reports.Select(Row))}</table>
        """;

    private static string Row(DrillReport report) => $"""
        <tr><td><a href="#{Html(report.Name)}">{Html(report.Title)}</a>
        <td class="{(report.Passed ? "passed" : "failed")}">{(report.Passed ? "✓&nbsp;Passed" : "✗&nbsp;Failed")}
        <td class="n">{DrillText.Seconds(report.Detected)}<td class="n">{DrillText.Seconds(report.Recovered)}
        <td class="n">{report.Served.Sum(s => s.Failed)}<td class="n">{report.Load.Lost}</tr>

        """;

    private static string Section(DrillReport report) => $"""
        <h2 id="{Html(report.Name)}">{Html(report.Title)} <small>{Html(report.Name)}</small></h2>
        <p>{Html(report.Expected)}</p>
        {Verdict(report)}
        <dl>
        {Number("noticed after", DrillText.Seconds(report.Detected))}
        {Number("recovered after", DrillText.Seconds(report.Recovered))}
        {Number("requests failed", $"{report.Served.Sum(s => s.Failed)}")}
        {Number("acknowledged writes lost", $"{report.Load.Lost} of {report.Load.Acknowledged}")}
        {Number("pods restarted without cause", $"{report.RestartedPods.Count}")}
        </dl>
        {LoadChart.Svg(report)}
        <table><tr><th class="n">#<th class="n">time<th>event<th class="n">after</tr>
        {string.Concat(report.Events.Select(Row))}</table>
        <table><tr><th>requests<th class="n">sent<th class="n">failed<th class="n">slowest<th>errors</tr>
        {string.Concat(report.Served.Select(Row))}</table>
        {string.Concat(DrillText.Guarantees(report.Load).Select(line => $"<p>{Html(line)}</p>"))}

        """;

    private static string Verdict(DrillReport report)
    {
        if (report.Passed) return "<p class=\"passed\">✓ Passed</p>";
        var text = new StringBuilder("<p class=\"failed\">✗ Failed</p><ul>");
        foreach (var problem in report.Problems) text.Append($"<li class=\"failed\">{Html(problem)}</li>");
        return text.Append("</ul>").ToString();
    }

    private static string Number(string name, string value) => $"<div><dt>{name}</dt><dd>{value}</dd></div>";

    private static string Row(TimelineEvent happened, int index)
    {
        var text = Html(happened.Text);
        return $"<tr><td class=\"n\">{index + 1}<td class=\"n\">{DrillText.Seconds(happened.At)}<td>{DrillText.Label(happened.Kind)}: {(happened.Kind is EventKind.Break or EventKind.Repair ? $"<code>{text}</code>" : text)}<td class=\"n\">{(happened.After is null ? "" : DrillText.Seconds(happened.After))}</tr>\n";
    }

    private static string Row(ServedRequests served) =>
        $"<tr><td>{DrillText.Name(served.Kind)}<td class=\"n\">{served.Total}<td class=\"n\">{served.Failed}<td class=\"n\">{DrillText.Seconds(served.Slowest)}<td>{Html(DrillText.Errors(served))}</tr>\n";

    private static string Html(string text) => WebUtility.HtmlEncode(text);
}
