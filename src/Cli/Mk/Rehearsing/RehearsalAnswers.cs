using MiniKube.Machinery.Cluster.Simulated;

namespace MiniKube.Cli.Mk.Rehearsing;

/// <summary>The owner's two questions, each answered in one sentence. Accepted findings count too. Pure.</summary>
/// <param name="Upgrade">Will the upgrade finish, and what is down meanwhile?</param>
/// <param name="Loss">What is lost with a node or a zone?</param>
internal sealed record RehearsalAnswers(string Upgrade, string Loss)
{
    private const string Draining = "draining ";

    public static RehearsalAnswers Of(RehearsalReport report)
    {
        var scope = report.Namespaces.Count == 0 ? "" : $"For {RehearsalText.Listed(report.Namespaces)}: ";
        var drains = report.AnsweredOutcomes.Where(outcome => outcome.IsDrain).ToList();
        var losses = report.AnsweredOutcomes.Where(outcome => !outcome.IsDrain && outcome.Fault != FaultOutcome.OfChange).ToList();
        var upgrade = report.UntriedFaults.Any(fault => fault.IsDrain) ? "The upgrade was not tried to its end." : OfDrains(drains, report);
        var untriedLosses = report.UntriedFaults.Any(fault => !fault.IsDrain) && losses.Count > 0 ? " Other losses were not tried." : "";
        return new(scope + upgrade, scope + OfLosses(losses) + untriedLosses);
    }

    /// <summary>For a cluster of one node, which has nothing else to learn.</summary>
    public static string OfOneNode(RehearsalReport report)
    {
        var blocker = report.Findings.FirstOrDefault(finding => finding.Worst is { Harm: Harm.BlocksDrain });
        var blocks = blocker is null ? "" : $", and {blocker.Worst.Workload} blocks its drain";
        return $"The cluster has one node, so every workload is down while that node is lost or upgraded{blocks}.";
    }

    private static string OfDrains(List<FaultOutcome> drains, RehearsalReport report)
    {
        if (drains.Count == 0) return "The upgrade was not tried.";
        var verdicts = drains.SelectMany(drain => drain.Verdicts).ToList();
        var harm = HarmOf(verdicts.FindAll(verdict => verdict.Harm != Harm.BlocksDrain));
        var besides = harm is null ? "" : $"; besides, {harm}";

        var blocked = NodesOf(drains, verdict => verdict.Harm == Harm.BlocksDrain);
        var isOwn = report.Outcomes.Any(outcome => outcome.Verdicts.Any(verdict => verdict.Harm == Harm.BlocksDrain));
        var blame = isOwn || report.Namespaces.Count == 0 ? "" : ", because of another namespace";
        if (blocked.Count > 0) return $"The upgrade does not finish: it stops at {RehearsalText.Listed(blocked)}{blame}{besides}.";

        var doubtful = NodesOf(drains, verdict => verdict.Category == CauseCategory.StopsUpgrade);
        if (doubtful.Count > 0) return $"The upgrade may not finish: the copy stops at {RehearsalText.Listed(doubtful)}{besides}.";

        var finishes = "The upgrade finishes";
        if (verdicts.Exists(verdict => verdict.Weakness == "no controller")) finishes += " with kubectl drain --force";
        if (report.LacksBudgets || verdicts.Exists(verdict => verdict.Harm == Harm.NotJudged)) finishes += " as far as it is judged";
        return harm is null ? $"{finishes}, and no workload falls below its need." : $"{finishes}, but {harm}.";
    }

    private static string OfLosses(List<FaultOutcome> losses)
    {
        if (losses.Count == 0) return "No loss of a node or a zone was tried.";
        var worst = losses.MaxBy(loss => (loss.Verdicts.Any(v => v is { Category: CauseCategory.AffectsCluster, Harm: Harm.Down }),
            loss.Verdicts.Count(v => v.IsLasting), loss.Verdicts.Count(v => v.Harm > Harm.NotJudged)))!;
        if (HarmOf([.. worst.Verdicts]) is { } harm)
            return losses.Count == 1 ? $"After {worst.Fault}, {harm}." : $"The worst of {losses.Count} losses is {worst.Fault}: {harm}.";

        var isJudged = !losses.Exists(loss => loss.Verdicts.Any(verdict => verdict.Harm == Harm.NotJudged));
        var faults = losses.Count == 1 ? $"After {worst.Fault}" : $"In {losses.Count} losses";
        return $"{faults}, no workload {(isJudged ? "" : "that is judged ")}falls below its need.";
    }

    /// <summary>Returns a clause, or null if nothing is harmed.</summary>
    private static string? HarmOf(List<WorkloadVerdict> verdicts)
    {
        var harmed = verdicts.FindAll(verdict => verdict.Harm > Harm.NotJudged);
        List<string> clauses = [];
        if (harmed.RemoveAll(verdict => RehearsalReport.NamespaceOf(verdict.Workload).Length == 0) > 0)
            clauses.Add("the control plane fails");
        else if (harmed.Find(verdict => verdict.Category == CauseCategory.AffectsCluster) is { } needed)
            clauses.Add($"{needed.Workload} fails although others depend on it");

        var lasting = harmed.Where(verdict => verdict.IsLasting).DistinctBy(verdict => verdict.Workload).Count();
        var passing = harmed.DistinctBy(verdict => verdict.Workload).Count() - lasting;
        if (lasting > 0) clauses.Add($"{Workloads(lasting)} until somebody acts");
        if (passing > 0) clauses.Add(lasting > 0 ? $"{passing} more for a while" : $"{Workloads(passing)} for a while");
        return clauses switch
        {
            [] => null,
            [var only] => only,
            _ => $"{string.Join(", ", clauses.SkipLast(1))}, and {clauses[^1]}",
        };
    }

    private static string Workloads(int count) =>
        count == 1 ? "1 workload falls below its need" : $"{count} workloads fall below their need";

    private static List<string> NodesOf(List<FaultOutcome> drains, Func<WorkloadVerdict, bool> stops) =>
        [.. drains.Where(drain => drain.Verdicts.Any(stops)).Select(drain => drain.Fault.Replace(Draining, "", StringComparison.Ordinal))];
}
