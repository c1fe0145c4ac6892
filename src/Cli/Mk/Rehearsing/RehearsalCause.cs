using MiniKube.Machinery.Cluster.Simulated;

namespace MiniKube.Cli.Mk.Rehearsing;

/// <summary>The worst that a cause does to one workload.</summary>
/// <param name="Faults">The faults that do this.</param>
internal sealed record Consequence(string Workload, Harm Harm, string Summary, IReadOnlyList<string> Faults, string? ManagedBy);

/// <summary>One entry of the report: a cause, with its consequences.</summary>
/// <param name="Reason">That of the first consequence.</param>
/// <param name="Advice">If it differs between the workloads, each later piece names a workload that it is for.</param>
internal sealed record RehearsalCause(string Title, CauseCategory Category, string Reason, IReadOnlyList<string> Advice, bool MayDiffer,
    IReadOnlyList<Consequence> Consequences)
{
    /// <summary>In the order of the categories. What stops an upgrade is in the order of the drains, and the rest by harm.</summary>
    public static List<RehearsalCause> Of(RehearsalReport report)
    {
        var open = report.Findings.Where(finding => !finding.IsAccepted)
            .Select(finding => (finding.Worst.Workload, finding.Worst.Weakness))
            .ToHashSet();
        var seen = report.Outcomes.SelectMany(outcome => outcome.Verdicts.Select(verdict => new Seen(outcome.Fault, verdict)))
            .Where(one => one.Verdict.Harm > Harm.NotJudged && open.Contains((one.Verdict.Workload, one.Verdict.Weakness)));
        var causes = seen.GroupBy(one => one.Verdict.Cause ?? one.Verdict.Weakness ?? "", StringComparer.Ordinal).Select(Of);
        return
        [
            .. causes.OrderBy(cause => cause.Category)
                .ThenBy(cause => cause.Consequences[0].Harm == Harm.WaitsForOperator)
                .ThenByDescending(cause => cause.Category == CauseCategory.StopsUpgrade ? default : cause.Consequences[0].Harm),
        ];
    }

    private static RehearsalCause Of(IGrouping<string, Seen> all)
    {
        // The control plane or a webhook comes before the workloads that it takes with it.
        var byWorkload = all.OrderByDescending(one => one.Verdict.Category == CauseCategory.AffectsCluster)
            .ThenByDescending(one => one.Verdict.Harm)
            .ThenBy(one => one.Verdict.Category)
            .GroupBy(one => one.Verdict.Workload, StringComparer.Ordinal)
            .ToList();
        var worst = byWorkload.ConvertAll(same => same.First().Verdict);
        var advice = worst.Where(verdict => verdict.Advice is not null).DistinctBy(verdict => verdict.Advice)
            .Select((verdict, index) => index == 0 ? verdict.Advice! : $"For {verdict.Workload}: {verdict.Advice}");
        var category = all.Min(one => one.Verdict.Category) ?? CauseCategory.StaysDown;
        var reason = $"{worst[0].Reason?.TrimEnd('.')}.";
        return new RehearsalCause(all.Key, category, reason, [.. advice], worst[0].MayDiffer, byWorkload.ConvertAll(ConsequenceOf));
    }

    private static Consequence ConsequenceOf(IGrouping<string, Seen> worstFirst)
    {
        var worst = worstFirst.First().Verdict;
        var faults = worstFirst.Where(one => one.Verdict.Summary == worst.Summary).Select(one => one.Fault);
        return new Consequence(worst.Workload, worst.Harm, worst.Summary, [.. faults], worst.ManagedBy);
    }

    private sealed record Seen(string Fault, WorkloadVerdict Verdict);
}
