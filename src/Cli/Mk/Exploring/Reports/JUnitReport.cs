using MiniKube.Testing.Findings;
using MiniKube.Testing.Reporting;
using static MiniKube.Cli.Mk.Exploring.Reports.UserText;

namespace MiniKube.Cli.Mk.Exploring.Reports;

/// <summary>A search as JUnit XML, with a test case for each fault. System.Xml would add megabytes to the executable and the image.
/// </summary>
internal static class JUnitReport
{
    /// <summary>CI systems limit the size of the file. The page has the whole log.</summary>
    private const int MaxLogLines = 200;

    public static string Text(SearchReport report)
    {
        var results = report.Result.Results;
        List<string> cases = [.. results.Select(result => Case(report, result.Name, result.Duration, Outcome(result, report)))];
        if (report.Error is { } error)
            cases.Insert(0, Case(report, "the search", report.Duration, Problem("error", "SearchFailed", error.Split('\n')[0], error)));
        var failures = results.Count(report.Fails);
        var totals = $"tests=\"{cases.Count}\" failures=\"{failures}\" errors=\"{(report.Error is null ? 0 : 1)}\" "
            + $"time=\"{report.Duration.TotalSeconds:F3}\"";
        var skipped = results.Count - report.Count(Verdict.Passed) - failures;
        var output = report.Notices.Concat(!report.HasResult ? report.FailedRun.Log
            : [report.Result.ToString(), "", "The operator's log without faults:", .. report.Result.GoodRun.Log.Take(MaxLogLines)]);
        return $"""
            <?xml version="1.0" encoding="UTF-8"?>
            {ReportFolder.Mark}
            <testsuites name="mk explore" {totals}>
              <testsuite name="{Markup(report.Program)}" {totals} skipped="{skipped}" timestamp="{report.StartedAt.UtcDateTime:s}">
            {string.Join('\n', cases)}
                <system-out>{Markup(string.Join('\n', output))}</system-out>
              </testsuite>
            </testsuites>

            """;
    }

    private static string Case(SearchReport report, string name, TimeSpan duration, string outcome) =>
        $"    <testcase classname=\"{Markup(report.Program)}\" name=\"{Markup(name)}\" time=\"{duration.TotalSeconds:F3}\">"
        + $"{outcome}</testcase>";

    private static string Outcome(FaultResult result, SearchReport report) => result switch
    {
        { Verdict: Verdict.Suspect or Verdict.Accepted, Finding: { } suspect } =>
            $"<skipped message=\"{SearchReport.Describe(result.Verdict)}\">{Markup(suspect.ToString())}</skipped>",
        { Finding: { } mild } when !report.Fails(result) =>
            $"<skipped message=\"failed, and is left out by --fail-on\">{Markup(mild.ToString())}</skipped>",
        { Finding: { } finding } => Problem("failure", $"{finding.Kind}", finding.Problem.Split('\n')[0], finding.ToString()),
        { Verdict: Verdict.Passed } => "",
        _ => $"<skipped message=\"{SearchReport.Describe(result.Verdict)}\"/>",
    };

    private static string Problem(string element, string type, string message, string details) =>
        $"<{element} type=\"{type}\" message=\"{Markup(message)}\">{Markup(details)}</{element}>";
}
