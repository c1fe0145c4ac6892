using MiniKube.Testing.Evidence;
using MiniKube.Testing.Reporting;

namespace MiniKube.Testing.Findings;

/// <summary>The lines of <see cref="ExploreResult.Warnings"/>.</summary>
internal static class Warnings
{
    private const string Advice = "so faults there test little. Look for errors in the operator's log, in the run without faults.";

    /// <summary>A timer or a retry with a backoff does not repeat a read so often in one run.</summary>
    private const int MaxRepeatsOfRead = 200;

    /// <param name="steps">Those of the run without faults.</param>
    public static IEnumerable<string> OfGoodRun(Outcome run, List<StepRecord> steps, ExploreOptions options)
    {
        foreach (var url in run.DeadWebhooks) yield return $"The webhook {url} was called, and never answered.";
        foreach (var answer in run.UncalledAnswers)
        {
            yield return $"Nothing called {answer}, so whatever the operator does with that answer was not tested. Compare its name and "
                + "port with those that the operator calls, and look for errors in the operator's log.";
        }

        if (run.ReadRequests.GroupBy(read => read.Request).FirstOrDefault(same => same.Count() > MaxRepeatsOfRead) is { } polled)
        {
            yield return $"The operator repeated \"{polled.Key}\" more than {Report.Count(MaxRepeatsOfRead, "time")} in one run. If it "
                + "polls without a pause, it never rests; make it watch, or wait between its reads.";
        }

        if (run.AlwaysComputes)
        {
            yield return "The operator never stops using a processor, so the search cannot tell when it is at work. If runs end before it "
                + $"has finished, raise {options.Wording.Option(nameof(options.QuietPeriod))}.";
        }

        var played = steps.Skip(1).Take(options.UpgradeStep ?? int.MaxValue).ToList();
        var warnings = played.Exists(step => step.HasChangeBy(Author.Operator)) ? played.SelectMany(step => OfStep(step, options))
            : ["The operator writes only at its start, and does not react to the scenario."];
        foreach (var warning in warnings) yield return warning;
    }

    public static IEnumerable<string> OfRemarks(IEnumerable<(string Name, Outcome Outcome)> runs) => runs
        .SelectMany(run => run.Outcome.Remarks.Select(remark => (run.Name, Remark: remark))).GroupBy(pair => pair.Remark.Key)
        .Select(same =>
        {
            var ((name, remark), others) = (same.First(), same.DistinctBy(pair => pair.Name).Count() - 1);
            return remark.What is "" ? remark.Detail
                : $"{remark.What} in the run {name}{(others > 0 ? $" and {Report.Count(others, "other")}" : "")}: {remark.Detail}";
        });

    /// <param name="shown">The runs that the reports show.</param>
    public static IEnumerable<string> OfSecrets(IEnumerable<RunRecord> shown, SecretValues secrets) =>
        secrets.IsShownIn(shown.SelectMany(run => run.Log.Concat(run.ScenarioOutput)
            .Concat(run.Writes.SelectMany(write => write.Changes.Select(change => change.After ?? "").Append(write.Refusal ?? "")))))
            ? [$"A Secret or variable has a value of fewer than {Report.Count(SecretValues.MinLength, "character")}, and the same text "
                + "appears in a log or an object. Such short values are not hidden. If it is a password, use a longer one."]
            : [];

    private static IEnumerable<string> OfStep(StepRecord step, ExploreOptions options)
    {
        if (!step.HasChangeBy(Author.Scenario) && !step.HasChangeBy(Author.Operator))
            return [$"Nothing changed in {step.Title}. If the step is meant to change an object, compare it with the step before."];
        if (step.HasChangeBy(Author.Operator)) return IgnoredEdits(step, options.QuietPeriod).Distinct();

        // The garbage collector does the work of an operator that has no finalizers.
        var onlyDeletes = step.Writes.All(w => w.Author != Author.Scenario || w.Text.StartsWith("delete", StringComparison.Ordinal));
        return onlyDeletes && step.HasChangeBy(Author.Kubernetes) ? [] : [$"The operator changed nothing in {step.Title}, {Advice}"];
    }

    /// <summary>A script takes many steps without telling the search. These are its edits after which the operator had time, but changed
    /// nothing until the object's next write.</summary>
    private static IEnumerable<string> IgnoredEdits(StepRecord step, TimeSpan quiet)
    {
        var changes = step.Writes.Where(write => write.Refusal is null && write.Author != Author.Kubernetes).ToList();
        for (var index = 0; index < changes.Count; index++)
        {
            var edit = changes[index];
            if (edit.Text.Split(' ', 2) is not ["update" or "patch", var target] || edit.Author != Author.Scenario
                || edit.Changes.All(change => change.Before is null)) continue;
            var next = changes.Skip(index + 1)
                .FirstOrDefault(write => write.Author == Author.Operator || write.Text.EndsWith($" {target}", StringComparison.Ordinal));
            if (next is null || (next.Author == Author.Scenario && next.Time - edit.Time >= quiet))
                yield return $"The operator changed nothing after the scenario's edit of {target}, {Advice}";
        }
    }
}
