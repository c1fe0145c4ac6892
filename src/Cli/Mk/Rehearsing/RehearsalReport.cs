using System.Text;
using System.Text.Json.Serialization;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Machinery.Cluster.Simulated;
using MiniKube.Testing.Exploring;

namespace MiniKube.Cli.Mk.Rehearsing;

/// <summary>One weakness of one workload, or one reason not to judge it.</summary>
/// <param name="Worst">The verdict of the worst fault that shows it.</param>
/// <param name="Effects">The faults that show it, by what they do. The worst come first.</param>
internal sealed record RehearsalFinding(WorkloadVerdict Worst, IReadOnlyList<FaultEffect> Effects);

internal sealed record FaultEffect(string Summary, IReadOnlyList<string> Faults);

/// <summary>The result of a rehearsal. This is also the content of <c>report.json</c>.</summary>
internal sealed record RehearsalReport(string Source, IReadOnlyList<string> Workloads, IReadOnlyList<FaultOutcome> Outcomes,
    IReadOnlyList<string> Notes)
{
    public const string Writer = "mk rehearse";

    public const string Assumptions = "The copy has no operators, webhooks or autoscalers. Lost nodes stay in the cluster, "
        + "and new pods become ready at once.";

    public const string MayDiffer = "Pods compete for room here, so the scheduler may choose another way in the real cluster.";

    private const int MaxListed = 5, MaxNotes = 20;

    [JsonPropertyOrder(-2)]
    public string WrittenBy { get; } = Writer;

    /// <summary>The worst first.</summary>
    [JsonPropertyOrder(-1)]
    public IReadOnlyList<RehearsalFinding> Findings => field ??= Group(verdict => verdict.Harm > Harm.NotJudged);

    [JsonPropertyOrder(-1)]
    public IReadOnlyList<RehearsalFinding> NotJudged => field ??= Group(verdict => verdict.Harm == Harm.NotJudged);

    [JsonPropertyOrder(-1)]
    public IReadOnlyList<RehearsalFinding> AtRisk => field ??= Group(verdict => verdict.Harm == Harm.AtRisk);

    [JsonIgnore]
    public IReadOnlyList<string> Unharmed =>
        field ??= [.. Workloads.Except(Findings.Concat(NotJudged).Concat(AtRisk).Select(f => f.Worst.Workload), StringComparer.Ordinal)];

    [JsonIgnore]
    public string Title => Findings.Count == 0 ? "No findings" : Report.Count(Findings.Count, "finding");

    /// <summary>Each workload counts once, with its worst verdict.</summary>
    [JsonIgnore]
    public string Totals
    {
        get
        {
            var worst = Findings.Concat(NotJudged).Concat(AtRisk).Select(finding => finding.Worst).DistinctBy(verdict => verdict.Workload);
            var counts = worst.CountBy(v => v.Harm > Harm.NotJudged ? "with findings" : v.Summary, StringComparer.Ordinal);
            return $"{Report.Count(Outcomes.Count(outcome => outcome.Fault != FaultOutcome.OfChange), "fault")} tried on "
                + $"{Report.Count(Workloads.Count, "workload")}: {string.Concat(counts.Select(count => $"{count.Value} {count.Key}, "))}"
                + $"{Unharmed.Count} unharmed by all.";
        }
    }

    /// <summary>For the terminal.</summary>
    public string Text()
    {
        var text = new StringBuilder();
        foreach (var (worst, effects) in Findings.Concat(NotJudged))
        {
            Line($"{worst.Workload}: {worst.Summary}");
            foreach (var (index, effect) in effects.Index())
                Line(index == 0 ? $"  when  {Listed(effect.Faults)}" : $"        {Listed(effect.Faults)}: {effect.Summary}");
            Line($"  why   {worst.Reason?.TrimEnd('.')}.");
            if (worst.MayDiffer) Line($"        {MayDiffer}");
            if (worst.Advice is { } advice) Line($"  try   {advice}");
            Line("");
        }

        if (AtRisk.Count > 0)
            Line($"At risk, because pods compete for room: {Listed([.. AtRisk.Select(finding => finding.Worst.Workload)])}.");
        foreach (var note in Notes.Take(MaxNotes)) Line(note);
        if (Notes.Count > MaxNotes) Line($"The reports have {Report.Count(Notes.Count - MaxNotes, "more note")}.");
        Line(Assumptions);
        return text.Append('\n').Append(Title).Append(". ").Append(Totals).ToString();

        void Line(string line) => text.Append(TerminalText.Line(line)).Append('\n');
    }

    private static string Listed(IReadOnlyList<string> faults) =>
        faults.Count <= MaxListed + 1
            ? string.Join(", ", faults)
            : $"{string.Join(", ", faults.Take(MaxListed))} and {faults.Count - MaxListed} more";

    private List<RehearsalFinding> Group(Func<WorkloadVerdict, bool> counts) =>
    [
        .. Outcomes.SelectMany((outcome, index) => outcome.Verdicts.Where(counts).Select(v => (outcome.Fault, Index: index, Verdict: v)))
            .OrderByDescending(seen => seen.Verdict.Harm).ThenBy(seen => (double)seen.Verdict.After / Math.Max(1, seen.Verdict.Before))
            .GroupBy(seen => (seen.Verdict.Workload, seen.Verdict.Weakness))
            .Select(all => new RehearsalFinding(all.First().Verdict,
            [
                .. all.GroupBy(seen => seen.Verdict.Summary, StringComparer.Ordinal)
                    .Select(same => new FaultEffect(same.Key, [.. same.OrderBy(seen => seen.Index).Select(seen => seen.Fault)])),
            ])),
    ];
}

[JsonSourceGenerationOptions(WriteIndented = true, PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(RehearsalReport))]
internal sealed partial class RehearsalReportJson : JsonSerializerContext;
