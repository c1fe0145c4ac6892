using System.Collections.Immutable;
using MiniKube.Testing.Evidence;
using MiniKube.Testing.Reporting;

namespace MiniKube.Testing.Planning;

/// <summary>A fault, and its latest run.</summary>
/// <param name="Outcome">Null until a run has ended.</param>
internal sealed record Attempt(Trial Trial, Outcome? Outcome);

/// <summary>The faults that a search will try. It is computed from the options and the runs without faults alone.</summary>
/// <param name="Attempts">Those that have passed in an earlier search already have their outcomes.</param>
/// <param name="Notices">Tell the user which faults are left to another search.</param>
internal sealed record SearchPlan(ImmutableList<Attempt> Attempts, IReadOnlyList<string> Notices)
{
    /// <inheritdoc cref="TrialPlan.NotApplied"/>
    public IReadOnlyList<string> NotApplied { get; private init; } = [];

    /// <exception cref="TestClusterException">The options leave no fault.</exception>
    public static SearchPlan For(Baseline baseline, ExploreOptions options)
    {
        var trials = new TrialPlan(baseline.Reference, baseline.Second);
        return Of([.. trials.All()], options) with { NotApplied = [.. trials.NotApplied()] };
    }

    /// <inheritdoc cref="For"/>
    public static SearchPlan Of(List<Trial> all, ExploreOptions options)
    {
        var chosen = FaultChoice.Select(all, options);
        var own = chosen.FindAll(trial => options.Shard?.Has(trial.Family) != false);
        var attempts = own.Select(trial => new Attempt(trial, options.Passed.GetValueOrDefault(trial.Key)?.ToOutcome())).ToImmutableList();

        List<string> notices = [];
        if (options.Shard is var (number, count))
            notices.Add($"Shard {number} of {count} has {own.Count} of {Report.Count(chosen.Count, "fault")}.");
        var passed = attempts.Count(attempt => attempt.Outcome is not null);
        if (passed > 0)
            notices.Add($"Not repeating {Report.Count(passed, "fault")} that passed in an earlier search.");
        return new SearchPlan(attempts, notices);
    }
}
