using System.Text;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Machinery.Cluster.Simulated;
using MiniKube.Testing.Reporting;

namespace MiniKube.Cli.Mk.Rehearsing;

/// <summary>A rehearsal for the terminal: the answers, an entry for each cause, and what is left open. The page has the long lists.
/// </summary>
internal sealed class RehearsalText(RehearsalReport report)
{
    private const int MaxListed = 3, MaxLines = 3, MaxNotes = 10;

    private readonly StringBuilder _text = new();

    /// <summary>Such as <c>a, b, c and 4 more</c>.</summary>
    public static string Listed(IReadOnlyList<string> items)
    {
        if (items.Count > MaxListed + 1) return $"{string.Join(", ", items.Take(MaxListed))} and {items.Count - MaxListed} more";
        return items.Count > 1 ? $"{string.Join(", ", items.SkipLast(1))} and {items[^1]}" : string.Concat(items);
    }

    public static string Describe(UnreadyWorkload unready) =>
        unready.Pods == 0 ? $"{unready.Workload} (no pods)" : $"{unready.Workload} ({unready.Ready} of {unready.Pods} ready)";

    public string Text()
    {
        if (report.HasOneNode)
        {
            Line(RehearsalAnswers.OfOneNode(report));
            UnusedEntries();
            return _text.ToString().TrimEnd();
        }

        Line(report.Answers.Upgrade);
        Line(report.Answers.Loss);
        Line("");
        foreach (var (index, cause) in report.Causes.Index()) Entry(index + 1, cause);

        ListLine("Down already", [.. report.DownAlready.Select(Describe)]);
        ListLine("Not all pods were ready", [.. report.Unready.Where(unready => !unready.IsDown).Select(Describe)]);
        NotJudged();
        ListLine("At risk, because pods compete for room", [.. report.AtRisk.Select(finding => finding.Worst.Workload)]);
        UnusedEntries();
        foreach (var note in report.Notes.Take(MaxNotes)) Line(note);
        if (report.Notes.Count > MaxNotes) Line($"The reports have {Report.Count(report.Notes.Count - MaxNotes, "more note")}.");
        Line(RehearsalReport.Assumptions);
        return _text.Append('\n').Append(report.Title).Append(". ").Append(report.Totals).ToString();
    }

    private void Entry(int number, RehearsalCause cause)
    {
        // Many workloads with the same mild harm need no line each.
        var isFolded = cause.Category >= CauseCategory.NoBudget || cause.Category == CauseCategory.AffectsCluster;
        var lines = cause.Consequences.Count > MaxLines ? MaxLines - 1 : MaxLines;
        var shown = isFolded && cause.Consequences.Count > 2 ? 1 : lines;

        Line($"{number}. {cause.Title}");
        foreach (var one in cause.Consequences.Take(shown))
        {
            var manager = one.ManagedBy is null ? "" : $", managed by {one.ManagedBy}";
            Line($"   {one.Workload}{manager}: {one.Summary} ({Listed(one.Faults)})");
        }

        if (cause.Consequences.Count > shown) Line($"   also {Listed([.. cause.Consequences.Skip(shown).Select(one => one.Workload)])}");
        var subject = cause.Consequences.Count > 1 && cause.Category != CauseCategory.AffectsCluster ? "For the first: " : "";
        Line($"   why  {subject}{cause.Reason}{(cause.MayDiffer ? $" {RehearsalReport.MayDiffer}" : "")}");
        foreach (var advice in cause.Advice.Take(2)) Line($"   try  {advice}");
        Line("");
    }

    private void NotJudged()
    {
        var verdicts = report.NotJudged.Where(finding => !finding.IsAccepted).Select(finding => finding.Worst)
            .ExceptBy(report.DownAlready.Select(down => down.Workload), verdict => verdict.Workload).ToList();
        var shown = verdicts.Count > MaxLines ? MaxLines - 1 : MaxLines;
        foreach (var verdict in verdicts.Take(shown)) Line($"Not judged: {verdict.Workload}. {verdict.Reason}.");
        ListLine("Also not judged", [.. verdicts.Skip(shown).Select(verdict => verdict.Workload)]);
    }

    private void UnusedEntries()
    {
        foreach (var entry in report.UnusedEntries) Line($"Accepted, but no longer found: {entry}.");
    }

    private void ListLine(string title, IReadOnlyList<string> items)
    {
        if (items.Count > 0) Line($"{title}: {Listed(items)}.");
    }

    private void Line(string line) => _text.Append(TerminalText.Line(line)).Append('\n');
}
