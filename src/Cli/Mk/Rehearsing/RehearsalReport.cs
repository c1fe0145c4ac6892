using System.Text.Json.Serialization;
using MiniKube.Machinery.Cluster.Simulated;
using MiniKube.Testing.Reporting;

namespace MiniKube.Cli.Mk.Rehearsing;

/// <summary>One weakness of one workload, or one reason not to judge it.</summary>
/// <param name="Worst">The verdict of the worst fault that shows it.</param>
/// <param name="Effects">The faults that show it, by what they do. The worst come first.</param>
internal sealed record RehearsalFinding(WorkloadVerdict Worst, IReadOnlyList<FaultEffect> Effects, bool IsAccepted);

internal sealed record FaultEffect(string Summary, IReadOnlyList<string> Faults);

/// <summary>The result of a rehearsal. This is also the content of <c>report.json</c>.</summary>
internal sealed class RehearsalReport(string source, IReadOnlyList<string> workloads, IReadOnlyList<FaultOutcome> outcomes,
    IReadOnlyList<string> notes)
{
    public const string Writer = "mk rehearse";

    public const string Assumptions = "The copy has no operators, and lost nodes stay in the cluster.";

    public const string MayDiffer = "Pods compete for room here, so the scheduler may choose another way in the real cluster.";

    public string WrittenBy { get; } = Writer;

    public RehearsalAnswers Answers => field ??= RehearsalAnswers.Of(this);

    /// <summary>The findings that are not accepted, by what they have in common.</summary>
    public IReadOnlyList<RehearsalCause> Causes => field ??= RehearsalCause.Of(this);

    /// <summary>The worst first.</summary>
    public IReadOnlyList<RehearsalFinding> Findings => field ??= Group(verdict => verdict.Harm > Harm.NotJudged);

    public IReadOnlyList<RehearsalFinding> NotJudged => field ??= Group(verdict => verdict.Harm == Harm.NotJudged);

    public IReadOnlyList<RehearsalFinding> AtRisk => field ??= Group(verdict => verdict.Harm == Harm.AtRisk);

    /// <summary>The workloads with pods that were not ready before any fault.</summary>
    public IReadOnlyList<UnreadyWorkload> Unready { get; init; } = [];

    /// <summary>The entries of the accepted findings that no longer apply.</summary>
    public IReadOnlyList<string> UnusedEntries { get; init; } = [];

    /// <summary>The faults that were not tried, because the copy has failed.</summary>
    [JsonIgnore]
    public IReadOnlyList<RehearsalFault> UntriedFaults { get; init; } = [];

    /// <summary>The names of <see cref="UntriedFaults"/>.</summary>
    public IReadOnlyList<string> Untried => [.. UntriedFaults.Select(fault => fault.Name)];

    public string Source => source;

    /// <summary>The namespaces that the report is narrowed to. If empty, it has all.</summary>
    public IReadOnlyList<string> Namespaces { get; init; } = [];

    public IReadOnlyList<string> Workloads => workloads;

    public IReadOnlyList<FaultOutcome> Outcomes => outcomes;

    public IReadOnlyList<string> Notes => notes;

    [JsonIgnore]
    public RehearsalGate Gate { get; init; } = RehearsalGate.Default;

    /// <summary>Whether the cluster has one node, and nothing in the rehearsal can add another.</summary>
    [JsonIgnore]
    public bool HasOneNode { get; init; }

    [JsonIgnore]
    public CopyLimits Limits { get; init; } = new();

    /// <summary>What the answers are about. Another namespace counts if it stops the upgrade, or if all depend on it.</summary>
    [JsonIgnore]
    public IReadOnlyList<FaultOutcome> AnsweredOutcomes { get => field ?? Outcomes; private init; }

    [JsonIgnore]
    public IEnumerable<RehearsalFinding> All => Findings.Concat(NotJudged).Concat(AtRisk);

    [JsonIgnore]
    public bool Fails => UntriedFaults.Count > 0 || All.Any(Gate.Fails);

    [JsonIgnore]
    public IReadOnlyList<UnreadyWorkload> DownAlready => field ??= [.. Unready.Where(unready => unready.IsDown)];

    [JsonIgnore]
    public IReadOnlyList<string> Unharmed => field ??=
        [.. Workloads.Except(All.Select(finding => finding.Worst.Workload)).Except(DownAlready.Select(down => down.Workload))];

    [JsonIgnore]
    public string Title
    {
        get
        {
            if (UntriedFaults.Count > 0)
                return $"Not finished: {Report.Count(Findings.Count, "finding")}, and {Report.Count(UntriedFaults.Count, "fault")} untried";

            if (Findings.Count == 0 && DownAlready.Count > 0)
                return $"No findings, but {Report.Count(DownAlready.Count, "workload")} down already";

            if (Findings.Count == 0)
                return "No findings";

            var accepted = Findings.Count(finding => finding.IsAccepted);
            var all = Report.Count(Findings.Count, "finding");
            if (accepted == Findings.Count) return $"{all}, all accepted";
            var causes = Report.Count(Causes.Count, "cause");
            if (accepted == 0) return $"{all} with {causes}";
            return $"{all}: {accepted} accepted, and {Findings.Count - accepted} new with {causes}";
        }
    }

    /// <summary>Each workload counts once, with its worst verdict.</summary>
    [JsonIgnore]
    public string Totals
    {
        get
        {
            (string Workload, string State)[] states =
            [
                .. Findings.Select(finding => (finding.Worst.Workload, "with findings")),
                .. DownAlready.Select(down => (down.Workload, "down already")),
                .. NotJudged.Concat(AtRisk).Select(finding => (finding.Worst.Workload, finding.Worst.Summary)),
            ];
            var counts = states.DistinctBy(state => state.Workload).CountBy(state => state.State, StringComparer.Ordinal);
            var faults = Report.Count(Outcomes.Count(outcome => outcome.Fault != FaultOutcome.OfChange), "fault");
            return $"{faults} tried on {Report.Count(Workloads.Count, "workload")}: "
                + $"{string.Concat(counts.Select(count => $"{count.Value} {count.Key}, "))}{Unharmed.Count} unharmed by all.";
        }
    }

    /// <summary>The namespace in a name such as <c>Deployment shop/web</c>; empty for the control plane.</summary>
    public static string NamespaceOf(string workload) => workload.Split('/') is [var start, _] ? start.Split(' ')[^1] : "";

    /// <summary>Returns the report with only the workloads of these namespaces.</summary>
    public RehearsalReport NarrowedTo(IReadOnlyList<string> namespaces)
    {
        if (namespaces.Count == 0) return this;
        return new RehearsalReport(Source, [.. Workloads.Where(IsShown)], With(verdict => IsShown(verdict.Workload)), Notes)
        {
            Namespaces = namespaces,
            AnsweredOutcomes = With(verdict =>
                IsShown(verdict.Workload) || verdict.Category is CauseCategory.StopsUpgrade or CauseCategory.AffectsCluster),
            Limits = Limits,
            Unready = [.. Unready.Where(unready => IsShown(unready.Workload))],
            UnusedEntries = UnusedEntries,
            UntriedFaults = UntriedFaults,
            Gate = Gate,
            HasOneNode = HasOneNode,
        };

        bool IsShown(string workload) => namespaces.Contains(NamespaceOf(workload));

        List<FaultOutcome> With(Func<WorkloadVerdict, bool> counts) =>
            [.. Outcomes.Select(outcome => outcome with { Verdicts = [.. outcome.Verdicts.Where(counts)] })];
    }

    private List<RehearsalFinding> Group(Func<WorkloadVerdict, bool> counts)
    {
        var worstFirst = Outcomes
            .SelectMany((outcome, index) => outcome.Verdicts.Where(counts).Select(v => (outcome.Fault, Index: index, Verdict: v)))
            .OrderByDescending(seen => seen.Verdict.Harm)
            .ThenBy(seen => seen.Verdict.Category is null)
            .ThenBy(seen => (double)seen.Verdict.After / Math.Max(1, seen.Verdict.Before));
        List<RehearsalFinding> findings = [];
        foreach (var all in worstFirst.GroupBy(seen => (seen.Verdict.Workload, seen.Verdict.Weakness)))
        {
            var worst = all.First().Verdict;
            var effects = all.GroupBy(seen => seen.Verdict.Summary, StringComparer.Ordinal)
                .Select(same => new FaultEffect(same.Key, [.. same.OrderBy(seen => seen.Index).Select(seen => seen.Fault)]));
            findings.Add(new RehearsalFinding(worst, [.. effects], Gate.Accepts(worst)));
        }

        return findings;
    }
}

[JsonSourceGenerationOptions(WriteIndented = true, PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(RehearsalReport))]
internal sealed partial class RehearsalReportJson : JsonSerializerContext;
