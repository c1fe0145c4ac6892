using static MiniKube.Benchmarks.Scale.Results.Units;

namespace MiniKube.Benchmarks.Scale.Results;

/// <param name="IsMet">Null for a line that only informs.</param>
internal sealed record Check(bool? IsMet, string Text)
{
    public override string ToString() => $"{IsMet switch { true => '✓', false => '✗', null => '·' }} {Text}";
}

/// <summary>What a run has shown, in words. Only <see cref="RunResult.Judged"/> decides <paramref name="IsMet"/>.</summary>
internal sealed record Verdict(bool IsMet, string Headline, IReadOnlyList<Check> Checks)
{
    private const double MemoryGoal = 3.5 * 1024;

    public static Verdict Of(RunResult run)
    {
        if (run.Judged is not { } stage) return new(false, $"{run.Name} was not measured: {run.Ending?.TrimEnd('.')}.", []);
        var required = Requirements(stage).ToList();
        var isMissed = required.Exists(check => check.IsMet == false);
        var isMet = Meets(stage);
        var headline = isMet ? $"{run.Name} meets Kubernetes' objectives with {Size(stage)}."
            : isMissed ? $"{run.Name} misses Kubernetes' objectives with {Size(stage)}."
            : $"{run.Name} did not finish the test with {Size(stage)}.";
        return new(isMet, headline, [.. required, .. Remarks(run, stage), .. OtherStages(run, stage)]);
    }

    public static bool Meets(Stage stage) => stage.IsComplete && Requirements(stage).All(check => check.IsMet == true);

    public override string ToString() => string.Join("\n  ", [Headline, .. Checks.Select(check => check.ToString())]);

    private static string Size(Stage stage) => $"{Count(stage.Nodes, "node")} and {Count(stage.Pods, "pod")}";

    private static IEnumerable<Check> Requirements(Stage stage)
    {
        foreach (var (measure, name, limit) in Objective.All.Where(o => stage.Kind != StageKind.Deletion || o.Measure != Measure.PodStart))
        {
            var slowest = stage.Figures.Where(figure => figure.Measure == measure).MaxBy(figure => figure.P99);
            var which = measure == Measure.PodStart ? "" : $"the slowest kind is {slowest?.Name}, ";
            yield return slowest is null ? new(null, $"{name}: not measured")
                : new(slowest.IsMet,
                    $"{name}: p99 {Time(slowest.P99)}, at most {Time(limit)} allowed ({which}{Count(slowest.Count)} measured)");
        }

        if (stage.Phases.FindAll(phase => phase.IsJudged && phase.Seconds > 0) is [_, ..] phases)
        {
            var seconds = phases.Sum(phase => phase.Seconds);
            var churn = phases.Sum(phase => phase.Changes) / seconds;
            var rates = string.Join(", ", phases.Select(phase => $"{phase.Name} {Count(Math.Floor(phase.Changes / phase.Seconds))}"));
            yield return new(stage.IsComplete || seconds >= 60 ? churn >= Objective.Churn : null,
                $"pods created or deleted in a second: {Count(Math.Floor(churn))}, at least {Count(Objective.Churn)} required ({rates})");
        }

        if (stage.Phases.FindAll(phase => phase.IsComplete) is [_, ..] complete)
        {
            // A watch is closed for a moment when it is renewed, and the last nodes may be ready before theirs are open.
            var settled = complete.FindAll(phase => phase.IsJudged) is [_, ..] later ? later : complete;
            var (connections, watches) = (complete.Min(phase => phase.Connections), settled.Min(phase => phase.Watches));
            yield return new(connections >= stage.Nodes && watches >= stage.Nodes * 0.99,
                $"the API server had {Count(connections, "connection")} and {Count(watches)} {(watches == 1 ? "watch" : "watches")} "
                + "of pods, where each node needs one");
        }
    }

    private static IEnumerable<Check> Remarks(RunResult run, Stage stage)
    {
        if (run.Ending is not null) yield return new(stage.IsComplete ? null : false, $"the run ended early: {run.Ending}");
        if (!Meets(stage) && stage.Kind == StageKind.Base)
        {
            yield return new(null, stage.HeldUpTo > 0
                ? $"calls, lists and starts were all within their limits up to {Count(stage.HeldUpTo, "running pod")}"
                : "at no point were calls, lists and starts all within their limits");
        }

        if (run.Skipped.Count > 0) yield return new(null, $"this was not the whole test; left out: {string.Join(", ", run.Skipped)}");
        if (stage.Figures.Find(figure => figure.Measure == Measure.DeploymentStart) is { } start)
            yield return new(null, $"from the creation of a Deployment until its pods run: p99 {Time(start.P99)}");
        if (run.Kill is { } kill)
        {
            var successor = kill.SecondsWithoutLeader is { } gap ? $"another led after {Time(gap)}" : "no other took over";
            var rejoined = kill.HasRejoined ? "it rejoined" : "it has not rejoined";
            yield return new(null, $"the store's leader was killed at {Clock(kill.At)}: {successor}, and {rejoined}");
        }

        if (run.LostNodes > 0) yield return new(null, $"a node stopped being Ready {Count(run.LostNodes, "time")}");
        if (run.LostLeases > 0)
            yield return new(null, $"the scheduler or the controller manager lost its Lease {Count(run.LostLeases, "time")}");
        if (run.Stages.SelectMany(s => s.Phases).Select(phase => phase.Threads).DefaultIfEmpty().Max() is > 0 and var threads)
            yield return new(null, $"the API server's pool had up to {Count(threads, "thread")}");
        var comparison = stage.PeakMegabytes > MemoryGoal ? "which is above" : stage.IsComplete ? "which is within" : "so far, against";
        yield return new(null, $"peak memory for one of each component: {Memory(stage.PeakMegabytes)}, "
            + $"{comparison} MiniKube's goal of {Memory(MemoryGoal)}");
    }

    private static IEnumerable<Check> OtherStages(RunResult run, Stage judged)
    {
        foreach (var stage in run.Stages.Where(stage => !ReferenceEquals(stage, judged)))
        {
            var missed = Requirements(stage).Where(check => check.IsMet == false).Select(check => check.Text).ToList();
            var outcome = Meets(stage) ? $"met, in {Memory(stage.PeakMegabytes)}"
                : missed.Count > 0 ? $"missed; {string.Join("; ", missed)}" : "not finished";
            var doing = stage.Kind switch { StageKind.Base => "filling to", StageKind.Growth => "growing to", _ => "deleting with" };
            yield return new(null, $"{doing} {Size(stage)}: {outcome}");
        }

        if (run.EndOfGrowth is not null) yield return new(null, $"the cluster did not grow further: {run.EndOfGrowth}");
        var steps = run.Stages.FindAll(stage => stage.Kind == StageKind.Growth);
        if (steps.Prepend(judged).TakeWhile(Meets).LastOrDefault() is { } largest && (steps.Count > 0 || run.EndOfGrowth is not null))
            yield return new(null, $"the largest cluster that met the objectives had {Size(largest)}");
    }
}
