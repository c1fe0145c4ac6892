using System.Collections.Immutable;
using MiniKube.Testing.Evidence;
using MiniKube.Testing.Planning;

namespace MiniKube.Testing.Findings;

/// <summary>All that a search knows at one moment. A result can be built from it at any time.</summary>
/// <param name="Reference">The run without faults with which the others are compared.</param>
internal sealed record SearchState(Experiment Experiment, Outcome Reference, UpgradeVerdict Upgrade)
{
    /// <summary>One for each fault of the plan.</summary>
    public ImmutableList<Attempt> Attempts { get; init; } = [];

    /// <inheritdoc cref="SearchPlan.NotApplied"/>
    public IReadOnlyList<string> NotApplied { get; init; } = [];

    /// <summary>The further runs without faults, which tell a difference from noise.</summary>
    public IReadOnlyList<Outcome> Controls { get; private init; } = [];

    /// <summary>What the runs without faults have shown apart from noise: at the beginning, and in the <see cref="Controls"/>.</summary>
    public IReadOnlyList<Race> Races { get; private init; } = [];

    /// <summary>Null until the search has ended. Until then, runs that have failed are only suspects.</summary>
    public IReadOnlyList<Finding>? Confirmed { get; init; }

    public List<Attempt> Suspects => [.. Attempts.Where(attempt => HasFailed(attempt) && !IsAccepted(attempt))];

    /// <summary>Whether a suspect differs only as a <see cref="Race"/> of fields would.</summary>
    public bool MayHideRace => Suspects.Exists(suspect => Race.Among([suspect.Outcome!], Experiment) is { } race && !race.Objects.Any());

    /// <summary>What has gone wrong in the runs whose fault did not fire.</summary>
    public IEnumerable<string> FailuresBeforeFaults => ProblemsOf(
        Attempts.Where(attempt => attempt is { Outcome.Fired: false, Trial.Spans: null }).Select(attempt => attempt.Outcome!));

    public IEnumerable<string> FailuresWithoutFaults => ProblemsOf(Controls).Union(FailuresBeforeFaults);

    private IReadOnlyList<Outcome> FirstRuns { get; init; } = [];

    public static SearchState Of(Baseline baseline) => new(baseline.Experiment, baseline.Reference, UpgradeVerdict.Of(baseline))
    {
        FirstRuns = baseline.Runs,
        Races = baseline.Race is { } race ? [race] : [],
    };

    /// <summary>Learns more noise and races from further runs without faults.</summary>
    public SearchState WithControls(IReadOnlyList<Outcome> controls)
    {
        var race = Race.Among([.. FirstRuns, .. controls], Experiment);
        var learned = controls.Where(control => control.State is not null).Aggregate(Experiment, (known, run) => known.LearnNoise(run));
        return this with { Controls = controls, Experiment = learned.Tolerate(race), Races = race is null ? Races : [.. Races, race] };
    }

    /// <summary>An accepted run is not repeated. So only the runs with other faults or other damage can confirm a new finding.</summary>
    public bool IsAccepted(Attempt attempt) => attempt.Outcome is { Fired: true } outcome && Experiment.IsAccepted(attempt.Trial, outcome);

    public bool HasFailed(Attempt attempt) => attempt.Outcome is { Fired: true } outcome && Experiment.FailureOf(outcome) is not null;

    private IEnumerable<string> ProblemsOf(IEnumerable<Outcome> runs) =>
        runs.Select(run => Experiment.FailureOf(run)?.Problem).OfType<string>().Distinct();
}
