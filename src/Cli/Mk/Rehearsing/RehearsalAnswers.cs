using MiniKube.Machinery.Cluster.Simulated;
using MiniKube.Testing.Reporting;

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
        var upgrade = report.UntriedFaults.Any(fault => fault.IsDrain) ? "The upgrade was not tried to its end"
            : drains.Count == 0 ? "The upgrade was not tried"
            : OfDrains(drains, report) + Reservations(report, isOfUpgrade: true);
        var loss = losses.Count == 0 ? "No loss of a node or a zone was tried"
            : OfLosses(losses, report) + Reservations(report, isOfUpgrade: false);
        var untriedLosses = report.UntriedFaults.Any(fault => !fault.IsDrain) && losses.Count > 0 ? " Other losses were not tried." : "";
        return new($"{scope}{upgrade}.", $"{scope}{loss}.{untriedLosses}");
    }

    /// <summary>For a cluster of one node, which has nothing else to learn.</summary>
    public static string OfOneNode(RehearsalReport report)
    {
        var blocker = report.Findings.FirstOrDefault(finding => finding.Worst is { Harm: Harm.BlocksDrain });
        var blocks = blocker is null ? "" : $", and {blocker.Worst.Workload} blocks its drain";
        return $"The cluster has one node, so every workload is down while that node is lost or upgraded{blocks}.";
    }

    /// <summary>What is down already, and what the rehearsal cannot show, in parentheses. It is empty if there is neither.</summary>
    private static string Reservations(RehearsalReport report, bool isOfUpgrade)
    {
        var (nodes, workloads) = (report.Limits.NotReadyNodes, report.DownAlready.Count);
        List<string> down = [];
        if (nodes > 0) down.Add(Report.Count(nodes, "node"));
        if (workloads > 0) down.Add($"{workloads} of {Report.Count(report.Workloads.Count, "workload")}");

        List<string> clauses = [.. report.Limits.Clauses(isOfUpgrade)];
        if (down.Count > 0) clauses.Insert(0, $"{RehearsalText.Listed(down)} {(nodes + workloads == 1 ? "is" : "are")} down already");
        return clauses.Count == 0 ? "" : $" ({string.Join("; ", clauses)})";
    }

    private static string OfDrains(List<FaultOutcome> drains, RehearsalReport report)
    {
        var verdicts = drains.SelectMany(drain => drain.Verdicts).ToList();
        var harm = HarmOf(verdicts.FindAll(verdict => verdict.Category != CauseCategory.StopsUpgrade));
        if (WhatStops(drains, report) is { } stop) return harm is null ? stop : $"{stop}; besides, {harm}";

        var finishes = report.Limits.IsSample ? "The sampled part of the upgrade finishes" : "The upgrade finishes";
        if (verdicts.Exists(verdict => verdict.Weakness == "no controller")) finishes += " with kubectl drain --force";
        var isJudged = !report.Limits.LacksBudgets && !verdicts.Exists(verdict => verdict.Harm == Harm.NotJudged);
        if (!isJudged) finishes += " as far as it is judged";
        return harm is null ? $"{finishes}, and {NoWorkload(report)} falls below its need" : $"{finishes}, but {harm}";
    }

    /// <summary>The most certain obstacle to the upgrade, or null.</summary>
    private static string? WhatStops(List<FaultOutcome> drains, RehearsalReport report)
    {
        var isOwn = report.Outcomes.Any(outcome => outcome.Verdicts.Any(Blocks));
        var blame = isOwn || report.Namespaces.Count == 0 ? "" : ", because of another namespace";
        if (NodesOf(drains, Blocks) is { } blocked) return $"The upgrade does not finish: it stops at {blocked}{blame}";
        if (NodesOf(drains, verdict => verdict is { Harm: Harm.NotJudged, Category: CauseCategory.StopsUpgrade }) is { } doubtful)
            return $"The upgrade may not finish: the copy stops at {doubtful}";

        var verdicts = drains.SelectMany(drain => drain.Verdicts).ToList();
        if (verdicts.Find(verdict => verdict.Weakness == WorkloadVerdict.ScaledDown) is { } scaled)
            return $"The upgrade may not finish: it stops when {scaled.Workload} is scaled down to its minimum";

        var waiting = verdicts.FindAll(verdict => verdict.Harm == Harm.WaitsForOperator).Select(verdict => verdict.Workload).Distinct();
        return NodesOf(drains, verdict => verdict.Harm == Harm.WaitsForOperator) is { } held
            ? $"The upgrade pauses at {held}, where the drain of {RehearsalText.Listed([.. waiting])} waits for its operator"
            : null;

        static bool Blocks(WorkloadVerdict verdict) => verdict is { Harm: Harm.BlocksDrain, Weakness: not WorkloadVerdict.ScaledDown };
    }

    private static string OfLosses(List<FaultOutcome> losses, RehearsalReport report)
    {
        var worst = losses.MaxBy(loss => (loss.Verdicts.Any(v => v is { Category: CauseCategory.AffectsCluster, Harm: Harm.Down }),
            loss.Verdicts.Count(v => v.IsLasting), loss.Verdicts.Count(v => v.Harm > Harm.NotJudged)))!;
        if (HarmOf([.. worst.Verdicts]) is { } harm)
            return losses.Count == 1 ? $"After {worst.Fault}, {harm}" : $"The worst of {losses.Count} losses is {worst.Fault}: {harm}";

        var isJudged = !losses.Exists(loss => loss.Verdicts.Any(verdict => verdict.Harm == Harm.NotJudged));
        var faults = losses.Count == 1 ? $"After {worst.Fault}" : $"In {losses.Count} losses";
        return $"{faults}, {NoWorkload(report)} {(isJudged ? "" : "that is judged ")}falls below its need";
    }

    private static string NoWorkload(RehearsalReport report) => report.DownAlready.Count == 0 ? "no workload" : "no further workload";

    /// <summary>Returns a clause, or null if nothing is harmed.</summary>
    private static string? HarmOf(List<WorkloadVerdict> verdicts)
    {
        var harmed = verdicts.FindAll(verdict => verdict.Harm > Harm.NotJudged);
        List<string> clauses = [];
        if (Take(verdict => verdict.Harm == Harm.LosesData) is { } emptied) clauses.Add($"the data of {emptied} is lost");
        if (Take(verdict => verdict.Weakness == WorkloadVerdict.UntriedRevision) is { } untried)
            clauses.Add($"an untried revision starts in {untried}");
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

        string? Take(Predicate<WorkloadVerdict> isOfKind)
        {
            List<string> workloads = [.. harmed.FindAll(isOfKind).Select(verdict => verdict.Workload).Distinct()];
            return harmed.RemoveAll(isOfKind) == 0 ? null : RehearsalText.Listed(workloads);
        }
    }

    private static string Workloads(int count) =>
        count == 1 ? "1 workload falls below its need" : $"{count} workloads fall below their need";

    private static string? NodesOf(List<FaultOutcome> drains, Func<WorkloadVerdict, bool> stops)
    {
        var nodes = drains.Where(drain => drain.Verdicts.Any(stops)).Select(d => d.Fault.Replace(Draining, "", StringComparison.Ordinal));
        return RehearsalText.Listed([.. nodes]) is { Length: > 0 } listed ? listed : null;
    }
}
